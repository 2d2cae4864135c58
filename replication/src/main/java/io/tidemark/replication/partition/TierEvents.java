package io.tidemark.replication.partition;

import io.tidemark.core.log.Log;
import io.tidemark.core.log.LogEnd;
import io.tidemark.core.log.internal.RestartPoint;
import io.tidemark.model.TierState;
import io.tidemark.replication.internal.tier.Continuity;
import io.tidemark.replication.internal.tier.TierRange;
import io.tidemark.replication.internal.tier.TierTerm;
import io.tidemark.replication.internal.tier.TierTrust;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * What tiered storage tells one replica. Thread-safe: each event runs under the partition's lock, and has no effect once its term has
 * ended. The caller signals the waiting requests afterwards. Not part of the API.
 */
public final class TierEvents {
    private final Log log;
    private final LocalReplicaState replica;
    private final ReplicaLock lock;

    /**
     * What an opening did.
     *
     * @param contradiction why the log does not continue the tier, which then stays unopened; empty if it does
     */
    public record Opened(String contradiction, Advance advance) {}

    TierEvents(Log log, LocalReplicaState replica, ReplicaLock lock) {
        this.log = log;
        this.replica = replica;
        this.lock = lock;
    }

    /** The leader has confirmed its first manifest. One that has waited for this restarts its log if it must, and begins to serve. */
    public Optional<Opened> onOpened(TierTerm term, TierRange range, RestartPoint end, long nowNs, long wallMs) {
        return callIn(term, () -> {
            if (!fit(term, end)) {
                String reason = "the tier ends at offset " + end.offset() + " in leader epoch " + end.lastEpoch()
                        + ", which the log with offsets " + log.startOffset() + ".."
                        + log.end().offset() + " and epochs " + log.epochs().entries() + " does not continue";
                return new Opened(reason, replica.unmoved());
            }
            confirm(range);
            // No producer is served before these markers: its next transaction would continue the open one.
            return new Opened(
                    "", replica.serve(nowNs, () -> log.tiering().endTransactions(end, wallMs, term.leaderEpoch())));
        });
    }

    /** Also to be repeated while the local log starts below the range: it cannot pass the high watermark. */
    public void onConfirmed(TierTerm term, TierRange range) {
        var _ = callIn(term, () -> {
            confirm(range);
            return range;
        });
    }

    /** The leader deletes what its state says is deleted. To be repeated like {@link #onConfirmed}. */
    public void onRecorded(TierTerm term, TierState state) {
        var _ = callIn(term, () -> {
            replica.tier().onRecorded(state);
            if (replica.leader() != null && log.startOffset() < state.startOffset()) {
                log.advanceStartOffset(state.startOffset());
            }
            return state;
        });
    }

    /** The records below the offset, which the local log lacks, were deleted before this term. */
    public void onDeletedBelow(TierTerm term, long offset) {
        var _ = callIn(term, () -> {
            replica.tier().onDeletedBelow(offset);
            return offset;
        });
    }

    /** The leader relies on its tier so far from now on. Followers learn it from their next responses. */
    public void onTrust(TierTerm term, TierTrust trust) {
        var _ = callIn(term, () -> {
            replica.tier().onTrust(trust);
            return trust;
        });
    }

    /** The leader has found its generation purged, and goes on without a tier. */
    public Optional<Advance> onPurged(TierTerm term, long nowNs) {
        return callIn(term, () -> {
            replica.tier().onPurged();
            return replica.serve(nowNs, () -> {});
        });
    }

    private boolean fit(TierTerm term, RestartPoint end) {
        LeaderRole leader = replica.leader();
        LogEnd elected = leader == null ? log.end() : withoutStaleEpoch(leader.epochStart(), end);
        Continuity continuity = continuity(elected, end);
        if (leader != null || continuity == Continuity.CONTINUES) {
            return continuity != Continuity.DIFFERS;
        }
        if (end.lastEpoch() > term.leaderEpoch()) {
            return false;
        }
        replica.truncations().restartAt(end);
        return true;
    }

    /** A leader that serves was in sync. If its deleted last batch seems older than the tier's, it has lost the later ones. */
    private LogEnd withoutStaleEpoch(LogEnd elected, RestartPoint end) {
        boolean isStale =
                elected.lastEpoch() < end.lastEpoch() && replica.tier().mayHaveStaleEpoch(elected.offset());
        return isStale ? new LogEnd(elected.offset(), elected.position(), -1) : elected;
    }

    /** Eviction does not take the partition's lock, and an epoch that it has just removed would look like another history. */
    private Continuity continuity(LogEnd elected, RestartPoint end) {
        while (true) {
            long localStart = log.startOffset();
            Continuity continuity = Continuity.of(localStart, elected, log.epochs(), end);
            if (log.startOffset() == localStart) {
                return continuity;
            }
        }
    }

    private void confirm(TierRange range) {
        replica.tier().onConfirmed(range);
        // Advancing takes the log's lock, which an append holds while it waits for the disk.
        if (log.startOffset() < range.startOffset()) {
            log.advanceStartOffset(range.startOffset());
        }
    }

    private <T> Optional<T> callIn(TierTerm term, Supplier<T> step) {
        return lock.call(() -> replica.tier().term().filter(term::equals).map(current -> step.get()));
    }
}
