package io.tidemark.groups;

import io.tidemark.groups.GroupEvent.CommitOffsets;
import io.tidemark.groups.GroupEvent.ConsumerHeartbeat;
import io.tidemark.groups.GroupEvent.FetchOffsets;
import io.tidemark.groups.GroupEvent.Identity;
import io.tidemark.groups.GroupEvent.Leave;
import io.tidemark.groups.GroupRecord.ConsumerHead;
import io.tidemark.groups.GroupRecord.ConsumerMember;
import io.tidemark.groups.GroupRecord.Guest;
import io.tidemark.groups.GroupRecord.Ownership;
import io.tidemark.groups.GroupRecord.ResolvedPattern;
import io.tidemark.groups.GroupRecord.Subscription;
import io.tidemark.groups.Response.Assigned;
import io.tidemark.groups.Response.ConsumerDescription;
import io.tidemark.groups.Response.Left;
import io.tidemark.groups.Timers.Timer;
import io.tidemark.groups.Topics.Topic;
import io.tidemark.groups.assign.Assignor;
import io.tidemark.model.SafetyRule;
import io.tidemark.model.TopicId;
import io.tidemark.model.TopicPartition;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The protocol of KIP-848. All of its state except the timers is stored, so a failover changes nothing for the members. */
final class ConsumerGroup extends Group {
    private static final Subscription NO_SUBSCRIPTION =
            new Subscription(Collections.emptySortedSet(), ResolvedPattern.NONE, null);

    /** Gives a member's next ownership, once its target is current. An epoch above the target's becomes the group's. */
    interface Step {
        Ownership next(ConsumerMember member, int targetEpoch);
    }

    final ClassicGuests guests = new ClassicGuests(this);
    private final UnconfirmedAssignments unconfirmed = new UnconfirmedAssignments();

    /** The version of the topics that the target is known to match; it spares a steady heartbeat the scan of all members. */
    private long checkedTopicsVersion = -1;

    /**
     * Why the last new target could not be stored. Until {@link #targetRetryAtMs}, heartbeats that change nothing get
     * this refusal without another attempt.
     */
    private @Nullable Refusal targetRefusal;

    private long targetRetryAtMs;

    ConsumerGroup(StoredGroup stored, ShardContext shard) {
        super(stored, shard);
    }

    @Override
    void resume() {
        long endMs = shard.now.monotonicMs() + timing().sessionTimeoutMs();
        stored.consumerMembers().keySet().forEach(id -> unconfirmed.add(id, endMs));
        guests.onChange();
        if (shard.rules.keeps(SafetyRule.LOAD_STARTS_SESSIONS)) {
            stored.consumerMembers().forEach((id, member) -> renewTimers(id, Ownership.NONE, member));
        }
    }

    @Override
    void discard() {
        guests.discard();
    }

    Response heartbeat(ConsumerHeartbeat request) {
        check(request);
        if (request.epoch() == ConsumerHeartbeat.JOIN) {
            return join(request);
        }
        String id = request.member().memberId();
        ConsumerMember member = member(request.member());
        if (request.epoch() < 0) {
            if (!Reconciliation.isOutdated(member.ownership(), request, shard.rules)) {
                leave(id, member, request.epoch());
            }
            return new Assigned(id, request.epoch(), timing().sessionTimeoutMs(), 0, null);
        }
        Refusal.unless(
                Reconciliation.acceptsEpoch(member.ownership(), request),
                GroupError.FENCED_MEMBER_EPOCH,
                "the member epoch is not current; give up all partitions and join again");
        // A member is alive even if it gets an error and must retry.
        renewSession(id, member);
        return respond(id, id, member, request);
    }

    private void check(ConsumerHeartbeat request) {
        checkId("member id", request.member().memberId());
        checkId("instance id", request.member().instanceId());
        checkId("rack id", request.rackId());
        ConsumerMember known = stored.consumerMembers().get(request.member().memberId());
        Refusal.unless(
                (known == null || !known.isGuest())
                        && !guests.isPending(request.member().memberId()),
                GroupError.INVALID_REQUEST,
                "the member id is that of a member with group.protocol=classic");
        Refusal.unless(
                request.epoch() >= ConsumerHeartbeat.LEAVE_TEMPORARILY,
                GroupError.INVALID_REQUEST,
                "the member epoch is below -2");
        if (request.assignor() != null
                && shard.assignors.stream().noneMatch(a -> a.name().equals(request.assignor()))) {
            throw new Refusal(
                    GroupError.UNSUPPORTED_ASSIGNOR,
                    "the assignor must be one of "
                            + shard.assignors.stream().map(Assignor::name).toList());
        }
    }

