package io.tidemark.replication.produce;

import io.tidemark.model.Acks;
import io.tidemark.model.ErrorCode;
import io.tidemark.model.TopicId;
import io.tidemark.model.TopicPartition;
import java.nio.ByteBuffer;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A produce and its result, as values. */
public final class Produce {
    private Produce() {}

    /** The protocol by which a request came, and whose rules apply to it. */
    public enum Origin {
        NATIVE,
        /**
         * Each part is exactly one batch, which is {@linkplain io.tidemark.record.BatchValidator#validateAndRepair repaired}, and
         * unknown producers are {@linkplain io.tidemark.replication.partition.Partition#appendFromKafka accepted} more readily.
         */
        KAFKA
    }

    /**
     * @param timeoutMs how long to wait for replicas
     * @param parts at most one for each partition
     */
    public record Request(Acks acks, int timeoutMs, List<Part> parts, Origin origin) {
        /** A native request. */
        public Request(Acks acks, int timeoutMs, List<Part> parts) {
            this(acks, timeoutMs, parts, Origin.NATIVE);
        }
    }

    /**
     * @param leaderEpoch that the client knows, or -1
     * @param batches position to limit; writable. Changed in place, and not used after {@link ProduceHandler#produce} returns
     * @param topicId null to go by name alone
     */
    public record Part(
            TopicPartition partition,
            int leaderEpoch,
            ByteBuffer batches,
            @Nullable TopicId topicId) {
        /** By name alone. */
        public Part(TopicPartition partition, int leaderEpoch, ByteBuffer batches) {
            this(partition, leaderEpoch, batches, null);
        }
    }

    /**
     * @param message for people; empty on success
     * @param baseOffset of the first record, -1 on an error
     * @param logStartOffset -1 if the part was refused, except with UNKNOWN_PRODUCER_ID for a Kafka client, which needs it to recover
     * @param leader better known leader, or -1
     * @param mayBeWritten false only if this request certainly left the records out of the log; true on success
     * @param logAppendTimeMs the time that a topic with LogAppendTime gave the records, for a duplicate the original's; else -1
     */
    public record Result(
            TopicPartition partition,
            ErrorCode error,
            String message,
            long baseOffset,
            long logStartOffset,
            int leader,
            int leaderEpoch,
            boolean mayBeWritten,
            long logAppendTimeMs) {
        /** Without an append time; the error alone decides whether the records may be written. */
        public Result(
                TopicPartition partition,
                ErrorCode error,
                String message,
                long baseOffset,
                long logStartOffset,
                int leader,
                int leaderEpoch) {
            this(
                    partition,
                    error,
                    message,
                    baseOffset,
                    logStartOffset,
                    leader,
                    leaderEpoch,
                    error == ErrorCode.NONE || error.outcome() == ErrorCode.Outcome.UNKNOWN,
                    -1);
        }
    }
}
