package io.tidemark.server.share;

import io.tidemark.groups.PartitionId;
import io.tidemark.groups.share.ShareState;
import io.tidemark.model.TopicPartition;
import io.tidemark.runtime.Cancellable;
import io.tidemark.server.api.Caller;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Consumer;

/** The logs that this broker leads, as queues use them. Thread-safe; never blocks. */
interface LedLogs {
    /** Empty if the cluster has no such partition, as far as this broker knows. */
    Optional<TopicPartition> nameOf(PartitionId partition);

    /** Empty unless this broker leads the partition. */
    Optional<Leadership> open(PartitionId partition);

    /** A log, for as long as this broker leads it without a break and does not truncate it. */
    interface Leadership {
        TopicPartition name();

        int leaderEpoch();

        /** False once the leadership has ended. Calls must not overlap. */
        boolean lasts();

        /** Retention or a deletion has removed all records below it. */
        long startOffset();

        /** The epoch of the committed record at the offset, or of the last one if the log ends there; otherwise -1. */
        int committedEpochAt(long offset);

        /** Whether the log has a record at the offset that is not committed yet. */
        boolean awaitsCommitAt(long offset);

        /** The first offset that may not be read. */
        long endOffset(boolean readsCommitted);

        /** Runs the listener, with no lock held, whenever a read may give another result. */
        Cancellable watch(Runnable listener);

        /** The state without what this log has lost of the log that it was saved from; empty if that is not known yet. */
        Optional<ShareState> reconcile(ShareState state);

        /**
         * @param start a value of {@code share.auto.offset.reset}
         * @param callback runs on any thread; empty if the offset is not known yet
         */
        void findStart(String start, boolean readsCommitted, Consumer<OptionalLong> callback);

        /** Reads at least one batch, without waiting for new ones. The callback runs exactly once, on any thread. */
        void read(Caller caller, long offset, int maxBytes, boolean readsCommitted, Consumer<ReadBatches> callback);
    }
}
