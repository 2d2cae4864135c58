package io.tidemark.replication.partition;

import io.tidemark.core.log.LeaderEpochs;
import io.tidemark.core.log.Log;
import io.tidemark.core.log.LogEnd;
import io.tidemark.core.log.internal.DeletedBound;
import io.tidemark.core.log.internal.LogTiering;
import io.tidemark.core.log.internal.RestartPoint;
import io.tidemark.model.PartitionState;
import io.tidemark.model.SafetyRule;
import io.tidemark.model.SafetyRules;
import io.tidemark.model.TierState;
import io.tidemark.replication.fetch.FetchEntry;
import io.tidemark.replication.internal.tier.CatchUp;
import io.tidemark.replication.internal.tier.RemoteTier;
import io.tidemark.replication.internal.tier.TierRange;
import io.tidemark.replication.internal.tier.TierReader;
import io.tidemark.replication.internal.tier.TierTerm;
import io.tidemark.replication.internal.tier.TierTrust;
import io.tidemark.replication.internal.tier.TieredEpochs;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * What one replica knows of its partition's tiered storage, and so where the whole log starts. Any thread may read it; it changes under the
 * partition's lock. For the modules of a broker: not part of the API.
 */
public final class ReplicaTier {
    private final Log log;
    private final SafetyRules rules;
    private long terms;
    private volatile Known known = Known.UNTIERED;
    private volatile @Nullable TierTerm term;
    private volatile @Nullable Attached attached;
    private volatile boolean isWanted;
    private volatile boolean hasHeldUpFollower;
    private volatile long requestedStart;
    private volatile long electedEnd;

    /** The log's end when the role began; null once the log is truncated. */
    private volatile @Nullable LogEnd inheritedEnd;

    private volatile TierTrust trust = TierTrust.FULL;

    /** As in the partition's state, of the known generation. */
    private volatile long recordedStart;

    private volatile boolean hasHadParts;
    private volatile int lossEpoch = TierState.NONE.lossEpoch();

    /**
     * @param generation 0 if the partition is not tiered, or a leader has found its tier purged
     * @param logStart the log start is at least this. A leader raises it for a trim before a manifest has it
     * @param tierEnd replicas may evict below it
     * @param range null unless this replica leads and has opened the tier
     */
    private record Known(
            int generation,
            long logStart,
            long tierEnd,
            @Nullable TierRange range) {
        static final Known UNTIERED = new Known(0, 0, 0, null);

        Known startingAt(long offset) {
            return new Known(generation, offset, tierEnd, range);
        }
    }

    private record Attached(TierTerm term, RemoteTier remote, long catchUpBytes) {}

    ReplicaTier(Log log, SafetyRules rules) {
        this.log = log;
        this.rules = rules;
    }

    public boolean isTiered() {
        return known.generation() > 0;
    }

    /** The start of the whole log. Until a leader has opened the tier, and at a follower, it may be too low. */
    public long logStartOffset() {
        return logStartFor(log.startOffset());
    }

    /** Where the next manifest is to start the log, retention aside. */
    public long nextStartOffset() {
        return Math.max(logStartOffset(), requestedStart);
    }

    /** Whether a manifest has named a part, as far as this replica knows. Records below the local start may then have been evicted. */
    public boolean hasHadParts() {
        return hasHadParts && rules.keeps(SafetyRule.ABSENT_IS_NOT_DELETED);
    }

    /** The confirmed tier end as far as this replica knows it, and its leader relies on it; else at most the log start. */
    public long endOffset() {
        return known.tierEnd();
    }

    /** Roughly what a new replica copies: the local bytes from the tier end on. */
    public long tailBytes() {
        long tierEnd = endOffset();
        return tierEnd > log.startOffset() ? log.bytesBehindEnd(tierEnd) : log.sizeBytes();
    }

    /** Present at a leader whose tier is open. */
    public Optional<TierRange> range() {
        return Optional.ofNullable(known.range());
    }

    /** Empty unless the replica is tiered and has a role, or waits for one. */
    public Optional<TierTerm> term() {
        return Optional.ofNullable(term);
    }

    /** Whether the replica is tiered and leads in that epoch, or will once it has opened the tier. */
    public boolean isLeaderIn(int leaderEpoch) {
        TierTerm now = term;
        return now != null && now.isLeader() && now.leaderEpoch() == leaderEpoch;
    }

    /** Whether a request has found the tier not yet open in this term. */
    public boolean isWanted() {
        return isWanted;
    }

