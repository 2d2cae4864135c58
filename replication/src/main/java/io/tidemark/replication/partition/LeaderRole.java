package io.tidemark.replication.partition;

import io.tidemark.core.log.LogEnd;
import io.tidemark.core.runtime.Invariant;
import io.tidemark.model.BrokerReplicas.FollowerLag;
import io.tidemark.model.ErrorCode;
import io.tidemark.model.Member;
import io.tidemark.model.PartitionState;
import io.tidemark.model.SafetyRule;
import io.tidemark.model.SafetyRules;
import io.tidemark.model.internal.Exclusion;
import io.tidemark.replication.internal.CommitGate;
import io.tidemark.replication.internal.SlowFollowers;
import io.tidemark.replication.partition.IsrProposal.ProposedMember;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.LongPredicate;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * What a leader decides in one leader epoch: the followers' progress, the high watermark, and the in-sync set that it
 * proposes. Pure: each method takes an event and its time, and returns what changed. Not thread-safe.
 *
 * <p>The high watermark and the min-ISR gate use different sets; one set for both would lose acknowledged records:
 *
 * <pre>
 * member of the in-sync set is               high watermark waits for it   min-ISR gate counts it
 * confirmed                                  yes                           yes
 * confirmed, proposed for removal            yes                           no
 * proposed, not confirmed                    yes                           no
 * </pre>
 *
 * <p>So the high watermark waits for a new member before the proposal is sent, and for a leaving one until its removal
 * is confirmed (I8). It also waits for a replica that has caught up and is about to join. A closed gate stops the high
 * watermark (I12).
 *
 * <p>At most one proposal is pending. Only a state of this leader epoch with a greater partition epoch settles it:
 * each write raises that epoch by one, so such a state proves that the proposal was applied or never will be. Until
 * then its outcome is unknown, and it is resent unchanged.
 *
 * <p>A slow follower leaves by a proposal of its own, and is not proposed while its {@link Exclusion} applies to the confirmed
 * state. The controller applies a proposal to that state or not at all, so the set never falls below min ISR for it, and the
 * follower never becomes eligible while records are committed without it (A10, I12).
 */
final class LeaderRole {
    /** The broker default of {@code min.insync.replicas}. */
    private static final int MIN_ISR_BY_DEFAULT = 1;

    private final int localBrokerId;
    private final LogEnd epochStart;
    private final long lagTimeMaxNs;
    private final SafetyRules rules;
    private final HighWatermark highWatermark;
    private final SortedMap<Integer, FollowerProgress> followers = new TreeMap<>();
    private final DeletionProgress deletions;
    private final SlowFollowers slow;
    private final BatchSampler sampler;

    /** The followers' log start offsets. The map is replaced, never modified. */
    private SortedMap<Integer, Long> logStarts = new TreeMap<>();

    private long flushedByFollowers;
    private PartitionState confirmed;
    private boolean localConfirmed;
    private LongPredicate mayCommit = CommitGate.OPEN;
    private @Nullable IsrProposal proposal;
    private LogOffset counted;
    private Exclusion exclusion = Exclusion.NONE;

    /** Whether a confirmed member is excluded as slow. */
    private boolean hasSlowMember;

    /** After a refusal its removal waits for the next check, since each refusal costs a write. */
    private boolean removalRefused;

    /**
     * Starts a leadership. The followers' progress is unknown, and the lag time of ISR members starts now (I6).
     *
     * @param state the state that names this broker as leader
     * @param epochStart the log end when the epoch began
     * @param highWatermark the replica's, with its position set; from now on only this role moves it
     */
    LeaderRole(
            PartitionState state,
            LogEnd epochStart,
            HighWatermark highWatermark,
            ReplicaSettings settings,
            long nowNs) {
        this.localBrokerId = state.leader();
        this.epochStart = epochStart;
        this.lagTimeMaxNs = settings.replicaLagTimeMax().toNanos();
        this.rules = settings.rules();
        this.deletions = new DeletionProgress(followers.values(), settings.deletionWaitMax(), rules);
        this.slow = settings.slow();
        this.sampler = new BatchSampler(slow, nowNs);
        this.highWatermark = highWatermark;
        this.confirmed = state;
        this.counted = new LogOffset(highWatermark.offset(), highWatermark.position());
        place(nowNs);
    }

