package io.tidemark.groups;

import io.tidemark.groups.GroupEvent.Heartbeat;
import io.tidemark.groups.GroupEvent.Identity;
import io.tidemark.groups.GroupEvent.Join;
import io.tidemark.groups.GroupEvent.Sync;
import io.tidemark.groups.GroupRecord.ClassicMember;
import io.tidemark.groups.GroupRecord.ConsumerMember;
import io.tidemark.groups.GroupRecord.Ownership;
import io.tidemark.groups.GroupRecord.Protocol;
import io.tidemark.groups.Response.Done;
import io.tidemark.groups.Response.Joined;
import io.tidemark.groups.Response.Synced;
import io.tidemark.model.SafetyRule;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * The classic members of a KIP-848 group. Each sees a classic group that it never leads, and whose generation is its own member epoch. Its
 * partitions change only when it joins, and no request waits for another member.
 */
final class ClassicGuests implements ClassicHost {
    private enum Owed {
        JOIN,
        SYNC
    }

    /** Long enough for the next step of a deployment. */
    static final int ROLL_MS = 60_000;

    /** Below the classic members' 3 s, but not by much: librdkafka also takes it as the timeout of a heartbeat. */
    private static final int ROLL_INTERVAL_MS = 2_000;

    private final ConsumerGroup group;
    private final StoredGroup stored;
    private final ShardContext shard;
    private final PendingIds pending;

    /** What each guest must send within its rebalance timeout. After a load its next heartbeat starts that time again. */
    private final SortedMap<String, Owed> owed = new TreeMap<>();

    private long rollsUntilMs = Long.MIN_VALUE;
    private boolean hasWarned;

    ClassicGuests(ConsumerGroup group) {
        this.group = group;
        this.stored = group.stored;
        this.shard = group.shard;
        this.pending = new PendingIds(group);
    }

    @Override
    public void join(Join request) {
        Identity who = request.member();
        boolean isNew = who.memberId().isEmpty() || pending.contains(who);
        Map.Entry<String, ConsumerMember> known =
                isNew ? group.byInstance(who.instanceId()) : Map.entry(who.memberId(), guest(who));
        TopicSharing sharing = new TopicSharing(stored, group.memberCount());
        ClassicMember value = ClassicJoins.memberOf(request, sharing);
        ClassicJoins.check(group, request, value);
        String id = who.memberId().isEmpty() ? ClassicJoins.newMemberId(request, shard.now) : who.memberId();
        String oldId = known == null ? id : known.getKey();
        Protocol protocol = ClassicJoins.preferred(value.protocols(), name -> isCommon(name, oldId));
        ConsumerMember joining = GuestMembers.of(value, protocol, GroupError.INCONSISTENT_GROUP_PROTOCOL);
        checkAdmission(request, known == null ? null : known.getValue());
        if (who.equals(Identity.NONE) && request.requiresMemberId()) {
            shard.memory.checkGrowth(Footprint.PENDING_MEMBER);
            pending.giveOut(id, request);
            return;
        }
        ConsumerMember before = known == null ? joining : joining.inPlaceOf(known.getValue());
        SortedSet<PartitionId> owned = isNew ? new TreeSet<>() : GuestMembers.owned(joining, shard.topics);
        ConsumerGroup.Step step = (member, epoch) -> Reconciliation.ofGuest(member, epoch, owned, stored::isOwned);
        int generation = group.advance(id, oldId, before, sharing, List.of(), step)
                .ownership()
                .epoch();
        pending.remove(id);
        group.renewSession(id, joining);
        if (isNew || generation != before.ownership().epoch() || owed.containsKey(id)) {
            expect(id, joining, Owed.SYNC);
        }
        group.reply(
                request.token(),
                new Joined(generation, group.protocolType(), protocol.name(), "", id, List.of(), false));
    }

    private void checkAdmission(Join request, @Nullable ConsumerMember known) {
        if (known == null || !known.isGuest()) {
            Conversion.checkNewGuest(shard);
        }
        Refusal.unless(
                request.seesTopics(),
                GroupError.TOPIC_AUTHORIZATION_FAILED,
                "the member subscribes to a topic that it may not describe");
        if (known == null) {
            int othersPending = pending.size() - (pending.contains(request.member()) ? 1 : 0);
            group.checkRoom(group.memberCount() + othersPending, shard.settings.maxConsumerMembers());
        }
    }

