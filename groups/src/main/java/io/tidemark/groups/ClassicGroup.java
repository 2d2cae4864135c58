package io.tidemark.groups;

import io.tidemark.groups.GroupEvent.CommitOffsets;
import io.tidemark.groups.GroupEvent.Heartbeat;
import io.tidemark.groups.GroupEvent.Identity;
import io.tidemark.groups.GroupEvent.Join;
import io.tidemark.groups.GroupEvent.Leave;
import io.tidemark.groups.GroupEvent.Sync;
import io.tidemark.groups.GroupRecord.ClassicHead;
import io.tidemark.groups.GroupRecord.ClassicMember;
import io.tidemark.groups.GroupRecord.Protocol;
import io.tidemark.groups.Response.ClassicDescription;
import io.tidemark.groups.Response.Done;
import io.tidemark.groups.Response.Failed;
import io.tidemark.groups.Response.Joined;
import io.tidemark.groups.Response.JoinedMember;
import io.tidemark.groups.Response.Left;
import io.tidemark.groups.Response.Synced;
import io.tidemark.groups.Timers.Timer;
import io.tidemark.model.SafetyRule;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The classic protocol: members join, their leader assigns, and all sync. A generation is stored when it gets its assignment or becomes
 * empty. A rebalance in progress is not stored, so after a failover the group continues from the last stored generation, less its
 * {@link Departures}.
 */
final class ClassicGroup extends Group implements ClassicHost {
    private static final class Member {
        String id;
        ClassicMember value;

        /** The open request: a join while the group prepares a rebalance, a sync while it completes one. */
        @Nullable
        Long token;

        /** No join of this member has completed yet. */
        boolean isNew;

        boolean owesSync;
        /** The {@link Footprint} of a value that is not stored yet. */
        long unstoredBytes;

        Member(String id, ClassicMember value) {
            this.id = id;
            this.value = value;
        }
    }

    final ConversionWait conversionWait = new ConversionWait();

    private final SortedMap<String, Member> members = new TreeMap<>();
    private final PendingIds pending = new PendingIds(this);

    private GroupState state = GroupState.EMPTY;
    private int generation;
    private String protocolType = "";
    private String protocol = "";
    private String leader = "";

    /** When the first rebalance of an empty group began, while it waits for more members. */
    private @Nullable Long initialDelayStartMs;

    ClassicGroup(StoredGroup stored, ShardContext shard) {
        super(stored, shard);
        generation = stored.epoch();
    }

    @Override
    void resume() {
        if (stored.head() instanceof ClassicHead head) {
            protocolType = head.protocolType();
            protocol = head.protocol();
            leader = head.leader();
        }
        stored.classicMembers().forEach((id, value) -> members.put(id, new Member(id, value)));
        members.values().forEach(this::renewSession);
        state = members.isEmpty() ? GroupState.EMPTY : GroupState.STABLE;
        // A head names no leader after a departure, or after a conversion: only a leader notices new partitions.
        boolean needsLeader = leader.isEmpty() && shard.rules.keeps(SafetyRule.LEADERLESS_LOAD_REBALANCES);
        if (!members.isEmpty() && (needsLeader || !shard.rules.keeps(SafetyRule.LOAD_KEEPS_GENERATION))) {
            prepareRebalance();
        }
    }

    /** Continues a group that {@link Conversion} has just stored as classic. */
    void takeOver() {
        resume();
        prepareRebalance();
    }

    @Override
    void discard() {
        pending.clear();
        members.values().forEach(member -> respond(member, REJOIN));
    }