    private Response join(ConsumerHeartbeat request) {
        Refusal.unless(
                isFull(request) && Objects.requireNonNull(request.owned()).isEmpty(),
                GroupError.INVALID_REQUEST,
                "a joining member must send a rebalance timeout, a subscription and an empty list of partitions");
        String instanceId = request.member().instanceId();
        String id = request.member().memberId().isEmpty()
                ? shard.now.memberIds().get()
                : request.member().memberId();
        ConsumerMember known = stored.consumerMembers().get(id);
        if (known != null) {
            Refusal.unless(
                    Objects.equals(known.instanceId(), instanceId),
                    GroupError.INVALID_REQUEST,
                    "a member cannot change its instance id");
            return respond(id, id, known, request);
        }
        Map.Entry<String, ConsumerMember> predecessor = byInstance(instanceId);
        if (predecessor != null && shard.rules.keeps(SafetyRule.INSTANCE_HAS_ONE_MEMBER)) {
            // A static member of the classic protocol never says that it leaves.
            Refusal.unless(
                    predecessor.getValue().isGuest()
                            || predecessor.getValue().ownership().epoch() == ConsumerHeartbeat.LEAVE_TEMPORARILY,
                    GroupError.UNRELEASED_INSTANCE_ID,
                    "a member with this instance id is still in the group");
            return respond(id, predecessor.getKey(), predecessor.getValue(), request);
        }
        checkRoom(stored.consumerMembers().size(), shard.settings.maxConsumerMembers());
        return respond(
                id,
                id,
                new ConsumerMember(
                        request.client(),
                        instanceId,
                        null,
                        0,
                        NO_SUBSCRIPTION,
                        Collections.emptySortedSet(),
                        Ownership.NONE),
                request);
    }

    private Response respond(String id, String oldId, ConsumerMember old, ConsumerHeartbeat request) {
        TopicSharing sharing = new TopicSharing(stored, stored.consumerMembers().size());
        long nowMs = shard.now.monotonicMs();
        Step step = (each, epoch) -> {
            Ownership due = Reconciliation.next(each, epoch, request, stored::isOwned, shard.rules);
            return !due.revoking().isEmpty() && unconfirmed.defersRevocation(id, request, nowMs)
                    ? each.ownership()
                    : due;
        };
        ConsumerMember member =
                advance(id, oldId, updated(old, request, sharing), sharing, request.groupPatterns(), step);
        Ownership next = member.ownership();
        ConsumerTiming timing = renewTimers(id, old.ownership(), member);
        boolean isChanged =
                !next.assigned().keySet().equals(old.ownership().assigned().keySet());
        if (isChanged || request.owned() != null) {
            unconfirmed.onResponse(id, request, old.ownership(), next, nowMs + timing.sessionTimeoutMs());
        }
        // A full request follows an error or a timeout, so the member may have missed its assignment (KAFKA-16367).
        boolean sendsAssignment = unconfirmed.needsRepeat(id, request, next, nowMs)
                || isFull(request)
                || request.epoch() != next.epoch()
                || isChanged;
        return new Assigned(
                id,
                next.epoch(),
                timing.sessionTimeoutMs(),
                guests.heartbeatIntervalMs(timing.heartbeatIntervalMs()),
                sendsAssignment ? new TreeSet<>(next.assigned().keySet()) : null);
    }

