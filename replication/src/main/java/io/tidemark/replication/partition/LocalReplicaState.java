package io.tidemark.replication.partition;

import io.tidemark.core.log.Log;
import io.tidemark.core.log.LogEnd;
import io.tidemark.model.ErrorCode;
import io.tidemark.model.PartitionState;
import io.tidemark.model.SafetyRule;
import io.tidemark.replication.fetch.FetchEntry;
import io.tidemark.replication.internal.CommitGate;
import io.tidemark.replication.partition.Became.Change;
import io.tidemark.replication.partition.PartitionView.Role;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The state of the local replica, inside a {@link Partition}: its log, at most one role, and the high watermark, which
 * outlives roles. One caller at a time; only {@link #published()} may be read concurrently.
 */
final class LocalReplicaState {
    private static final int NO_EPOCH = -1;
    private static final SortedMap<Integer, Long> NO_STARTS = Collections.emptySortedMap();

    private final Log log;
    private final int localBrokerId;
    private final ReplicaSettings settings;
    private final FollowerFence fence;
    private final HighWatermark highWatermark;
    private final StableOffset stable;
    private final ReplicaTier tier;
    private final FollowerAdmission admission;
    private final Truncations truncations;
    private final MissedDeletions missed;
    private final KeyComparison comparison;
    private final FollowerSide follower;
    private final CommitGate commitGate = new CommitGate();

    /** The newest state applied; kept in memory only (I9). */
    private @Nullable PartitionState known;

    /** The mode of {@link #known}; {@link #know} sets both. */
    private LeaderMode mode = LeaderMode.OWN;

    private @Nullable LeaderRole leader;
    private boolean wasElectedCorrupt;

    /** The last leader epoch in which this replica stepped down without a push. */
    private int supersededEpoch = Integer.MIN_VALUE;

    private ErrorCode idleError = ErrorCode.NOT_LEADER_OR_FOLLOWER;

    /** The followers' offsets from the previous leadership; empty unless PROGRESS_OF_THIS_EPOCH is waived (I6). */
    private SortedMap<Integer, Long> provedBefore = new TreeMap<>();

    private volatile Published published;
    private volatile List<Integer> awayTooLong = List.of();

    /**
     * The snapshot that any thread may read without the lock.
     *
     * @param idleError the error for requests while there is no role
     * @param state the last state applied
     * @param mode the mode of that state
     * @param logStarts the followers' log start offsets; empty unless this replica leads
     * @param wasElectedCorrupt whether the log had known corruption when this replica last became the leader
     */
    record Published(
            PartitionView view,
            ErrorCode idleError,
            @Nullable PartitionState state,
            LeaderMode mode,
            SortedMap<Integer, Long> logStarts,
            boolean wasElectedCorrupt) {}

    LocalReplicaState(Log log, int localBrokerId, ReplicaSettings settings, long initialHighWatermark) {
        this.log = log;
        this.localBrokerId = localBrokerId;
        this.settings = settings;
        this.fence = new FollowerFence(settings.rules());
        this.highWatermark = HighWatermark.loaded(
                initialHighWatermark, log.startOffset(), log.end().offset());
        this.stable = new StableOffset(log, settings.rules());
        this.tier = new ReplicaTier(log, settings.rules());
        this.admission = new FollowerAdmission(fence, new LogAndTier(log, tier));
        this.truncations = new Truncations(log, highWatermark, tier, settings.rules(), this::publish, () -> known);
        this.missed = new MissedDeletions(log, settings.rules());
        this.comparison = new KeyComparison(log, settings.keyCompareInterval());
        this.follower = new FollowerSide(this, log, highWatermark, settings);
        log.transactions().flushAfter(settings.durable().of(log.partition()));
        // Before anything is committed, and so cleanable.
        log.deletions().awaitReplicas(settings.deletionWaitMax());
        log.committedBound(highWatermark.offset());
        this.published = new Published(view(), idleError, known, mode, NO_STARTS, false);
    }

    Published published() {
        return published;
    }

    @Nullable
    LeaderRole leader() {
        return leader;
    }

    FollowerSide follower() {
        return follower;
    }

    @Nullable
    PartitionState known() {
        return known;
    }

    int brokerId() {
        return localBrokerId;
    }

    ReplicaTier tier() {
        return tier;
    }

    Truncations truncations() {
        return truncations;
    }

    MissedDeletions missed() {
        return missed;
    }

    KeyComparison comparison() {
        return comparison;
    }

    CommitGate commitGate() {
        return commitGate;
    }

    /** May be called without the lock. */
    boolean isInSync() {
        PartitionState state = published.state();
        return state != null && state.inIsr(localBrokerId);
    }

    /** An advance in which nothing changed. */
    Advance unmoved() {
        return Advance.none(highWatermark.offset());
    }

    /** The context of an event, with the log's current end offsets. */
    LeaderNow now(long timeNs, long brokerEpoch) {
        return new LeaderNow(timeNs, log.end(), countedEnd(), brokerEpoch);
    }

    Became become(PartitionState state, LeaderNow now) {
        Change change = changeBy(state);
        Advance advance = unmoved();
        switch (change) {
            case LEADER -> {
                if (tier.mustWait(state)) {
                    awaitTier(state);
                    change = Change.STOPPED;
                } else {
                    begin(state, true);
                    advance = lead(state, now.timeNs(), () -> {});
                }
            }
            case FOLLOWER -> {
                begin(state, false);
                follower.follow(state);
            }
            case UPDATED -> advance = update(state, now);
            case STOPPED -> {
                know(state);
                stop(ErrorCode.NOT_LEADER_OR_FOLLOWER);
            }
            case STALE -> {}
        }
        return new Became(change, advance);
    }

    /**
     * The tier is open: a leader that has waited for it takes its role.
     *
     * @param firstAppends runs as the leader, and before any producer is served; not in a mirror, which copies what it lacks
     */
    Advance serve(long nowNs, Runnable firstAppends) {
        if (leader == null) {
            return lead(Objects.requireNonNull(known), nowNs, firstAppends);
        }
        if (mode.takesWrites()) {
            firstAppends.run();
        }
        return onLocalEnd();
    }

    /**
     * Ends the leadership of that epoch permanently. A late push or response must not restart it, because its pending
     * proposal would be forgotten.
     */
    boolean stepDown(int leaderEpoch) {
        if (leader == null ? !awaitsTierIn(leaderEpoch) : leader.leaderEpoch() != leaderEpoch) {
            return false;
        }
        supersededEpoch = leaderEpoch;
        // Leave fencing the log to the next role: an append that waits for a hung disk may hold the log's lock.
        endRole(ErrorCode.NOT_LEADER_OR_FOLLOWER);
        return true;
    }

    /** Ends the role and, unless storage has failed, fences the log against the role's late appends. */
    void stop(ErrorCode error) {
        endRole(error);
        if (error != ErrorCode.KAFKA_STORAGE_ERROR) {
            log.becomeFollower(known == null ? NO_EPOCH : known.leaderEpoch());
        }
    }

    FollowerCount count(FetchEntry entry, Follower from, long session, LeaderNow now) {
        ErrorCode error = fence(entry);
        LeaderRole role = leader;
        if (error == ErrorCode.NONE && role != null) {
            error = role.admits(from);
        }
        if (error != ErrorCode.NONE || role == null) {
            return new FollowerCount.Refused(error, log.startOffset());
        }
        long offset = entry.fetchOffset();
        Optional<FollowerCount> objection = role.checkForDoubtfulTail(from, offset, log.startOffset())
                ? FollowerAdmission.divergesAt(role.epochStart().offset(), entry)
                : admission.objection(
                        entry, role.waitsFor(from.brokerId()), mode, now.end().offset());
        if (objection.isPresent()) {
            if (objection.get() instanceof FollowerCount.Diverging && mode.screensLateFetches()) {
                role.lateFetches(from).onDiverging(session, offset);
            }
            return objection.get();
        }
        if (!role.lateFetches(from).admit(session, offset)) {
            return new FollowerCount.Refused(ErrorCode.OFFSET_NOT_AVAILABLE, log.startOffset());
        }
        Advance advance = entry.wantsRecords() ? role.onFetch(from, located(offset, now.end()), now) : unmoved();
        role.onLogStart(from, entry.followerLogStart());
        role.onFlushed(from, Math.min(entry.flushedOffset(), offset));
        return new FollowerCount.Counted(advance);
    }

    /** Checks the topic id and leader epoch of a follower's fetch. May be called without the lock. */
    ErrorCode fence(FetchEntry entry) {
        Published now = published;
        return entry.topicId().equals(log.topicId())
                ? fence.check(now.view(), now.idleError(), entry)
                : ErrorCode.INCONSISTENT_TOPIC_ID;
    }

    Advance onLocalEnd() {
        if (leader == null) {
            return unmoved();
        }
        leader.sampler().onAppended(log.end().offset());
        return leader.onLocalEnd(countedEnd());
    }

    /** {@link DeletionProgress#awayTooLong} as of a leader's last check. May be called without the lock. */
    List<Integer> awayTooLong() {
        return awayTooLong;
    }

    /** Periodic. */
    void onCheck(LeaderRole role, long nowNs) {
        long forgotten = log.deletions().forgottenBelow();
        if (forgotten > 0) {
            awayTooLong =
                    role.deletions().awayTooLong(forgotten, role.epochStart().offset(), nowNs);
        }
        // A mirror's replicas may differ, since each copies the source's compaction at its own time.
        if (mode.opensEpoch() && highWatermark.offset() >= role.epochStart().offset()) {
            comparison.onCheck(nowNs);
        }
    }

    /** Whether the broker is in sync or eligible. */
    static boolean isCountedOn(PartitionState state, int brokerId) {
        return state.inIsr(brokerId) || state.eligible().stream().anyMatch(member -> member.brokerId() == brokerId);
    }

    /** To be called as a leader only. */
    OffsetLookup lookup(OffsetLookup.Which which) {
        return offsets()
                .lookup(which, Objects.requireNonNull(leader).epochStart().offset());
    }

    private LeaderOffsets offsets() {
        LeaderMode shown = settings.rules().keeps(SafetyRule.END_HAS_COPIED_EPOCH) ? published.mode() : LeaderMode.OWN;
        return new LeaderOffsets(log, tier, published.view(), shown);
    }

    OffsetLookup endOfEpoch(int epoch) {
        return offsets().endOfEpoch(epoch);
    }

    long cutsBelowHighWatermark() {
        return highWatermark.cutsBelow();
    }

    /**
     * Publishes the current state. The log's committed bound is set first, so that no reader sees a high watermark
     * beyond it.
     */
    void publish() {
        Published before = published;
        PartitionView view = view();
        if (log.committedBound() != view.highWatermark()) {
            log.committedBound(view.highWatermark());
        }
        if (leader != null) {
            log.transactions().replicatedBound(Math.min(leader.flushedByFollowers(), view.highWatermark()));
            DeletionProgress progress = leader.deletions();
            log.deletions().holdFrom(Math.min(progress.deliveredBelow(), view.highWatermark()), progress.copiedBelow());
        }
        Published now = new Published(
                view, idleError, known, mode, leader == null ? NO_STARTS : leader.logStarts(), wasElectedCorrupt);
        if (!now.equals(before)) {
            published = now;
        }
    }

    private Change changeBy(PartitionState state) {
        if (state.leaderEpoch() <= supersededEpoch) {
            return Change.STALE;
        }
        PartitionState before = known;
        Change change = RoleChange.decide(before, leader != null || follower.follows(), state, localBrokerId);
        boolean repeats = change == Change.STALE && before != null && RoleChange.isRepeated(before, state);
        return repeats && !settings.rules().keeps(SafetyRule.REFUSAL_RAISES_EPOCH) ? Change.UPDATED : change;
    }

    private void know(PartitionState state) {
        known = state;
        mode = LeaderMode.of(state.mirror());
    }

    private void begin(PartitionState state, boolean isLeader) {
        endRole(ErrorCode.NOT_LEADER_OR_FOLLOWER);
        know(state);
        tier.begin(state, isLeader);
        if (mode.hasCopies()) {
            log.becomeFollower(state.leaderEpoch());
            truncations.reset(state.mirror(), state.leaderEpoch());
        }
    }

    /** The replica has no role until {@link #serve}. A later state of the same epoch does not interrupt the opening. */
    private void awaitTier(PartitionState state) {
        if (!awaitsTierIn(state.leaderEpoch())) {
            begin(state, true);
            log.becomeFollower(state.leaderEpoch());
        }
        know(state);
    }

    private boolean awaitsTierIn(int leaderEpoch) {
        return leader == null && tier.isLeaderIn(leaderEpoch);
    }

    private Advance lead(PartitionState state, long nowNs, Runnable firstAppends) {
        wasElectedCorrupt = log.damage().isPresent();
        missed.onLeading();
        comparison.onLeading(nowNs);
        boolean follows = !mode.opensEpoch() && settings.rules().keeps(SafetyRule.MIRROR_REFUSES_WRITES);
        LogEnd epochStart = follows ? log.end() : EpochOpening.open(log, state, mode, settings.rules(), firstAppends);
        highWatermark.locate(log.positionOf(highWatermark.offset()));
        LeaderRole role = new LeaderRole(state, epochStart, highWatermark, settings, nowNs);
        provedBefore.forEach((id, offset) ->
                role.inherit(id, located(Math.min(offset, epochStart.offset()), epochStart)));
        if (mode.opensEpoch()) {
            role.commitOnlyIf(commitGate.of(state.leaderEpoch(), epochStart, highWatermark.offset(), log.epochs()));
        }
        leader = role;
        return role.onLocalEnd(countedEnd());
    }

    private Advance update(PartitionState state, LeaderNow now) {
        if (known != null && !known.replicas().equals(state.replicas())) {
            // The bound does not cover a new replica, and the leader of an idle partition sends no other.
            log.transactions().replicatedBound(0);
        }
        know(state);
        return leader == null ? unmoved() : leader.adopt(state, now);
    }

    private void endRole(ErrorCode error) {
        if (leader != null && !settings.rules().keeps(SafetyRule.PROGRESS_OF_THIS_EPOCH)) {
            provedBefore = leader.provedOffsets();
        }
        leader = null;
        follower.endRole();
        idleError = error;
        highWatermark.forgetPosition();
        log.transactions().replicatedBound(0);
        log.deletions().holdFrom(0, Long.MAX_VALUE);
        comparison.onRoleEnded();
        awayTooLong = List.of();
        publish();
        tier.end();
    }

    private LogEnd countedEnd() {
        // Read first: an append does not take the replica's lock.
        LogEnd end = log.end();
        return settings.countsForcedEnds() || log.transactions().awaitsFlush() ? log.forcedEnd() : end;
    }

    /**
     * The offset with its byte position. None is needed at or below the high watermark, which cannot move back there.
     */
    private LogOffset located(long offset, LogEnd end) {
        if (offset == end.offset()) {
            return new LogOffset(offset, end.position());
        }
        long position = offset <= highWatermark.offset() ? LogOffset.UNKNOWN_POSITION : log.positionOf(offset);
        return new LogOffset(offset, position);
    }

    private PartitionView view() {
        Role role = leader != null ? Role.LEADER : follower.follows() ? Role.FOLLOWER : Role.NONE;
        stable.update(highWatermark);
        return new PartitionView(
                role,
                role == Role.NONE || known == null ? NO_EPOCH : known.leaderEpoch(),
                known == null ? PartitionState.NO_LEADER : known.leader(),
                highWatermark.offset(),
                highWatermark.position(),
                leader != null && leader.gateOpen(),
                log.truncations(),
                stable.offset(),
                stable.position());
    }
}