    @Override
    public void join(Join request) {
        String id = request.member().memberId();
        String instanceId = request.member().instanceId();
        TopicSharing sharing = new TopicSharing(stored, members.size());
        ClassicMember value = ClassicJoins.memberOf(request, sharing);
        boolean isPending = pending.contains(request.member());
        Member known = id.isEmpty() || isPending ? byInstance(instanceId) : member(request.member());
        checkJoin(request, value, known);
        shard.memory.checkGrowth(Footprint.of(value) - (known == null ? 0 : Footprint.of(known.value)));
        if (known == null && !isPending) {
            checkRoom(members.size() + pending.size(), shard.settings.maxMembers());
        }
        boolean getsOnlyAnId = known == null && !isPending && request.requiresMemberId() && instanceId == null;
        List<GroupRecord> lists = getsOnlyAnId ? List.of() : sharing.newLists();
        shard.writeOrRefuse(stored, lists, GroupError.INVALID_REQUEST);
        if (known != null && id.isEmpty()) {
            replaceStatic(known, request, value.withAssignment(known.value.assignment()));
        } else if (known != null) {
            rejoin(known, request, value);
        } else if (isPending) {
            pending.remove(id);
            add(id, request, value);
        } else {
            admit(request, value, getsOnlyAnId);
        }
        if (!lists.isEmpty()) {
            deleteUnusedLists();
        }
    }

    private void checkJoin(Join request, ClassicMember value, @Nullable Member known) {
        ClassicJoins.check(this, request, value);
        List<ClassicMember> all = valuesWith(known, value);
        var _ = ClassicJoins.preferred(value.protocols(), name -> ClassicJoins.isCommon(name, all));
    }

    private void admit(Join request, ClassicMember value, boolean getsOnlyAnId) {
        String id = ClassicJoins.newMemberId(request, shard.now);
        renameStored(id, value, false);
        if (!(stored.head() instanceof ClassicHead)) {
            protocolType = request.protocolType();
            storeEmpty();
        }
        if (getsOnlyAnId) {
            pending.giveOut(id, request);
            // An idle group is evicted only after its newest pending member.
            shard.setIdle(stored, "", members.isEmpty() && stored.isBare());
        } else {
            add(id, request, value);
        }
    }

    private void add(String id, Join request, ClassicMember value) {
        Member member = new Member(id, value);
        member.isNew = true;
        members.put(id, member);
        shard.setIdle(stored, "", false);
        if (isEmpty()) {
            protocolType = request.protocolType();
            leader = id;
            initialDelayStartMs = shard.settings.initialDelayMs() > 0 ? shard.now.monotonicMs() : null;
        }
        awaitJoin(member, request.token());
        if (initialDelayStartMs != null) {
            long remainingMs = initialDelayStartMs + rebalanceTimeoutMs() - shard.now.monotonicMs();
            schedule(Timers.Kind.REBALANCE, "", Math.min(shard.settings.initialDelayMs(), remainingMs));
        }
    }

    private void rejoin(Member member, Join request, ClassicMember value) {
        // The leader's join asks for a new assignment, for example because a topic has grown.
        boolean isCurrent =
                state == GroupState.COMPLETING_REBALANCE || (state == GroupState.STABLE && !member.id.equals(leader));
        List<Protocol> before = member.value.protocols();
        if (isCurrent && (before.equals(value.protocols()) || before.equals(request.protocols()))) {
            renewSession(member);
            reply(request.token(), joined(member, leader, false));
        } else {
            member.value = new ClassicMember(
                    value.client(),
                    member.value.instanceId(),
                    value.sessionTimeoutMs(),
                    value.rebalanceTimeoutMs(),
                    value.protocols(),
                    member.value.assignment());
            awaitJoin(member, request.token());
        }
    }

    /** A static member has restarted: it takes the place of its old id, if possible without a rebalance (KIP-345). */
    private void replaceStatic(Member member, Join request, ClassicMember value) {
        boolean keepsAssignment = state == GroupState.STABLE
                && ClassicJoins.elect(valuesWith(member, value)).equals(protocol)
                && Objects.equals(topicsOf(member.value), topicsOf(value));
        String id = ClassicJoins.newMemberId(request, shard.now);
        renameStored(id, value, keepsAssignment);
        String oldLeader = leader;
        detach(member, Refusal.fencedInstance().response());
        leader = leader.equals(member.id) ? id : leader;
        member.id = id;
        member.value = value;
        members.put(id, member);
        if (keepsAssignment) {
            renewSession(member);
            // A client that cannot skip the assignment must not learn that it leads: its assignment would be ignored
            // (KIP-814).
            boolean skips = request.canSkipAssignment() && id.equals(leader);
            reply(request.token(), joined(member, skips ? leader : oldLeader, skips));
        } else {
            awaitJoin(member, request.token());
        }
    }