    /** The leader epochs of the whole log, as far as they are known. */
    public LeaderEpochs epochs() {
        TierRange range = known.range();
        return range == null ? log.epochs() : new TieredEpochs(range.epochs(), log);
    }

    /** Whether an election may have lost records of that epoch. Only a leader that has opened the tier is sure to know which. */
    public boolean mayHaveLost(int epoch) {
        return epoch >= 0 && epoch < lossEpoch && isTiered();
    }

    /** Whether {@link #epochs} may not show such a loss yet. That hurries the opening. */
    public boolean mayHideLossOf(int epoch) {
        return mayHaveLost(epoch) && isUnopened();
    }

    /** The same for a consumer, which asks only where its last epoch ends: the local log shows that unless it is evicted. */
    public boolean hidesEndOf(int epoch) {
        if (!mayHideLossOf(epoch)) {
            return false;
        }
        long localStart = log.startOffset();
        return epoch < log.epochs().epochAt(localStart) && holds(localStart - 1);
    }

    /** Whether only the tier can have the offset. */
    public boolean holds(long offset) {
        long localStart = log.startOffset();
        return offset < localStart && offset >= logStartFor(localStart);
    }

    /** As {@link TierReader#prepare}. */
    public boolean prepare(long offset) {
        TierReader reader = reader();
        return reader != null && reader.prepare(offset);
    }

    /** Changes whenever a read that has waited for the tier may go on. */
    public long wakeUps() {
        TierReader reader = reader();
        return reader == null ? -1 : reader.wakeUps();
    }

    /** As {@link RemoteTier#takeRestartPoint}. */
    public Optional<RestartPoint> takeRestartPoint(long tierEnd) {
        return takeRestartPoint(tierEnd, null);
    }

    /** The same, with the point that the leader has sent. */
    public Optional<RestartPoint> takeRestartPoint(long tierEnd, @Nullable RestartPoint sent) {
        Attached now = attached();
        return now == null ? Optional.empty() : now.remote().takeRestartPoint(tierEnd, sent);
    }

    /**
     * What a leader gives a follower that it sends to the tier end, so that it needs no store. Empty if the follower can copy instead. A
     * restart drops records as an eviction does, so it is also empty while this leader allows no eviction.
     */
    public Optional<RestartPoint> restartPointFor(FetchEntry entry, long tierEnd) {
        Attached now = attached();
        long localStart = log.startOffset();
        long offset = entry.fetchOffset();
        CatchUp.Position position =
                new CatchUp.Position(offset, entry.lastFetchedEpoch(), false, offset == localStart, false);
        if (now == null
                || trust != TierTrust.FULL
                || CatchUp.decide(position, logStartFor(localStart), localStart, known.range(), false)
                        != CatchUp.FROM_TIER
                || !rules.keeps(SafetyRule.LEADER_SENDS_RESTART_POINT)) {
            return Optional.empty();
        }
        return now.remote().confirmedEnd().filter(point -> point.offset() == tierEnd);
    }

    /** Whether this leader has told a follower to wait for the opening of the tier, which has not happened since. */
    public boolean holdsUpFollower() {
        return hasHeldUpFollower && isTiered() && known.range() == null;
    }

    long logStartFor(long localStart) {
        Known now = known;
        if (now.generation() == 0 || !rules.keeps(SafetyRule.LOG_START_OF_TIER)) {
            return localStart;
        }
        return isAllLocal(now.range()) ? Math.max(now.logStart(), localStart) : now.logStart();
    }

    /** Whether nothing was ever evicted, so that whatever the local log lacks was deleted. */
    private boolean isAllLocal(@Nullable TierRange range) {
        return range != null && !range.hasRecords() && !hasHadParts();
    }

    /** Where a follower is to restart from the tier. */
    long restartOffset() {
        Known now = known;
        return now.range() == null ? now.tierEnd() : now.range().endOffset();
    }

    boolean isStoreUp() {
        Attached now = attached();
        return now == null || now.remote().isStoreUp();
    }

    @Nullable
    TierReader reader() {
        Attached now = attached();
        return now == null ? null : now.remote().reader();
    }

    /** Whether a leader must refuse what needs the log start. That hurries the opening. */
    boolean isUnopened() {
        Known now = known;
        boolean isUnopened = now.generation() > 0 && now.range() == null;
        if (isUnopened) {
            isWanted = true;
        }
        return isUnopened;
    }

