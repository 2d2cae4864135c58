package io.tidemark.replication.fetch.internal;

import io.tidemark.core.log.LeaderEpochs;
import io.tidemark.core.log.Log;
import io.tidemark.model.Isolation;
import io.tidemark.replication.TopicIdCheck;
import io.tidemark.replication.fetch.ConsumerFetch;
import io.tidemark.replication.partition.Partition;
import io.tidemark.replication.partition.PartitionView;
import org.jspecify.annotations.Nullable;

/**
 * Predicts from memory what a read of one entry would find. That decides only when the read happens: the read makes all checks itself.
 * Thread-safe; never blocks.
 */
final class Backlog {
    /** The read is not to wait: it would give an error, a divergence or a preferred replica, or catch up on older batches. */
    static final long URGENT = Long.MAX_VALUE;

    private final ConsumerFetch.Entry entry;

    /** Known once the consumer has been seen at or near the end. */
    private volatile @Nullable Position position;

    /** Of the fetch offset. Positions are comparable within one leader epoch. */
    private record Position(int leaderEpoch, long bytes) {}

    Backlog(ConsumerFetch.Entry entry) {
        this.entry = entry;
    }

    ConsumerFetch.Entry entry() {
        return entry;
    }

    /**
     * The readable bytes from the fetch offset on, or {@link #URGENT}. A consumer whose position is not in memory is served at once:
     * a lookup could wait for a disk, and an estimate that is too low would make it wait for every fetch of its backlog.
     */
    long bytes(Partition replica, Isolation isolation) {
        PartitionView view = replica.view();
        if (!isServed(replica, view)) {
            return URGENT;
        }
        if (replica.tier().hidesEndOf(entry.lastFetchedEpoch())) {
            return 0;
        }
        if (!hasValidPosition(replica)) {
            return replica.consumerReads().awaitsConfirmation(entry) ? 0 : URGENT;
        }
        if (replica.tier().holds(entry.fetchOffset())) {
            return replica.tier().prepare(entry.fetchOffset()) ? URGENT : 0;
        }
        return readable(replica.log(), view, isolation);
    }

    private boolean isServed(Partition replica, PartitionView view) {
        return replica.consumerReads().serves(view, entry)
                && (entry.currentLeaderEpoch() == -1 || entry.currentLeaderEpoch() == view.leaderEpoch())
                && !TopicIdCheck.fails(entry.topicId(), replica);
    }

    private boolean hasValidPosition(Partition replica) {
        return entry.fetchOffset() >= replica.tier().logStartOffset()
                && (replica.consumerReads().awaitsCopy(entry)
                        || (entry.fetchOffset() <= replica.log().end().offset()
                                && !diverges(replica.tier().epochs())));
    }

    private boolean diverges(LeaderEpochs epochs) {
        return entry.lastFetchedEpoch() >= 0
                && epochs.endOf(entry.lastFetchedEpoch())
                        .filter(end -> end.epoch() < entry.lastFetchedEpoch() || end.endOffset() < entry.fetchOffset())
                        .isPresent();
    }

    private long readable(Log log, PartitionView view, Isolation isolation) {
        long endOffset = view.endOffset(isolation);
        if (entry.fetchOffset() == endOffset) {
            position = new Position(view.leaderEpoch(), view.endPosition(isolation));
        }
        if (entry.fetchOffset() >= endOffset) {
            return 0;
        }
        Position known = position;
        if (known == null || known.leaderEpoch() != view.leaderEpoch()) {
            known = new Position(view.leaderEpoch(), log.recentPositionOf(entry.fetchOffset()));
            if (known.bytes() < 0) {
                return URGENT;
            }
            position = known;
        }
        return Math.max(1, view.endPosition(isolation) - known.bytes());
    }
}
