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

/** Produce: appends record batches. */
public final class ProduceMessages {
    public static final Api<Request, Response> API =
            new Codec<>(0, "Produce", 3, 13, 9, Request::read, Response::write);

    /** From this version on, topics have an id and an empty name. Before, the id is {@link Absent#TOPIC_ID}. */
    public static final int FIRST_VERSION_WITH_IDS = 13;

    private ProduceMessages() {}

    /** From version 12, a transactional request also adds its partitions to the transaction (KIP-890). */
    public record Request(@Nullable String transactionalId, int acks, int timeoutMs, List<Topic> topicData) {
        private static Request read(WireReader in) {
            return new Request(in.nullableString(), in.int16(), in.int32(), in.structs(Topic::read));
        }
    }

    /** The batches for one topic. */
    public record Topic(String name, UUID topicId, List<Partition> partitionData) {
        /** By name. */
        public Topic(String name, List<Partition> partitionData) {
            this(name, Absent.TOPIC_ID, partitionData);
        }

        private static Topic read(WireReader in) {
            boolean byId = in.since(FIRST_VERSION_WITH_IDS);
            return new Topic(byId ? "" : in.string(), byId ? in.uuid() : Absent.TOPIC_ID, in.structs(Partition::read));
        }
    }

    /** The batches for one partition, as a slice of the frame. */
    public record Partition(int index, @Nullable ByteBuffer records) {
        private static Partition read(WireReader in) {
            return new Partition(in.int32(), in.nullableRecords());
        }
    }

    /** The results, and the addresses of the leaders that they name. */
    public record Response(List<TopicResult> responses, List<NodeEndpoint> nodeEndpoints) {
        private void write(WireWriter out) {
            out.structs(responses, TopicResult::write).throttleTime();
            if (out.since(10) && !nodeEndpoints.isEmpty()) {
                out.tag(0, tag -> tag.structs(nodeEndpoints, NodeEndpoint::write));
            }
        }
    }

    /** The results for one topic. */
    public record TopicResult(String name, UUID topicId, List<PartitionResult> partitionResponses) {
        private void write(WireWriter out) {
            out.topic(name, topicId, FIRST_VERSION_WITH_IDS).structs(partitionResponses, PartitionResult::write);
        }
    }

    /** The result of one append. */
    public record PartitionResult(
            int index,
            KafkaError errorCode,
            long baseOffset,
            long logAppendTimeMs,
            long logStartOffset,
            List<RecordError> recordErrors,
            @Nullable String errorMessage,
            @Nullable LeaderIdAndEpoch currentLeader) {
        private void write(WireWriter out) {
            out.int32(index).error(errorCode).int64(baseOffset).int64(logAppendTimeMs);
            if (out.since(5)) {
                out.int64(logStartOffset);
            }
            if (out.since(8)) {
                out.structs(recordErrors, RecordError::write).nullableString(errorMessage);
            }
            if (out.since(10) && currentLeader != null) {
                out.tag(0, tag -> tag.struct(currentLeader, LeaderIdAndEpoch::write));
            }
        }
    }

    /** A record for which its batch was refused. */
    public record RecordError(int batchIndex, @Nullable String batchIndexErrorMessage) {
        private void write(WireWriter out) {
            out.int32(batchIndex).nullableString(batchIndexErrorMessage);
        }
    }
}