    /**
     * Whether a leader knows the log start, and where each record is. Before the opening it does if all of the log is local and of this
     * term: no earlier leader can have confirmed a start above what this one was elected with (R5).
     */
    boolean knowsWholeLog() {
        // A trim raises the log start before the local one.
        long least = Math.max(log.startOffset(), electedEnd);
        return !isUnopened() || (known.logStart() >= least && rules.keeps(SafetyRule.EARLIEST_NEEDS_NO_STORE));
    }

    /**
     * Whether the record before that end is deleted. A power loss can take such batches and leave the log start, and the log's last epoch
     * is then an earlier batch's. Until a manifest or ZooKeeper has the trim, only the stored bound tells of it.
     */
    boolean mayHaveStaleEpoch(long endOffset) {
        return endOffset <= Math.max(logStartOffset(), deleted().offset());
    }

    /** Whether the follower's last batch, which this log has evicted, is known to have been in it, with its epoch. */
    boolean confirms(FetchEntry entry) {
        TierRange range = known.range();
        long last = entry.fetchOffset() - 1;
        if (range != null && last >= logStartOffset() && last < range.endOffset()) {
            return epochs().epochAt(last) == entry.lastFetchedEpoch();
        }
        if (mayHaveStaleEpoch(entry.fetchOffset())) {
            return false;
        }
        // A log remembers its last epoch, so the followers of a partition that was idle need no store.
        boolean isLevel = endsAt(entry, log.end()) || endsAt(entry, inheritedEnd);
        return isTiered() && isLevel && rules.keeps(SafetyRule.LEVEL_FOLLOWER_NEEDS_NO_STORE);
    }

    private static boolean endsAt(FetchEntry follower, @Nullable LogEnd end) {
        return end != null && end.offset() == follower.fetchOffset() && end.lastEpoch() == follower.lastFetchedEpoch();
    }

    CatchUp catchUp(FetchEntry entry, boolean isMember, boolean isUnverified) {
        TierRange range = known.range();
        Attached now = attached();
        long offset = entry.fetchOffset();
        boolean isFarBehind = range != null
                && now != null
                && offset < range.endOffset()
                && log.bytesBehindEnd(offset) - log.bytesBehindEnd(range.endOffset()) > now.catchUpBytes();
        long localStart = log.startOffset();
        long logStart = logStartFor(localStart);
        CatchUp.Position position =
                new CatchUp.Position(offset, entry.lastFetchedEpoch(), isMember, isUnverified, isFarBehind);
        if ((trust == TierTrust.LOST || (trust == TierTrust.DOUBTED && range != null))
                && rules.keeps(SafetyRule.FOLLOWER_KEEPS_LAST_COPY)) {
            // In doubt too: a manifest that was put again names the lost parts until the inventory has found them.
            CatchUp afterLoss = CatchUp.afterLoss(position, entry.followerLogStart(), logStart, localStart);
            if (afterLoss == CatchUp.WAIT) {
                return afterLoss;
            }
        }
        if (trust == TierTrust.LOST) {
            return CatchUp.FROM_LEADER;
        }
        CatchUp way = CatchUp.decide(position, logStart, localStart, range, false);
        if (way == CatchUp.FROM_LEADER
                && trust == TierTrust.FULL
                && CatchUp.decide(position, logStart, localStart, range, true) == CatchUp.FROM_TIER
                && now != null
                && now.remote().allowsShortcut(offset)) {
            way = CatchUp.FROM_TIER;
        }
        if (way == CatchUp.WAIT) {
            isWanted = true;
            hasHeldUpFollower = true;
        }
        return way;
    }

    /** Whether a leader with this state may lack tiered records, and so must open the tier before it serves (R4, R8). */
    boolean mustWait(PartitionState state) {
        boolean mayLack = log.end().lastEpoch() < state.tier().lossEpoch()
                && rules.keeps(SafetyRule.LOSS_WAITS_FOR_TIER)
                && (rules.keeps(SafetyRule.EMPTY_LOG_WAITS_FOR_TIER)
                        || log.end().offset() > log.startOffset());
        return state.tier().isTiered() && (mayLack || !rules.keeps(SafetyRule.ONLY_LOSS_WAITS));
    }