    int leaderEpoch() {
        return confirmed.leaderEpoch();
    }

    /** Where the epoch begins in this log. */
    LogEnd epochStart() {
        return epochStart;
    }

    /** Adds a condition on each offset to which the high watermark is about to rise. */
    void commitOnlyIf(LongPredicate condition) {
        mayCommit = condition;
    }

    BatchSampler sampler() {
        return sampler;
    }

    /** The pending proposal, if any. */
    Optional<IsrProposal> proposal() {
        return Optional.ofNullable(proposal);
    }

    /** Whether enough members are confirmed and not proposed for removal (I13). */
    boolean gateOpen() {
        int members = localConfirmed ? 1 : 0;
        for (FollowerProgress follower : followers.values()) {
            if (countsForGate(follower)) {
                members++;
            }
        }
        int minIsr = rules.keeps(SafetyRule.MIN_ISR_OF_THE_STATE) ? confirmed.effectiveMinIsr() : MIN_ISR_BY_DEFAULT;
        return IsrRules.gateOpen(members, minIsr);
    }

    /** Whether the high watermark waits for that follower. */
    boolean waitsFor(int brokerId) {
        FollowerProgress follower = followers.get(brokerId);
        return follower != null && follower.holdsHighWatermark();
    }

    /** Each follower's acknowledged offset, by broker id. Positions are left out, since they end with the role. */
    SortedMap<Integer, Long> provedOffsets() {
        SortedMap<Integer, Long> offsets = new TreeMap<>();
        followers.forEach((id, follower) -> {
            LogOffset proved = follower.proved();
            if (proved != null) {
                offsets.put(id, proved.offset());
            }
        });
        return offsets;
    }

    /**
     * How far each follower is behind {@code end}. The lag is at most the whole log, which is also assumed for a
     * follower that has not fetched. The bytes are left at 0, because below the high watermark only the log knows
     * positions.
     */
    List<FollowerLag> lags(long startOffset, LogEnd end, long nowNs) {
        List<FollowerLag> lags = new ArrayList<>();
        for (FollowerProgress follower : followers.values()) {
            LogOffset at = follower.proved();
            long offsets = end.offset() - (at == null ? startOffset : Math.max(startOffset, at.offset()));

            long millis = at != null && offsets == 0
                    ? 0
                    : Duration.ofNanos(follower.behindNs(nowNs)).toMillis();
            lags.add(new FollowerLag(follower.brokerId(), offsets, 0, millis));
        }
        return lags;
    }

    /** Adopts a follower's progress from an earlier leader epoch. Used only when PROGRESS_OF_THIS_EPOCH is waived. */
    void inherit(int brokerId, LogOffset proved) {
        FollowerProgress follower = followers.get(brokerId);
        if (follower != null) {
            follower.inherit(proved);
        }
    }

    /** Handles the start of the role, or a new local log end (in sync mode, the flushed end). */
    Advance onLocalEnd(LogEnd countedEnd) {
        return moved(gateOpen(), countedEnd, null);
    }

    /** NONE if the follower's fetch counts: it is a replica, and its broker epoch is not stale. */
    ErrorCode admits(Follower follower) {
        FollowerProgress progress = followers.get(follower.brokerId());
        if (progress == null) {
            // A new replica may learn of its assignment before the leader does, so make it retry.
            return ErrorCode.UNKNOWN_LEADER_EPOCH;
        }
        return follower.brokerEpoch() < progress.brokerEpoch() ? ErrorCode.STALE_BROKER_EPOCH : ErrorCode.NONE;
    }

    /** Of an admitted follower. */
    LateFetches lateFetches(Follower follower) {
        return admitted(follower).lateFetches();
    }

    /** Whether the leader has to wait with copying: see {@link EarlierTails}. */
    boolean awaitsTruncations() {
        return EarlierTails.arePossible(confirmed.mirror())
                && followers.values().stream().anyMatch(each -> each.holdsHighWatermark() && each.mayHaveEarlierTail());
    }

