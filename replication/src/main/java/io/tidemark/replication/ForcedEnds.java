package io.tidemark.replication;

import io.tidemark.core.log.Log;
import io.tidemark.core.log.LogFlushers;
import io.tidemark.replication.follower.FollowerFlush;
import io.tidemark.replication.partition.Advance;
import io.tidemark.replication.partition.Partition;
import java.util.List;
import java.util.Optional;

/**
 * Connects flushes to replication: a flush advances a leader's high watermark, and a follower waits for
 * its flush before the next fetch. Stateless; called on flusher threads and fetcher loops, with no lock held.
 */
final class ForcedEnds implements FollowerFlush {
    private final LogFlushers flushers;
    private final PartitionTable partitions;
    private final Signals signals;
    private final boolean forcesAll;

    /** @param forcesAll whether every batch waits for a flush, and not only those of transactions */
    ForcedEnds(LogFlushers flushers, PartitionTable partitions, Signals signals, boolean forcesAll) {
        this.forcesAll = forcesAll;
        this.flushers = flushers;
        this.partitions = partitions;
        this.signals = signals;
    }

    /** Subscribes to all later flushes. */
    ForcedEnds listen() {
        flushers.onForced(this::onForced);
        return this;
    }

    @Override
    public void flush(List<Partition> appended, Runnable done) {
        flushers.force(forcesAll ? appended.stream().map(Partition::log).toList() : List.of(), done);
    }

    @Override
    public void flushTransactions(Partition partition, Runnable done) {
        flushers.force(List.of(partition.log()), done);
    }

    private void onForced(Log log) {
        Optional<Partition> replica =
                partitions.find(log.partition()).filter(found -> found.topicId().equals(log.topicId()));
        if (replica.isPresent()) {
            Advance advance = replica.get().onLocalForced();
            if (advance.moved()) {
                signals.advanced(log.partition(), advance);
            }
        }
    }
}
