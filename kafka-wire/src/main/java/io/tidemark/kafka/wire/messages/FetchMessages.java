package io.tidemark.kafka.wire.messages;

import io.tidemark.kafka.wire.Api;
import io.tidemark.kafka.wire.Codec;
import io.tidemark.kafka.wire.KafkaError;
import io.tidemark.kafka.wire.WireReader;
import io.tidemark.kafka.wire.WireWriter;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** Fetch: reads record batches. */
public final class FetchMessages {
    public static final Api<Request, Response> API = new Codec<>(1, "Fetch", 4, 16, 12, Request::read, Response::write);

    private FetchMessages() {}

    /** What to read. The tagged fields that only Kafka's own replicas send are skipped, so {@code replicaId} is -1 from version 15. */
    public record Request(
            int replicaId,
            int maxWaitMs,
            int minBytes,
            int maxBytes,
            int isolationLevel,
            int sessionId,
            int sessionEpoch,
            List<Topic> topics,
            List<ForgottenTopic> forgottenTopicsData,
            String rackId) {
        private static Request read(WireReader in) {
            return new Request(
                    in.since(15) ? -1 : in.int32(),
                    in.int32(),
                    in.int32(),
                    in.int32(),
                    in.int8(),
                    in.since(7) ? in.int32() : 0,
                    in.since(7) ? in.int32() : -1,
                    in.structs(Topic::read),
                    in.since(7) ? in.structs(ForgottenTopic::read) : List.of(),
                    in.since(11) ? in.string() : "");
        }
    }

    /** A topic by name, or from version 13 by id and with an empty name. */
    public record Topic(String topic, UUID topicId, List<Partition> partitions) {
        private static Topic read(WireReader in) {
            return new Topic(
                    in.since(13) ? "" : in.string(),
                    in.since(13) ? in.uuid() : Absent.TOPIC_ID,
                    in.structs(Partition::read));
        }
    }

    /** Where to read in one partition. */
    public record Partition(
            int partition,
            int currentLeaderEpoch,
            long fetchOffset,
            int lastFetchedEpoch,
            long logStartOffset,
            int partitionMaxBytes) {
        private static Partition read(WireReader in) {
            return new Partition(
                    in.int32(),
                    in.since(9) ? in.int32() : -1,
                    in.int64(),
                    in.since(12) ? in.int32() : -1,
                    in.since(5) ? in.int64() : -1,
                    in.int32());
        }
    }

    /** Partitions to remove from a fetch session. */
    public record ForgottenTopic(String topic, UUID topicId, List<Integer> partitions) {
        private static ForgottenTopic read(WireReader in) {
            return new ForgottenTopic(
                    in.since(13) ? "" : in.string(),
                    in.since(13) ? in.uuid() : Absent.TOPIC_ID,
                    in.array(WireReader::int32));
        }
    }

    /** The results, and the addresses of the leaders that they name. */
    public record Response(
            KafkaError errorCode, int sessionId, List<TopicResult> responses, List<NodeEndpoint> nodeEndpoints) {
        private void write(WireWriter out) {
            out.throttleTime();
            if (out.since(7)) {
                out.error(errorCode).int32(sessionId);
            }
            out.structs(responses, TopicResult::write);
            if (out.since(16) && !nodeEndpoints.isEmpty()) {
                out.tag(0, tag -> tag.structs(nodeEndpoints, NodeEndpoint::write));
            }
        }
    }

    /** The results for one topic. */
    public record TopicResult(String topic, UUID topicId, List<PartitionResult> partitions) {
        private void write(WireWriter out) {
            (out.since(13) ? out.uuid(topicId) : out.string(topic)).structs(partitions, PartitionResult::write);
        }
    }

    /**
     * The result of one read. {@code records} is not copied, and is empty beside an error: some clients fail on null (KAFKA-18646).
     *
     * @param fileBytes if not 0, {@code records} only stands for so many bytes, as in {@link WireWriter#recordsInFile}
     */
    public record PartitionResult(
            int partitionIndex,
            KafkaError errorCode,
            long highWatermark,
            long lastStableOffset,
            long logStartOffset,
            @Nullable EpochEndOffset divergingEpoch,
            @Nullable LeaderIdAndEpoch currentLeader,
            @Nullable List<AbortedTransaction> abortedTransactions,
            int preferredReadReplica,
            ByteBuffer records,
            int fileBytes) {
        /** With the records in memory. */
        public PartitionResult(
                int partitionIndex,
                KafkaError errorCode,
                long highWatermark,
                long lastStableOffset,
                long logStartOffset,
                @Nullable EpochEndOffset divergingEpoch,
                @Nullable LeaderIdAndEpoch currentLeader,
                @Nullable List<AbortedTransaction> abortedTransactions,
                int preferredReadReplica,
                ByteBuffer records) {
            this(
                    partitionIndex,
                    errorCode,
                    highWatermark,
                    lastStableOffset,
                    logStartOffset,
                    divergingEpoch,
                    currentLeader,
                    abortedTransactions,
                    preferredReadReplica,
                    records,
                    0);
        }

        public boolean hasRecords() {
            return fileBytes > 0 || records.hasRemaining();
        }

        private void write(WireWriter out) {
            out.int32(partitionIndex).error(errorCode).int64(highWatermark).int64(lastStableOffset);
            if (out.since(5)) {
                out.int64(logStartOffset);
            }
            out.nullableStructs(abortedTransactions, AbortedTransaction::write);
            if (out.since(11)) {
                out.int32(preferredReadReplica);
            }
            if (fileBytes > 0) {
                out.recordsInFile(records, fileBytes);
            } else {
                out.records(records);
            }
            if (out.since(12) && divergingEpoch != null) {
                out.tag(0, tag -> tag.struct(divergingEpoch, EpochEndOffset::write));
            }
            if (out.since(12) && currentLeader != null) {
                out.tag(1, tag -> tag.struct(currentLeader, LeaderIdAndEpoch::write));
            }
        }
    }

    /** The last epoch that the reader's log and the leader's share, and its end. */
    public record EpochEndOffset(int epoch, long endOffset) {
        private void write(WireWriter out) {
            out.int32(epoch).int64(endOffset);
        }
    }

    /** A transaction whose records the reader must skip. */
    public record AbortedTransaction(long producerId, long firstOffset) {
        private void write(WireWriter out) {
            out.int64(producerId).int64(firstOffset);
        }
    }
}