    /**
     * Stores a member in place of {@code oldId}, with new targets for all if they are due, and returns it. Computes all changes first and
     * writes them together, so that a refusal changes nothing.
     */
    ConsumerMember advance(
            String id,
            String oldId,
            ConsumerMember updated,
            TopicSharing sharing,
            List<ResolvedPattern> patterns,
            Step step) {
        ConsumerMember old = stored.consumerMembers().get(oldId);
        ConsumerMember member = updated;
        SortedMap<String, ConsumerMember> changed = new TreeMap<>();
        ConsumerHead head = head();
        boolean isChanged = old == null || !old.subscription().asksForSameAs(member.subscription());
        boolean checksTarget =
                isChanged || head.epoch() != head.targetEpoch() || checkedTopicsVersion != shard.topicsVersion;
        if (checksTarget) {
            if (!isChanged && targetRefusal != null && shard.now.monotonicMs() < targetRetryAtMs) {
                throw targetRefusal;
            }
            changed.putAll(stored.consumerMembers());
            changed.remove(oldId);
            changed.put(id, member);
            if (isChanged) {
                applyPatterns(patterns, changed, sharing);
            }
            head = retarget(changed, isChanged);
            member = Objects.requireNonNull(changed.get(id));
        }
        boolean isNewTarget = head.targetEpoch() != head().targetEpoch();
        member = member.with(member.target(), step.next(member, head.targetEpoch()));
        changed.put(id, member);
        try {
            store(head.atLeast(member.ownership().epoch()), changed, id.equals(oldId) ? null : oldId, sharing);
        } catch (Refusal refusal) {
            if (checksTarget && !isChanged) {
                targetRefusal = refusal;
                targetRetryAtMs = shard.now.monotonicMs() + timing().heartbeatIntervalMs();
            }
            throw refusal;
        }
        if (isChanged) {
            deleteUnusedLists();
        }
        if (isNewTarget || !id.equals(oldId)) {
            guests.onChange();
        }
        checkedTopicsVersion = shard.topicsVersion;
        shard.rebalances += isNewTarget ? 1 : 0;
        return member;
    }

    /** A new topic reaches all members in one epoch. Otherwise the first to send a heartbeat would get all its partitions, and lose most again. */
    private static void applyPatterns(
            List<ResolvedPattern> patterns, SortedMap<String, ConsumerMember> members, TopicSharing sharing) {
        Map<ResolvedPattern, ResolvedPattern> resolved = new HashMap<>();
        patterns.forEach(pattern -> resolved.put(pattern.unresolved(), pattern));
        members.replaceAll((id, member) -> {
            ResolvedPattern next = resolved.computeIfPresent(
                    member.subscription().pattern().unresolved(), (key, pattern) -> sharing.share(pattern));
            return next == null ? member : member.with(member.subscription().with(next));
        });
    }

    private void store(
            ConsumerHead head,
            SortedMap<String, ConsumerMember> members,
            @Nullable String replacedId,
            TopicSharing sharing) {
        List<GroupRecord> records = new ArrayList<>();
        if (!head.equals(stored.head())) {
            records.add(headRecord(head));
        }
        if (replacedId != null) {
            records.add(memberRecord(replacedId, null));
        }
        members.forEach((id, member) -> {
            if (!member.equals(stored.consumerMembers().get(id))) {
                records.add(memberRecord(id, member.with(sharing.share(member.subscription()))));
            }
        });
        if (!records.isEmpty()) {
            records.addAll(0, sharing.newLists());
        }
        shard.writeOrRefuse(stored, records, GroupError.UNKNOWN_SERVER_ERROR);
        if (replacedId != null) {
            forget(replacedId);
        }
    }

    private static boolean isFull(ConsumerHeartbeat request) {
        return request.rebalanceTimeoutMs() >= 0
                && (request.topics() != null || request.pattern() != null)
                && request.owned() != null;
    }

    private ConsumerMember updated(ConsumerMember old, ConsumerHeartbeat request, TopicSharing sharing) {
        // A join describes the member completely: it inherits no subscription from an earlier process.
        Subscription base = request.epoch() == ConsumerHeartbeat.JOIN ? NO_SUBSCRIPTION : old.subscription();
        Subscription subscription = new Subscription(
                Objects.requireNonNullElse(request.topics(), base.topics()),
                Objects.requireNonNullElse(request.pattern(), base.pattern()),
                request.assignor() == null ? base.assignor() : request.assignor());
        // The old subscription comes first because its topics may be SharedTopics, which compare faster.
        if (!old.subscription().equals(subscription) || !request.client().equals(old.client())) {
            subscription = sharing.share(subscription);
            checkMemberSize(subscription.size() + request.client().size());
        }
        return new ConsumerMember(
                request.client(),
                old.instanceId(),
                request.rackId() == null ? old.rackId() : request.rackId(),
                request.rebalanceTimeoutMs() < 0 ? old.rebalanceTimeoutMs() : request.rebalanceTimeoutMs(),
                subscription,
                old.target(),
                old.ownership());
    }