    /** Notes an admitted follower's offset, and returns whether it must first truncate to the epoch's start: see {@link EarlierTails}. */
    boolean checkForDoubtfulTail(Follower follower, long fetchOffset, long logStart) {
        if (!EarlierTails.arePossible(confirmed.mirror())) {
            return false;
        }
        FollowerProgress progress = admitted(follower);
        if (fetchOffset <= Math.max(epochStart.offset(), logStart)) {
            progress.onNoEarlierTail();
        }
        return progress.mayHaveEarlierTail();
    }

    /** Records that an admitted follower has all records below {@code at}, by a fetch in this leader epoch. */
    Advance onFetch(Follower follower, LogOffset at, LeaderNow now) {
        FollowerProgress progress = admitted(follower);
        if (progress.brokerEpoch() != follower.brokerEpoch()) {
            progress.onBrokerEpoch(follower.brokerEpoch());
            gatherLogStarts();
        }
        progress.onFetch(at, now.end().offset(), now.timeNs());
        sampler.onFetch(follower.brokerId(), at.offset(), now.timeNs());
        return movedOrGrown(now);
    }

    /** Records the log start offset from an accepted fetch. */
    void onLogStart(Follower follower, long logStart) {
        FollowerProgress progress = admitted(follower);
        if (progress.logStart() != logStart) {
            progress.logStart(logStart);
            gatherLogStarts();
        }
    }

    /**
     * The followers' last reported log start offsets, by broker id; {@link FollowerProgress#UNTOLD_START} for one that
     * has not fetched. Paused replicas are left out. Immutable.
     */
    SortedMap<Integer, Long> logStarts() {
        return logStarts;
    }

    private void gatherLogStarts() {
        SortedMap<Integer, Long> gathered = new TreeMap<>();
        followers.forEach((id, follower) -> gathered.put(id, follower.logStart()));
        // A paused replica does not fetch, so a deletion of records would wait for it in vain.
        gathered.keySet().removeIf(confirmed::isPaused);
        logStarts = Collections.unmodifiableSortedMap(gathered);
    }

    /** Records the flushed offset from an accepted fetch. */
    void onFlushed(Follower follower, long offset) {
        FollowerProgress progress = admitted(follower);
        if (progress.flushed() != offset) {
            progress.flushed(offset);
            gatherFlushed();
        }
    }

    /**
     * Every other replica, in sync or not, has this log on disk below this offset. What a follower has only fetched does not count: a power
     * loss could leave it with a transaction's records but not the marker. Falls when a replica is added or comes back with a shorter log.
     */
    long flushedByFollowers() {
        return flushedByFollowers;
    }

    DeletionProgress deletions() {
        return deletions;
    }

    private void gatherFlushed() {
        flushedByFollowers = Long.MAX_VALUE;
        for (FollowerProgress follower : followers.values()) {
            flushedByFollowers = Math.min(flushedByFollowers, follower.flushed());
        }
    }

    /** Handles a fetch that left the follower's entry unchanged: the follower is alive and at the same offset. */
    Advance onSessionRound(Follower follower, LeaderNow now) {
        FollowerProgress progress = followers.get(follower.brokerId());
        LogOffset proved = progress == null ? null : progress.proved();
        if (progress == null || proved == null || progress.brokerEpoch() != follower.brokerEpoch()) {
            return Advance.none(highWatermark.offset());
        }
        progress.onFetch(proved, now.end().offset(), now.timeNs());
        return movedOrGrown(now);
    }

    /**
     * Periodic ISR check: proposes to remove lagging members (I22), or else to add followers whose proposal had to
     * wait. Also called when the exclusion has changed.
     */
    Advance checkIsr(LeaderNow now) {
        removalRefused = false;
        if (!exclusion.equals(slow.exclusion())) {
            exclude();
        }
        boolean wasOpen = gateOpen();
        followers.values().forEach(follower -> follower.onCheck(now.timeNs(), deletions.maxWaitNs()));
        boolean shrinks = proposal == null && anyFollower(follower -> follower.lags(now.timeNs()));
        if (!shrinks) {
            return movedOrGrown(now);
        }
        IsrProposal made = propose(follower -> follower.confirmed() && !follower.lags(now.timeNs()), now.brokerEpoch());
        return moved(wasOpen, now.counted(), made);
    }

