package io.tidemark.replication.partition;

import io.tidemark.core.log.LeaderEpochs.EpochEnd;
import io.tidemark.model.ErrorCode;
import java.nio.ByteBuffer;

/** What a leader answers to a consumer about one partition: below the high watermark only (I15). */
public sealed interface ConsumerRead {
    /**
     * @param fetchPosition the consumer waits for high watermark position - this
     * @param leaderEpoch in which the waiter must stay
     * @param onlyEmpty the batches hold no record for the consumer and only move it to the high watermark: they do not end its wait
     */
    record Data(
            ByteBuffer batches,
            long highWatermark,
            long logStartOffset,
            long fetchPosition,
            int leaderEpoch,
            boolean onlyEmpty)
            implements ConsumerRead {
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
