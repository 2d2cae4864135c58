package io.tidemark.client.net;

import io.tidemark.model.Acks;
import io.tidemark.model.ErrorCode;
import io.tidemark.model.Isolation;
import io.tidemark.model.TopicPartition;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/** The requests and responses of a broker's API, as values. */
public final class Wire {
    private Wire() {}

    /**
     * @param timeoutMs how long the broker may wait for replicas
     * @param transactionalId empty unless the batches are transactional
     */
    public record ProduceCall(Acks acks, int timeoutMs, List<ProducePart> parts, String transactionalId) {
        /** Outside transactions. */
        public ProduceCall(Acks acks, int timeoutMs, List<ProducePart> parts) {
            this(acks, timeoutMs, parts, "");
        }
    }

    /**
     * @param batches read by the transport after the call returns: must not change any more
     * @param topicId empty to identify the topic by name only
     * @param neverWritten as in {@code produce.proto}
     */
    public record ProducePart(
            TopicPartition partition, int leaderEpoch, ByteBuffer batches, String topicId, boolean neverWritten) {
        /** An ordinary attempt. */
        public ProducePart(TopicPartition partition, int leaderEpoch, ByteBuffer batches, String topicId) {
            this(partition, leaderEpoch, batches, topicId, false);
        }

        /** Without a topic id. */
        public ProducePart(TopicPartition partition, int leaderEpoch, ByteBuffer batches) {
            this(partition, leaderEpoch, batches, "");
        }
    }

    /**
     * @param leader the broker's hint at the current leader, or -1
     * @param throttleMs of the whole response: for how long the broker reads no further request
     */
    public record ProduceResult(
            TopicPartition partition,
            ErrorCode error,
            String message,
            long baseOffset,
            int leader,
            int leaderEpoch,
            int throttleMs) {
        /** Of a response that is not throttled. */
        public ProduceResult(
                TopicPartition partition,
                ErrorCode error,
                String message,
                long baseOffset,
                int leader,
                int leaderEpoch) {
            this(partition, error, message, baseOffset, leader, leaderEpoch, 0);
        }
    }

    /**
     * @param minBytes sum over all partitions
     * @param rack the consumer's, or empty
     */
    public record FetchCall(
            int maxWaitMs, int minBytes, int maxBytes, List<FetchPart> parts, Isolation isolation, String rack) {
        /** Of a consumer without a rack. */
        public FetchCall(int maxWaitMs, int minBytes, int maxBytes, List<FetchPart> parts, Isolation isolation) {
            this(maxWaitMs, minBytes, maxBytes, parts, isolation, "");
        }

        /** With READ_UNCOMMITTED. */
        public FetchCall(int maxWaitMs, int minBytes, int maxBytes, List<FetchPart> parts) {
            this(maxWaitMs, minBytes, maxBytes, parts, Isolation.READ_UNCOMMITTED);
        }
    }

    /**
     * @param lastFetchedEpoch epoch of the last record that the client has, or -1
     * @param topicId empty to identify the topic by name only
     * @param noRedirect whether a leader is to serve the partition itself, although the consumer's rack has a follower
     */
    public record FetchPart(
            TopicPartition partition,
            int leaderEpoch,
            long fetchOffset,
            int lastFetchedEpoch,
            int maxBytes,
            String topicId,
            boolean noRedirect) {
        /** One that may be redirected. */
        public FetchPart(
                TopicPartition partition,
                int leaderEpoch,
                long fetchOffset,
                int lastFetchedEpoch,
                int maxBytes,
                String topicId) {
            this(partition, leaderEpoch, fetchOffset, lastFetchedEpoch, maxBytes, topicId, false);
        }

        /** Without a topic id. */
        public FetchPart(
                TopicPartition partition, int leaderEpoch, long fetchOffset, int lastFetchedEpoch, int maxBytes) {
            this(partition, leaderEpoch, fetchOffset, lastFetchedEpoch, maxBytes, "");
        }
    }