    /** Stores a static member's new id in any state, or a failover would fence the new id in favor of the old one (KAFKA-10284). */
    private void renameStored(String id, ClassicMember value, boolean storesValue) {
        if (value.instanceId() == null || !(stored.head() instanceof ClassicHead head)) {
            return;
        }
        List<GroupRecord> records = new ArrayList<>();
        stored.classicMembers().forEach((oldId, old) -> {
            if (Objects.equals(old.instanceId(), value.instanceId())) {
                records.add(memberRecord(oldId, null));
                records.add(memberRecord(id, storesValue ? value : old));
                String storedLeader = head.leader().equals(oldId) ? id : head.leader();
                records.add(headRecord(new ClassicHead(
                        head.epoch(), head.protocolType(), head.protocol(), storedLeader, head.emptySinceMs())));
            }
        });
        shard.writeOrRefuse(stored, records, GroupError.UNKNOWN_SERVER_ERROR);
    }

    private void awaitJoin(Member member, long token) {
        chargeUnstored(member, Footprint.of(member.value));
        prepareRebalance();
        defer(member, token);
        completeJoinIfReady();
    }

    private void chargeUnstored(Member member, long bytes) {
        shard.memory.charge(stored, bytes - member.unstoredBytes);
        member.unstoredBytes = bytes;
    }

    void prepareRebalance() {
        if (state != GroupState.PREPARING_REBALANCE) {
            members.values().forEach(member -> respond(member, REJOIN));
            state = GroupState.PREPARING_REBALANCE;
            schedule(Timers.Kind.REBALANCE, "", rebalanceTimeoutMs());
        }
    }

    private void completeJoinIfReady() {
        if (state != GroupState.PREPARING_REBALANCE) {
            return;
        }
        if (members.isEmpty()) {
            becomeEmpty();
        } else if (initialDelayStartMs == null
                && pending.isEmpty()
                && members.values().stream().allMatch(m -> m.token != null)) {
            completeJoin();
        }
    }

    private void completeJoin() {
        schedule(Timers.Kind.REBALANCE, "", Math.max(1, rebalanceTimeoutMs()));
        List<String> joined = members.values().stream()
                .filter(m -> m.token != null)
                .map(m -> m.id)
                .toList();
        if (joined.isEmpty()) {
            // Only absent static members remain. They return, or their sessions expire.
            return;
        }
        leader = joined.contains(leader) ? leader : joined.getFirst();
        protocol =
                ClassicJoins.elect(members.values().stream().map(m -> m.value).toList());
        generation++;
        state = GroupState.COMPLETING_REBALANCE;
        for (Member member : members.values()) {
            member.isNew = false;
            member.owesSync = true;
            respond(member, joined(member, leader, false));
        }
    }

    private void becomeEmpty() {
        cancel(Timers.Kind.REBALANCE, "");
        state = GroupState.EMPTY;
        generation++;
        protocol = "";
        leader = "";
        initialDelayStartMs = null;
        storeEmpty();
        deleteUnusedLists();
    }

    /** Fits in a batch, because {@link #storeAssignment} stores all members and a head in one. */
    private void storeEmpty() {
        List.copyOf(stored.classicMembers().keySet()).forEach(id -> shard.write(stored, memberRecord(id, null)));
        shard.write(stored, headRecord(new ClassicHead(generation, protocolType, "", "", shard.now.wallMs())));
    }

    private Joined joined(Member member, String shownLeader, boolean skipAssignment) {
        List<JoinedMember> all = new ArrayList<>();
        if (member.id.equals(shownLeader)) {
            for (Member each : members.values()) {
                Bytes metadata =
                        Objects.requireNonNull(each.value.protocol(protocol)).metadata();
                all.add(new JoinedMember(each.id, each.value.instanceId(), metadata));
            }
        }
        return new Joined(generation, protocolType, protocol, shownLeader, member.id, all, skipAssignment);
    }

    private List<ClassicMember> valuesWith(@Nullable Member replaced, ClassicMember value) {
        return Stream.concat(
                        Stream.of(value),
                        members.values().stream()
                                .filter(m -> !m.equals(replaced))
                                .map(m -> m.value))
                .toList();
    }

