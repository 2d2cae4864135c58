package io.tidemark.replication.partition;

import io.tidemark.core.log.LeaderEpochs.EpochEnd;
import io.tidemark.model.AbortedTxn;
import io.tidemark.model.ErrorCode;
import java.nio.ByteBuffer;
import java.util.List;

/** What a replica answers to a consumer about one partition: below the high watermark only (I15). */
public sealed interface ConsumerRead {
    /**
     * @param fetchPosition the consumer waits for the bytes between this and its end, the high watermark or the last stable offset
     * @param leaderEpoch in which the waiter must stay
     * @param onlyEmpty the batches hold no record for the consumer and only move it to that end: they do not end its wait
     * @param aborted as in {@link io.tidemark.replication.fetch.ConsumerFetch.Result}
     * @param readBytes the size of the batches before placeholders replaced any
     */
    record Data(
            ByteBuffer batches,
            long highWatermark,
            long logStartOffset,
            long fetchPosition,
            int leaderEpoch,
            boolean onlyEmpty,
            long lastStableOffset,
            List<AbortedTxn> aborted,
            int readBytes)
            implements ConsumerRead {
        /** Without transactions. */
        public Data(
                ByteBuffer batches,
                long highWatermark,
                long logStartOffset,
                long fetchPosition,
                int leaderEpoch,
                boolean onlyEmpty) {
            this(
                    batches,
                    highWatermark,
                    logStartOffset,
                    fetchPosition,
                    leaderEpoch,
                    onlyEmpty,
                    highWatermark,
                    List.of(),
                    batches.remaining());
        }

        /** Batches that count towards the consumer's minimum. */
        public Data(ByteBuffer batches, long highWatermark, long logStartOffset, long fetchPosition, int leaderEpoch) {
            this(batches, highWatermark, logStartOffset, fetchPosition, leaderEpoch, false);
        }
    }

    /** The log was truncated below what the consumer has read. */
    record Diverging(EpochEnd end) implements ConsumerRead {}

    /** @param leader broker id of the leader if this replica knows another one, else -1 */
    record Refused(ErrorCode error, String message, int leader, int leaderEpoch, long logStartOffset)
            implements ConsumerRead {}
}