    /**
     * Handles a follower whose broker epoch is no longer registered. If it was about to join, it is treated as refused:
     * no proposal names it, so no state would stop the high watermark from waiting for it. The high watermark still
     * waits for confirmed and proposed members (I8).
     */
    Advance onGone(Follower gone, LeaderNow now) {
        FollowerProgress progress = followers.get(gone.brokerId());
        if (progress == null || progress.confirmed() || progress.brokerEpoch() != gone.brokerEpoch()) {
            return Advance.none(highWatermark.offset());
        }
        progress.onRefused(now.timeNs());
        return moved(gateOpen(), now.counted(), null);
    }

    /**
     * Applies a state of this leader epoch with a greater partition epoch, from a push or from a proposal's response.
     */
    Advance adopt(PartitionState newer, LeaderNow now) {
        Invariant.check(
                newer.leaderEpoch() == confirmed.leaderEpoch() && releases(newer),
                () -> "a leader in " + confirmed + " cannot adopt " + newer);
        boolean wasOpen = gateOpen();
        if (proposal != null && newer.isr().equals(confirmed.isr())) {
            removalRefused |= anyFollower(follower -> follower.confirmed() && !follower.proposed());
            followers.values().stream()
                    .filter(follower -> follower.proposed() && !follower.confirmed())
                    .forEach(follower -> follower.onRefused(now.timeNs()));
        }
        proposal = null;
        confirmed = newer;
        place(now.timeNs());
        Advance advance = moved(wasOpen, now.counted(), null);
        Advance grown = movedOrGrown(now);
        return new Advance(advance.committed() || grown.committed(), grown.highWatermark(), grown.proposal());
    }

    /** Whether the state settles a proposal, rather than being the one that the proposal was based on (I8). */
    private boolean releases(PartitionState newer) {
        return newer.partitionEpoch() > confirmed.partitionEpoch()
                || (newer.partitionEpoch() == confirmed.partitionEpoch()
                        && !rules.keeps(SafetyRule.REFUSAL_RAISES_EPOCH));
    }

    /** Whether the min-ISR gate counts the follower; see the table in the class comment. */
    private boolean countsForGate(FollowerProgress follower) {
        return rules.keeps(SafetyRule.GATE_COUNTS_CONFIRMED)
                ? follower.confirmed() && (proposal == null || follower.proposed())
                : follower.confirmed() || follower.proposed();
    }

    /** Whether the high watermark waits for the follower: as in that table, and also if it is about to join. */
    private boolean holdsHighWatermark(FollowerProgress follower) {
        boolean leaves = proposal != null && follower.confirmed() && !follower.proposed();
        if (leaves && !rules.keeps(SafetyRule.SHRINK_WHEN_CONFIRMED)) {
            return false;
        }
        return rules.keeps(SafetyRule.GROWTH_WHEN_PROPOSED) ? follower.holdsHighWatermark() : follower.confirmed();
    }

    private FollowerProgress admitted(Follower follower) {
        FollowerProgress progress = followers.get(follower.brokerId());
        if (progress == null) {
            throw new Invariant.InvariantBrokenException("a fetch of " + follower + " was not checked");
        }
        return progress;
    }

    /** Updates each follower's assignment and ISR membership from the confirmed state. */
    private void place(long nowNs) {
        NavigableSet<Integer> named = new TreeSet<>(confirmed.replicas());
        confirmed.isr().stream().map(Member::brokerId).forEach(named::add);
        named.remove(localBrokerId);

        localConfirmed = confirmed.inIsr(localBrokerId);
        followers.keySet().retainAll(named);
        for (int brokerId : named) {
            followers
                    .computeIfAbsent(brokerId, id -> new FollowerProgress(id, lagTimeMaxNs))
                    .place(
                            confirmed.isReplica(brokerId) && !confirmed.isPaused(brokerId),
                            confirmed.inIsr(brokerId),
                            nowNs);
        }
        gatherLogStarts();
        gatherFlushed();
        exclude();
    }