    /** Gives the members new targets if members, subscriptions or partitions have changed, and returns the head that goes with them. */
    private ConsumerHead retarget(SortedMap<String, ConsumerMember> members, boolean isChanged) {
        ConsumerHead head = head();
        SortedMap<TopicId, Integer> counts = shard.topics.partitionCounts(topicsOf(members.values()));
        long hash = hash(counts);
        boolean isOutdated = isChanged
                || hash != head.topicsHash()
                || (head.epoch() == head.targetEpoch() && !targetsAddUp(members.values(), counts));
        int epoch = isOutdated ? head.epoch() + 1 : head.epoch();
        if (epoch == head.targetEpoch()) {
            return head;
        }
        SortedMap<String, Assignor.Member> input = new TreeMap<>();
        Map<Integer, SortedSet<TopicId>> idsByList = new HashMap<>();
        members.forEach((id, member) -> input.put(
                id,
                new Assignor.Member(
                        member.instanceId(),
                        idsOf(member.subscription().allTopics(), idsByList),
                        PartitionId.byTopic(member.target()))));
        // Among assignors with equal votes the first wins, which makes it the default.
        Assignor assignor = Collections.max(
                shard.assignors,
                Comparator.comparingLong(candidate -> members.values().stream()
                        .filter(m -> candidate.name().equals(m.subscription().assignor()))
                        .count()));
        var targets = assignor.assign(input, counts);
        members.replaceAll((id, member) ->
                member.with(PartitionId.flatten(Objects.requireNonNull(targets.get(id))), member.ownership()));
        return new ConsumerHead(epoch, epoch, assignor.name(), hash, GroupRecord.NOT_EMPTY);
    }

    /**
     * Whether each partition of the subscribed topics is in one target. Once a compacted log has lost its end, a replica can lack a
     * member of the head's epoch altogether, have one that the head does not count, or both.
     */
    private static boolean targetsAddUp(Collection<ConsumerMember> members, SortedMap<TopicId, Integer> counts) {
        long partitions = counts.values().stream().mapToLong(Integer::longValue).sum();
        List<PartitionId> targets =
                members.stream().flatMap(member -> member.target().stream()).toList();
        return targets.size() == partitions && targets.stream().distinct().count() == partitions;
    }

    /** The ids of the named topics. A shared list is looked up only once. */
    private SortedSet<TopicId> idsOf(SortedSet<String> names, Map<Integer, SortedSet<TopicId>> idsByList) {
        Supplier<SortedSet<TopicId>> ids =
                () -> new TreeSet<>(shard.topics.partitionCounts(names).keySet());
        return names instanceof SharedTopics
                ? idsByList.computeIfAbsent(SharedTopics.numberOf(names), number -> ids.get())
                : ids.get();
    }

    /** The hash is stored, so changing this function would rebalance every group once. */
    static long hash(SortedMap<TopicId, Integer> counts) {
        long hash = 0;
        for (Map.Entry<TopicId, Integer> topic : counts.entrySet()) {
            for (long part : new long[] {topic.getKey().high(), topic.getKey().low(), topic.getValue()}) {
                hash = Long.rotateLeft((hash ^ part) * 0x9E3779B97F4A7C15L, 31);
            }
        }
        return hash;
    }

    private ConsumerTiming timing() {
        return shard.settings.consumerTiming().apply(stored.id);
    }

    /** Returns the timing that it applied; the group's may change at any moment, and the member must learn this one. */
    ConsumerTiming renewSession(String id, ConsumerMember member) {
        ConsumerTiming timing = timing();
        Guest guest = member.guest();
        schedule(Timers.Kind.SESSION, id, guest == null ? timing.sessionTimeoutMs() : guest.sessionTimeoutMs());
        return timing;
    }