    @Override
    public void sync(Sync request) {
        Member member = member(request.member(), request.generation());
        // Without a leader the members were guests, each of which may have been given another protocol.
        Refusal.unless(
                (request.protocolType() == null || protocolType.equals(request.protocolType()))
                        && (request.protocol() == null || leader.isEmpty() || protocol.equals(request.protocol())),
                GroupError.INCONSISTENT_GROUP_PROTOCOL,
                "the protocol differs from the group's");
        if (state == GroupState.PREPARING_REBALANCE) {
            reply(request.token(), REJOIN);
            return;
        }
        if (state == GroupState.COMPLETING_REBALANCE && member.id.equals(leader)) {
            storeAssignment(request.assignments());
        }
        member.owesSync = false;
        defer(member, request.token());
        if (state == GroupState.STABLE) {
            members.values().forEach(m -> respond(m, new Synced(protocolType, protocol, m.value.assignment())));
        }
    }

    private void storeAssignment(SortedMap<String, Bytes> assignments) {
        List<GroupRecord> records = new ArrayList<>();
        records.add(headRecord(new ClassicHead(generation, protocolType, protocol, leader, GroupRecord.NOT_EMPTY)));
        stored.classicMembers().keySet().stream()
                .filter(id -> !members.containsKey(id))
                .forEach(id -> records.add(memberRecord(id, null)));
        members.forEach((id, m) ->
                records.add(memberRecord(id, m.value.withAssignment(assignments.getOrDefault(id, Bytes.EMPTY)))));
        // The members were charged when they joined, and must not count twice against the limit.
        long unstoredBytes =
                members.values().stream().mapToLong(m -> m.unstoredBytes).sum();
        shard.memory.charge(stored, -unstoredBytes);
        try {
            shard.writeOrRefuse(stored, records, GroupError.UNKNOWN_SERVER_ERROR);
        } catch (Refusal refusal) {
            // The leader gets the refusal; the others must not wait for it.
            prepareRebalance();
            throw refusal;
        } finally {
            shard.memory.charge(stored, unstoredBytes);
        }
        for (Member member : members.values()) {
            member.value = Objects.requireNonNull(stored.classicMembers().get(member.id));
            chargeUnstored(member, 0);
        }
        deleteUnusedLists();
        shard.rebalances++;
        state = GroupState.STABLE;
    }

    @Override
    public Response heartbeat(Heartbeat request) {
        renewSession(member(request.member(), request.generation()));
        return state == GroupState.PREPARING_REBALANCE ? REJOIN : new Done();
    }

    Response leave(Leave request) {
        List<GroupError> errors = new ArrayList<>();
        boolean hasLostMember = false;
        for (Identity who : request.members()) {
            try {
                if (!pending.remove(who.memberId())) {
                    Member named = who.memberId().isEmpty() ? byInstance(who.instanceId()) : null;
                    detach(
                            named != null ? named : member(who),
                            Refusal.unknownMember().response());
                    hasLostMember = true;
                }
                errors.add(GroupError.NONE);
            } catch (Refusal refusal) {
                errors.add(refusal.error);
            }
        }
        if (hasLostMember) {
            Departures.store(this, members.keySet());
            prepareRebalance();
        }
        completeJoinIfReady();
        return new Left(errors);
    }

    /** A new member may not know its id and would join again under another, so it is removed at once (KAFKA-7610). */
    void abandon(long token) {
        for (Member member : List.copyOf(members.values())) {
            if (member.token != null && member.token == token) {
                respond(member, REJOIN);
                if (member.isNew) {
                    evict(member::equals);
                }
            }
        }
    }

    @Override
    void onTimer(Timer timer) {
        if (timer.kind() == Timers.Kind.SESSION) {
            evict(member -> member.id.equals(timer.memberId()));
        } else if (timer.kind() == Timers.Kind.PENDING_MEMBER) {
            dropPending(timer.memberId());
        } else if (state == GroupState.PREPARING_REBALANCE) {
            initialDelayStartMs = null;
            evict(member -> member.token == null && member.value.instanceId() == null);
            if (state == GroupState.PREPARING_REBALANCE) {
                completeJoin();
            }
        } else {
            // Heartbeats alone must not keep a member that never syncs (KAFKA-12890).
            evict(member -> member.owesSync);
        }
    }