    /** Applies the latest exclusion to the confirmed state. */
    private void exclude() {
        exclusion = slow.exclusion();
        boolean applies = exclusion.appliesTo(confirmed) || !rules.keeps(SafetyRule.SLOW_KEEPS_TWO_COPIES);
        followers.forEach((id, follower) -> follower.excluded(applies && id == exclusion.brokerId()));
        hasSlowMember = anyFollower(follower -> follower.confirmed() && follower.excluded());
        // A replica that catches up is always late.
        sampler.compare(followers.values().stream()
                .filter(follower -> follower.confirmed() || follower.excluded())
                .toList());
    }

    /** The members that stay must have shown that they follow this leader. */
    private boolean mayRemoveSlowMember(long nowNs) {
        return hasSlowMember
                && !removalRefused
                && !anyFollower(follower -> follower.confirmed()
                        && !follower.excluded()
                        && (follower.proved() == null || follower.lags(nowNs)));
    }

    /**
     * Proposes the followers that may join, or else the removal of a slow member, unless a proposal is pending. Then
     * advances the high watermark, which waits for them.
     */
    private Advance movedOrGrown(LeaderNow now) {
        boolean wasOpen = gateOpen();
        IsrProposal made = null;
        if (proposal == null && anyFollower(follower -> mayJoin(follower, now))) {
            made = propose(follower -> follower.confirmed() || mayJoin(follower, now), now.brokerEpoch());
        } else if (proposal == null && mayRemoveSlowMember(now.timeNs())) {
            made = propose(follower -> follower.confirmed() && !follower.excluded(), now.brokerEpoch());
        }
        return moved(wasOpen, now.counted(), made);
    }

    private boolean mayJoin(FollowerProgress follower, LeaderNow now) {
        long from = rules.keeps(SafetyRule.JOIN_FROM_EPOCH_START) ? epochStart.offset() : 0;
        return follower.mayJoin(highWatermark.offset(), from, now.timeNs());
    }

    private boolean anyFollower(Predicate<FollowerProgress> wanted) {
        for (FollowerProgress follower : followers.values()) {
            if (wanted.test(follower)) {
                return true;
            }
        }
        return false;
    }

    private IsrProposal propose(Predicate<FollowerProgress> wanted, long localBrokerEpoch) {
        List<ProposedMember> members = new ArrayList<>();
        members.add(new ProposedMember(localBrokerId, localBrokerEpoch));
        for (FollowerProgress follower : followers.values()) {
            follower.proposed(wanted.test(follower));
            if (follower.proposed()) {
                members.add(new ProposedMember(follower.brokerId(), follower.brokerEpoch()));
            }
        }
        IsrProposal made = new IsrProposal(
                confirmed.topicId(),
                confirmed.partition(),
                confirmed.leaderEpoch(),
                confirmed.partitionEpoch(),
                members);
        proposal = made;
        return made;
    }

    private Advance moved(boolean wasOpen, LogEnd countedEnd, @Nullable IsrProposal made) {
        counted = new LogOffset(countedEnd.offset(), countedEnd.position());
        boolean isOpen = gateOpen();
        boolean raised = isOpen && raiseHighWatermark();
        return new Advance(raised || wasOpen != isOpen, highWatermark.offset(), made);
    }

    private boolean raiseHighWatermark() {
        LogOffset lowest = counted;
        for (FollowerProgress follower : followers.values()) {
            if (holdsHighWatermark(follower)) {
                LogOffset proved = follower.proved();
                if (proved == null) {
                    return false;
                }
                lowest = proved.offset() < lowest.offset() ? proved : lowest;
            }
        }
        return lowest.offset() > highWatermark.offset()
                && mayCommit.test(lowest.offset())
                && highWatermark.raiseTo(lowest);
    }
}