    private ConsumerTiming renewTimers(String id, Ownership before, ConsumerMember member) {
        // A guest's time runs from the heartbeat that tells it to join.
        if (member.ownership().revoking().isEmpty() || member.isGuest()) {
            cancel(Timers.Kind.REVOCATION, id);
        } else if (!member.ownership().revoking().equals(before.revoking())) {
            schedule(Timers.Kind.REVOCATION, id, member.rebalanceTimeoutMs());
        }
        return renewSession(id, member);
    }

    private void leave(String id, ConsumerMember member, int epoch) {
        if (epoch == ConsumerHeartbeat.LEAVE) {
            remove(id);
            return;
        }
        Refusal.unless(
                member.instanceId() != null, GroupError.INVALID_REQUEST, "only a static member can leave temporarily");
        ConsumerMember away = member.with(
                member.target(),
                new Ownership(epoch, epoch, member.ownership().assigned(), Collections.emptySortedMap()));
        shard.writeOrRefuse(stored, List.of(memberRecord(id, away)), GroupError.UNKNOWN_SERVER_ERROR);
        renewTimers(id, member.ownership(), away);
    }

    /** LeaveGroup, with which a guest leaves, or an administrator removes static members. */
    Response leave(Leave request) {
        List<GroupError> errors = new ArrayList<>();
        for (Identity who : request.members()) {
            try {
                Map.Entry<String, ConsumerMember> named =
                        who.memberId().isEmpty() ? byInstance(who.instanceId()) : null;
                String id = named == null ? who.memberId() : named.getKey();
                if (guests.isPending(id)) {
                    guests.dropPending(id);
                } else {
                    member(new Identity(id, who.instanceId()));
                    remove(id);
                }
                errors.add(GroupError.NONE);
            } catch (Refusal refusal) {
                errors.add(refusal.error);
            }
        }
        return new Left(errors);
    }

    /** The next heartbeat computes the new target, so that a removal alone always fits in a batch. */
    private void remove(String id) {
        guests.onChange();
        ConsumerHead head = head();
        long emptySinceMs = stored.consumerMembers().size() == 1 ? shard.now.wallMs() : GroupRecord.NOT_EMPTY;
        ConsumerHead next = new ConsumerHead(
                head.epoch() + 1, head.targetEpoch(), head.assignor(), head.topicsHash(), emptySinceMs);
        shard.writeOrRefuse(stored, List.of(memberRecord(id, null), headRecord(next)), GroupError.UNKNOWN_SERVER_ERROR);
        deleteUnusedLists();
        forget(id);
    }

    private void forget(String id) {
        guests.forget(id);
        unconfirmed.remove(id);
        cancel(Timers.Kind.SESSION, id);
        cancel(Timers.Kind.REVOCATION, id);
    }

    @Override
    void onTimer(Timer timer) {
        // Timers of other kinds are left over from when the group was classic.
        if (timer.kind() == Timers.Kind.SESSION || timer.kind() == Timers.Kind.REVOCATION) {
            remove(timer.memberId());
        } else if (timer.kind() == Timers.Kind.PENDING_MEMBER) {
            guests.dropPending(timer.memberId());
        }
    }

    @Override
    void admitCommit(CommitOffsets request) {
        if (request.epoch() < 0 && isEmpty()) {
            return;
        }
        ConsumerMember member = member(request.member());
        Ownership held = member.ownership();
        int epoch = request.epoch();
        // A commit can race a new member epoch. It is safe if each partition has been the member's since then
        // (KIP-1251).
        boolean isValid = epoch > 0
                && epoch <= held.epoch()
                && ((epoch == held.epoch() && !mayHaveReleasedInEpoch(member))
                        || request.offsets().keySet().stream().allMatch(p -> heldSince(held, p, epoch)));
        GroupError stale = member.isGuest() ? GroupError.ILLEGAL_GENERATION : GroupError.STALE_MEMBER_EPOCH;
        Refusal.unless(isValid, stale, "the member epoch is not current");
        if (member.isGuest()) {
            renewSession(request.member().memberId(), member);
        }
    }

