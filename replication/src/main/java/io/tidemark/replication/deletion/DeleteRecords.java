package io.tidemark.replication.deletion;

import io.tidemark.model.ErrorCode;
import io.tidemark.model.TopicId;
import io.tidemark.model.TopicPartition;
import org.jspecify.annotations.Nullable;

/** A request to delete records, and its result, as values. */
public final class DeleteRecords {
    private DeleteRecords() {}

    /**
     * @param beforeOffset first offset to keep; {@link io.tidemark.replication.partition.RecordDeletion#TO_HIGH_WATERMARK} deletes
     *     all that is committed
     * @param timeoutMs for the replicas to follow; what the leader has deleted stays deleted when it passes
     * @param topicId null to go by name alone
     * @param validateOnly whether to give the result without deleting anything
     */
    public record Request(
            TopicPartition partition,
            long beforeOffset,
            int timeoutMs,
            @Nullable TopicId topicId,
            boolean validateOnly) {
        /** One that deletes. */
        public Request(TopicPartition partition, long beforeOffset, int timeoutMs, @Nullable TopicId topicId) {
            this(partition, beforeOffset, timeoutMs, topicId, false);
        }

        /** By name alone. */
        public Request(TopicPartition partition, long beforeOffset, int timeoutMs) {
            this(partition, beforeOffset, timeoutMs, null);
        }
    }

    /**
     * @param logStartOffset first offset that is left on every live replica; with an error the leader's, or -1 if this broker
     *     does not know
     * @param highWatermark the largest offset that may be named, or -1
     * @param leader a better known leader, or -1
     */
    public record Result(
            ErrorCode error, String message, long logStartOffset, long highWatermark, int leader, int leaderEpoch) {
        static Result refused(ErrorCode error, String message) {
            return new Result(error, message, -1, -1, -1, -1);
        }
    }
}