    /**
     * @param divergingEnd the offset to which the log was truncated, if that is below what the client has read;
     *     otherwise null
     * @param preferredReplica the follower to fetch from instead, or -1
     * @param throttleMs of the whole response: for how long the broker holds back the next fetch
     */
    public record FetchResult(
            TopicPartition partition,
            ErrorCode error,
            String message,
            long highWatermark,
            long logStartOffset,
            ByteBuffer batches,
            @Nullable Long divergingEnd,
            int leader,
            int leaderEpoch,
            long lastStableOffset,
            int preferredReplica,
            int throttleMs) {
        /** Without a preferred replica, and not throttled. */
        public FetchResult(
                TopicPartition partition,
                ErrorCode error,
                String message,
                long highWatermark,
                long logStartOffset,
                ByteBuffer batches,
                @Nullable Long divergingEnd,
                int leader,
                int leaderEpoch,
                long lastStableOffset) {
            this(
                    partition,
                    error,
                    message,
                    highWatermark,
                    logStartOffset,
                    batches,
                    divergingEnd,
                    leader,
                    leaderEpoch,
                    lastStableOffset,
                    -1,
                    0);
        }

        /** Of a partition without an open transaction. */
        public FetchResult(
                TopicPartition partition,
                ErrorCode error,
                String message,
                long highWatermark,
                long logStartOffset,
                ByteBuffer batches,
                @Nullable Long divergingEnd,
                int leader,
                int leaderEpoch) {
            this(
                    partition,
                    error,
                    message,
                    highWatermark,
                    logStartOffset,
                    batches,
                    divergingEnd,
                    leader,
                    leaderEpoch,
                    highWatermark);
        }
    }

    /**
     * A position in a log whose offset a broker can look up: the start, the end or a timestamp.
     *
     * @param timestampMs milliseconds since 1970, not negative; used only with {@link Kind#TIME}
     */
    public record LogPosition(Kind kind, long timestampMs) {
        /** The log start offset. */
        public static final LogPosition EARLIEST = new LogPosition(Kind.EARLIEST, -1);

        /** The high watermark; with READ_COMMITTED the last stable offset. */
        public static final LogPosition LATEST = new LogPosition(Kind.LATEST, -1);

        /** The kind of position. */
        public enum Kind {
            EARLIEST,
            LATEST,
            TIME
        }

        /** The first committed record whose timestamp is at least {@code timestampMs}; the high watermark if there is none. */
        public static LogPosition atTime(long timestampMs) {
            return new LogPosition(Kind.TIME, timestampMs);
        }
    }

    /**
     * A query for the offset at a position in a log.
     *
     * @param topicId empty to identify the topic by name only
     * @param isolation the same in all queries of a call
     */
    public record OffsetQuery(
            TopicPartition partition, int leaderEpoch, LogPosition position, String topicId, Isolation isolation) {
        /** With READ_UNCOMMITTED. */
        public OffsetQuery(TopicPartition partition, int leaderEpoch, LogPosition position, String topicId) {
            this(partition, leaderEpoch, position, topicId, Isolation.READ_UNCOMMITTED);
        }

        /** Without a topic id. */
        public OffsetQuery(TopicPartition partition, int leaderEpoch, LogPosition position) {
            this(partition, leaderEpoch, position, "");
        }
    }

    /** The result of an {@link OffsetQuery}. */
    public record OffsetResult(TopicPartition partition, ErrorCode error, String message, long offset) {}

    /** The id and epoch of an idempotent producer. */
    public record ProducerIdentity(long producerId, short producerEpoch) {}

    /** @param topics the topics to describe if the scope is NAMED; empty to get only the brokers */
    public record MetadataCall(List<String> topics, Scope scope) {
        /** Whether to describe the named topics or all topics. */
        public enum Scope {
            NAMED,
            ALL
        }
    }

    /**
     * A change of a topic's setting overrides.
     *
     * @param set the overrides to add or replace
     * @param unset the keys of the overrides to remove
     */
    public record TopicAlteration(String name, SortedMap<String, String> set, List<String> unset, Effect effect) {}

    /** Whether a call is applied or is a dry run, which is validated and gets the same response but changes nothing. */
    public enum Effect {
        /** The change is made. */
        APPLIED,
        /** The change is only validated; the same value as {@link #VALIDATE_ONLY}. */
        SAID;

        /** An alias of {@link #SAID}, not a third constant, so that existing comparisons and switches stay complete. */
        public static final Effect VALIDATE_ONLY = SAID;
    }

    /**
     * A topic to create. A partition count or replication factor of 0 is taken from the assignment, or else from the
     * cluster's defaults.
     *
     * @param configs the topic's setting overrides
     * @param assignment the broker ids for each partition, preferred leader first; empty to let the controller choose
     */
    public record TopicCreation(
            String name,
            int partitions,
            int replicationFactor,
            SortedMap<String, String> configs,
            List<List<Integer>> assignment,
            Effect effect) {
        /** Lets the controller choose the brokers; not a dry run. */
        public TopicCreation(String name, int partitions, int replicationFactor, SortedMap<String, String> configs) {
            this(name, partitions, replicationFactor, configs, List.of(), Effect.APPLIED);
        }
    }
}