    /** A role begins. What is known of the same generation stays true. */
    void begin(PartitionState state, boolean isLeader) {
        end();
        electedEnd = log.end().offset();
        inheritedEnd = log.end();
        int generation = state.tier().generation();
        if (generation != known.generation()) {
            recordedStart = 0;
            hasHadParts = false;
            know(new Known(generation, 0, 0, null));
        }
        long inherited = rules.keeps(SafetyRule.NEW_TIER_OWES_NO_EVICTED)
                        || generation == deleted().generation()
                ? log.startOffset()
                : 0;
        log.deletions().deletedBound(deleted().entering(generation, inherited));
        onRecorded(state.tier());
        term = generation == 0 ? null : new TierTerm(++terms, generation, state.leaderEpoch(), isLeader);
    }

    void end() {
        if (term != null) {
            term = null;
            attached = null;
            isWanted = false;
            hasHeldUpFollower = false;
            requestedStart = 0;
            trust = TierTrust.FULL;
            know(new Known(known.generation(), known.logStart(), known.tierEnd(), null));
        }
    }

    /**
     * Needs no lock, which a follower holds while it waits for the disk: what is attached counts only during its term. One caller at a time.
     *
     * @param catchUpBytes a follower that lacks more tiered bytes is sent to the tier end
     */
    public void attach(TierTerm of, RemoteTier remote, long catchUpBytes) {
        attached = new Attached(of, remote, catchUpBytes);
    }

    private @Nullable Attached attached() {
        Attached last = attached;
        return last != null && last.term().equals(term) ? last : null;
    }

    void onConfirmed(TierRange range) {
        long logStart = Math.max(logStartOffset(), range.startOffset());
        know(new Known(known.generation(), logStart, trustedEnd(range), range));
        hasHadParts |= range.hasRecords();
    }

    /** Takes over what ZooKeeper has about this generation. */
    void onRecorded(TierState state) {
        hasHadParts |= state.hasHadParts();
        lossEpoch = state.lossEpoch();
        recordedStart = Math.max(recordedStart, state.startOffset());
        onDeletedBelow(recordedStart);
    }

    void onTrust(TierTrust next) {
        trust = next;
        Known now = known;
        long unopenedEnd = next == TierTrust.FULL ? now.tierEnd() : 0;
        know(new Known(
                now.generation(),
                now.logStart(),
                now.range() == null ? unopenedEnd : trustedEnd(now.range()),
                now.range()));
    }

    private long trustedEnd(TierRange range) {
        return trust == TierTrust.FULL ? range.endOffset() : range.startOffset();
    }

    void onPurged() {
        known = Known.UNTIERED;
        log.tiering().evictBelow(LogTiering.NO_TIER);
    }

    /** The records below the offset are deleted rather than evicted. */
    void onDeletedBelow(long offset) {
        beforeDeleting(offset);
        if (isTiered() && offset > known.logStart()) {
            known = known.startingAt(offset);
        }
    }

    /**
     * The log is about to start at the offset. Above the tier end only this replica may be left to say that nothing was lost. At the tier
     * end {@link #mayHaveStaleEpoch} needs the bound too.
     */
    void beforeDeleting(long offset) {
        if (isTiered()
                && offset >= known.tierEnd()
                && offset >= log.startOffset()
                && rules.keeps(SafetyRule.REPLICA_STORES_DELETION)) {
            log.deletions().deletedBound(deleted().atLeast(offset));
        }
    }

    /** Other records may take the offsets from the log's start on. */
    void afterTruncation() {
        log.deletions().deletedBound(deleted().atMost(log.startOffset()));
    }

    private DeletedBound deleted() {
        return log.deletions().deletedBound();
    }

    /** The records below the offset are to be deleted once a manifest of this term, or ZooKeeper, has it. */
    void requestStart(long offset) {
        requestedStart = Math.max(requestedStart, offset);
    }

    /** It falls when the leader has doubts about the objects. */
    void onLeadersTierEnd(long tierEnd) {
        if (isTiered() && tierEnd != known.tierEnd()) {
            know(new Known(known.generation(), known.logStart(), tierEnd, null));
        }
    }

    /** A trim that no manifest has may have been one of the records that the log has lost now. */
    void onTruncated() {
        inheritedEnd = null;
        if (isTiered()) {
            known = known.startingAt(recordedStart);
        }
    }

    private void know(Known next) {
        known = next;
        if (next.tierEnd() > deleted().offset()) {
            // The tier has what this log lacks, so a later gap there is a loss. A bound at the tier end stays for
            // mayHaveStaleEpoch.
            log.deletions().deletedBound(deleted().atMost(next.logStart()));
        }
        log.tiering().evictBelow(isAllLocal(next.range()) ? LogTiering.EMPTY_TIER : next.tierEnd());
    }
}