    private void evict(Predicate<Member> which) {
        List<Member> evicted = members.values().stream().filter(which).toList();
        if (!evicted.isEmpty()) {
            evicted.forEach(member -> detach(member, Refusal.unknownMember().response()));
            Departures.store(this, members.keySet());
            prepareRebalance();
            completeJoinIfReady();
        }
    }

    private void detach(Member member, Failed reason) {
        respond(member, reason);
        cancel(Timers.Kind.SESSION, member.id);
        members.remove(member.id);
        chargeUnstored(member, 0);
    }

    @Override
    public void dropPending(String id) {
        pending.remove(id);
        completeJoinIfReady();
    }

    /** A member cannot send heartbeats while it waits for a response, so its session does not run. */
    private void defer(Member member, long token) {
        respond(member, REJOIN);
        member.token = token;
        shard.deferred.put(token, stored.id);
        cancel(Timers.Kind.SESSION, member.id);
    }

    /** Completes the member's open request, if it has one. */
    private void respond(Member member, Response response) {
        if (member.token != null) {
            reply(member.token, response);
            member.token = null;
            renewSession(member);
        }
    }

    private void renewSession(Member member) {
        if (member.token == null) {
            schedule(Timers.Kind.SESSION, member.id, member.value.sessionTimeoutMs());
        }
    }

    private int rebalanceTimeoutMs() {
        return members.values().stream()
                .mapToInt(m -> m.value.rebalanceTimeoutMs())
                .max()
                .orElse(0);
    }

    private @Nullable Member byInstance(@Nullable String instanceId) {
        return instanceId == null
                ? null
                : members.values().stream()
                        .filter(m -> instanceId.equals(m.value.instanceId()))
                        .findFirst()
                        .orElse(null);
    }

    private Member member(Identity who) {
        Member member = members.get(who.memberId());
        if (member != null
                && (who.instanceId() == null || Objects.equals(who.instanceId(), member.value.instanceId()))) {
            return member;
        }
        throw byInstance(who.instanceId()) == null ? Refusal.unknownMember() : Refusal.fencedInstance();
    }

    private Member member(Identity who, int claimedGeneration) {
        Member member = member(who);
        Refusal.unless(
                claimedGeneration == generation, GroupError.ILLEGAL_GENERATION, "the group is in another generation");
        return member;
    }

    @Override
    void admitCommit(CommitOffsets request) {
        if (request.epoch() >= 0 || !isEmpty()) {
            // Members commit while the group prepares a rebalance, before they give up partitions.
            Member member = member(request.member(), request.epoch());
            Refusal.unless(state != GroupState.COMPLETING_REBALANCE, REJOIN.error(), REJOIN.message());
            renewSession(member);
        }
    }

    /** Producers treat REBALANCE_IN_PROGRESS as fatal, so the generation alone decides. */
    @Override
    void admitCommitInTransaction(CommitOffsets request) {
        var _ = member(request.member(), request.epoch());
    }

    @Override
    @Nullable
    SortedSet<String> subscribedTopics() {
        List<SortedSet<String>> all = new ArrayList<>();
        for (Member member : members.values()) {
            SortedSet<String> topics = topicsOf(member.value);
            if (topics == null) {
                return null;
            }
            all.add(topics);
        }
        return TopicSharing.union(all.stream());
    }

    @Override
    Stream<SortedSet<String>> topicSets() {
        return Stream.concat(
                        stored.classicMembers().values().stream(),
                        members.values().stream().map(m -> m.value))
                .flatMap(member -> member.protocols().stream())
                .flatMap(each -> Stream.ofNullable(each.topics()));
    }

    private @Nullable SortedSet<String> topicsOf(ClassicMember member) {
        return Objects.requireNonNullElse(
                        member.protocol(protocol), member.protocols().getFirst())
                .topics();
    }

    @Override
    GroupState state() {
        return state;
    }

    @Override
    int memberCount() {
        return members.size();
    }

    @Override
    String protocolType() {
        return protocolType;
    }

    @Override
    Response describe() {
        SortedMap<String, ClassicMember> values = new TreeMap<>();
        members.forEach((id, member) -> values.put(id, member.value));
        return new ClassicDescription(state, generation, protocolType, protocol, leader, values);
    }
}