    /** Guests must have a protocol in common, or the group could not become classic again. */
    boolean isCommon(String protocol, String exceptId) {
        return stored.consumerMembers().entrySet().stream()
                .filter(each -> each.getValue().isGuest() && !each.getKey().equals(exceptId))
                .allMatch(each -> supports(each.getValue(), protocol));
    }

    private static boolean supports(ConsumerMember guest, String protocol) {
        return guest.protocols().stream().anyMatch(each -> each.name().equals(protocol));
    }

    @Override
    public void sync(Sync request) {
        String id = request.member().memberId();
        ConsumerMember guest = guest(request.member(), request.generation());
        String protocol = Objects.requireNonNullElse(
                request.protocol(), guest.protocols().getFirst().name());
        Refusal.unless(
                (request.protocolType() == null || group.protocolType().equals(request.protocolType()))
                        && supports(guest, protocol),
                GroupError.INCONSISTENT_GROUP_PROTOCOL,
                "the protocol differs from the group's");
        Bytes assignment = GuestMembers.assignment(guest, shard.topics);
        group.renewSession(id, guest);
        settle(id, Owed.SYNC);
        group.reply(request.token(), new Synced(group.protocolType(), protocol, assignment));
    }

    @Override
    public Response heartbeat(Heartbeat request) {
        String id = request.member().memberId();
        ConsumerMember known = guest(request.member(), request.generation());
        group.renewSession(id, known);
        // There may be no other member to compute a target that is due.
        TopicSharing sharing = new TopicSharing(stored, group.memberCount());
        ConsumerMember guest = group.advance(id, id, known, sharing, List.of(), (member, epoch) -> member.ownership());
        if (!mustJoin(guest)) {
            settle(id, Owed.JOIN);
            return new Done();
        }
        if (!owed.containsKey(id)) {
            expect(id, guest, Owed.JOIN);
        }
        return REJOIN;
    }

    /** A join stops an eager member, so a new epoch alone is a reason only when all must share one generation. */
    private boolean mustJoin(ConsumerMember guest) {
        Ownership held = guest.ownership();
        return !held.revoking().isEmpty()
                || !guest.target().containsAll(held.assigned().keySet())
                || (!guest.target().stream().allMatch(stored::isOwned)
                        && shard.rules.keeps(SafetyRule.GUEST_TOLD_OF_FREED))
                || (held.epoch() != stored.epoch() && Conversion.isDueBack(group));
    }

    private void expect(String id, ConsumerMember guest, Owed request) {
        owed.put(id, request);
        group.schedule(Timers.Kind.REVOCATION, id, guest.rebalanceTimeoutMs());
    }

    private void settle(String id, Owed request) {
        if (owed.remove(id, request)) {
            group.cancel(Timers.Kind.REVOCATION, id);
        }
    }

    /** Members or targets change. In a group with guests that is probably one step of many. */
    void onChange() {
        if (stored.consumerMembers().values().stream().anyMatch(ConsumerMember::isGuest)) {
            rollsUntilMs = shard.now.monotonicMs() + ROLL_MS;
        }
    }

    /** For the other members. A freed partition is unread until its next owner's heartbeat, and each step of a roll frees some. */
    int heartbeatIntervalMs(int configuredMs) {
        return shard.now.monotonicMs() < rollsUntilMs ? Math.min(configuredMs, ROLL_INTERVAL_MS) : configuredMs;
    }

    /** Warns only once, since each heartbeat tries again. */
    void onConversionRefused(Refusal refusal) {
        if (!hasWarned) {
            hasWarned = true;
            shard.warnings.put(
                    stored.id,
                    "has only classic members, but the coordinator still assigns their partitions: "
                            + refusal.response().message());
        }
    }

    /** Whether no guest is known to be on its way to a new assignment. */
    boolean areAtRest() {
        return owed.isEmpty();
    }

    /** The id is no member's any more. */
    void forget(String id) {
        owed.remove(id);
    }

    boolean isPending(String id) {
        return pending.contains(new Identity(id, null));
    }

    @Override
    public void dropPending(String id) {
        pending.remove(id);
    }

    void discard() {
        pending.clear();
    }

    private ConsumerMember guest(Identity who) {
        ConsumerMember member = group.member(who);
        if (!member.isGuest()) {
            throw Refusal.unknownMember();
        }
        return member;
    }

    private ConsumerMember guest(Identity who, int generation) {
        ConsumerMember guest = guest(who);
        Refusal.unless(
                generation == guest.ownership().epoch(),
                GroupError.ILLEGAL_GENERATION,
                "the member is in another generation");
        return guest;
    }
}
