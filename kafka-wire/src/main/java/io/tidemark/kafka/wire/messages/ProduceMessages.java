package io.tidemark.kafka.wire.messages;

import io.tidemark.kafka.wire.Api;
import io.tidemark.kafka.wire.Codec;
import io.tidemark.kafka.wire.KafkaError;
import io.tidemark.kafka.wire.WireReader;
import io.tidemark.kafka.wire.WireWriter;
import java.nio.ByteBuffer;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Produce: appends record batches. */
public final class ProduceMessages {
    public static final Api<Request, Response> API =
            new Codec<>(0, "Produce", 3, 12, 9, Request::read, Response::write);

    private ProduceMessages() {}

    /** From version 12, a transactional request also adds its partitions to the transaction (KIP-890). */
    public record Request(@Nullable String transactionalId, int acks, int timeoutMs, List<Topic> topicData) {
        private static Request read(WireReader in) {
            return new Request(in.nullableString(), in.int16(), in.int32(), in.structs(Topic::read));
        }
    }

    /** The batches for one topic. */
    public record Topic(String name, List<Partition> partitionData) {
        private static Topic read(WireReader in) {
            return new Topic(in.string(), in.structs(Partition::read));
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
            out.structs(responses, TopicResult::write).noThrottle();
            if (out.since(10) && !nodeEndpoints.isEmpty()) {
                out.tag(0, tag -> tag.structs(nodeEndpoints, NodeEndpoint::write));
            }
        }
    }

    /** The results for one topic. */
    public record TopicResult(String name, List<PartitionResult> partitionResponses) {
        private void write(WireWriter out) {
            out.string(name).structs(partitionResponses, PartitionResult::write);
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