    /**
     * A member that revokes twice in a row keeps its epoch, although the partitions of the first revocation have new owners. One that still
     * holds a deleted or unsubscribed topic is exempt: it commits by name, and would retry a refusal until it is fenced.
     */
    private boolean mayHaveReleasedInEpoch(ConsumerMember member) {
        if (member.ownership().revoking().isEmpty() || member.isGuest()) {
            return false;
        }
        SortedMap<TopicId, Integer> current =
                shard.topics.partitionCounts(member.subscription().allTopics());
        return member.ownership().held().allMatch(partition -> current.containsKey(partition.topic()));
    }

    /** True if the member does not hold the partition, but holds one with its number in a topic that is gone. */
    @Override
    boolean isForDeletedTopic(CommitOffsets request, PartitionId current) {
        ConsumerMember member = stored.consumerMembers().get(request.member().memberId());
        if (member == null || member.ownership().heldSince(current, Integer.MAX_VALUE)) {
            return false;
        }
        SortedMap<TopicId, Integer> existing =
                shard.topics.partitionCounts(member.subscription().allTopics());
        return member.ownership()
                .held()
                .anyMatch(held -> held.partition() == current.partition() && !existing.containsKey(held.topic()));
    }

    private boolean heldSince(Ownership held, TopicPartition partition, int epoch) {
        Topic topic = shard.topics.byName().get(partition.topic());
        return topic != null && held.heldSince(new PartitionId(topic.id(), partition.partition()), epoch);
    }

    void admitFetch(FetchOffsets request) {
        if (request.epoch() >= 0 || !request.member().memberId().isEmpty()) {
            Refusal.unless(
                    member(request.member()).ownership().epoch() == request.epoch(),
                    GroupError.STALE_MEMBER_EPOCH,
                    "the member epoch is not current");
        }
    }

    ConsumerMember member(Identity who) {
        ConsumerMember member = stored.consumerMembers().get(who.memberId());
        if (member != null && (who.instanceId() == null || Objects.equals(who.instanceId(), member.instanceId()))) {
            return member;
        }
        throw byInstance(who.instanceId()) == null ? Refusal.unknownMember() : Refusal.fencedInstance();
    }

    Map.@Nullable Entry<String, ConsumerMember> byInstance(@Nullable String instanceId) {
        return instanceId == null
                ? null
                : stored.consumerMembers().entrySet().stream()
                        .filter(entry -> instanceId.equals(entry.getValue().instanceId()))
                        .findFirst()
                        .orElse(null);
    }

    private ConsumerHead head() {
        return stored.head() instanceof ConsumerHead head
                ? head
                : new ConsumerHead(stored.epoch(), stored.epoch(), "", 0, GroupRecord.NOT_EMPTY);
    }

    private static SortedSet<String> topicsOf(Collection<ConsumerMember> members) {
        return TopicSharing.union(
                members.stream().flatMap(member -> member.subscription().topicSets()));
    }

    @Override
    Stream<SortedSet<String>> topicSets() {
        return stored.consumerMembers().values().stream().flatMap(ConsumerMember::topicSets);
    }

    @Override
    SortedSet<String> subscribedTopics() {
        return topicsOf(stored.consumerMembers().values());
    }

    @Override
    GroupState state() {
        ConsumerHead head = head();
        if (stored.consumerMembers().isEmpty()) {
            return GroupState.EMPTY;
        }
        if (head.epoch() != head.targetEpoch()) {
            return GroupState.ASSIGNING;
        }
        boolean isStable = stored.consumerMembers().values().stream()
                .allMatch(m -> (m.isGuest() || m.ownership().epoch() == head.epoch())
                        && m.ownership().revoking().isEmpty()
                        && m.ownership().assigned().keySet().equals(m.target()));
        return isStable ? GroupState.STABLE : GroupState.RECONCILING;
    }

    @Override
    int memberCount() {
        return stored.consumerMembers().size();
    }

    @Override
    String protocolType() {
        return CONSUMER_PROTOCOL_TYPE;
    }

    @Override
    Response describe() {
        return new ConsumerDescription(state(), head(), new TreeMap<>(stored.consumerMembers()));
    }
}
