package io.tidemark.kafka.wire.messages;

import io.tidemark.kafka.wire.Api;
import io.tidemark.kafka.wire.Codec;
import io.tidemark.kafka.wire.KafkaError;
import io.tidemark.kafka.wire.WireReader;
import io.tidemark.kafka.wire.WireWriter;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** AlterPartitionReassignments: starts or cancels reassignments. */
public final class AlterPartitionReassignmentsMessages {
    public static final Api<Request, Response> API =
            new Codec<>(45, "AlterPartitionReassignments", 0, 1, 0, Request::read, Response::write);

    private AlterPartitionReassignmentsMessages() {}

    /** The partitions to reassign. */
    public record Request(int timeoutMs, boolean allowReplicationFactorChange, List<Topic> topics) {
        private static Request read(WireReader in) {
            return new Request(in.int32(), !in.since(1) || in.bool(), in.structs(Topic::read));
        }
    }

    /** The partitions of one topic. */
    public record Topic(String name, List<Partition> partitions) {
        private static Topic read(WireReader in) {
            return new Topic(in.string(), in.structs(Partition::read));
        }
    }

    /** A partition's target replicas; null cancels its reassignment. */
    public record Partition(int partitionIndex, @Nullable List<Integer> replicas) {
        private static Partition read(WireReader in) {
            return new Partition(in.int32(), in.nullableArray(WireReader::int32));
        }
    }

    /** The results by topic. */
    public record Response(
            boolean allowReplicationFactorChange,
            KafkaError errorCode,
            @Nullable String errorMessage,
            List<TopicResult> responses) {
        private void write(WireWriter out) {
            out.throttleTime();
            if (out.since(1)) {
                out.bool(allowReplicationFactorChange);
            }
            out.error(errorCode).nullableString(errorMessage).structs(responses, TopicResult::write);
        }
    }

    /** The results for one topic. */
    public record TopicResult(String name, List<PartitionResult> partitions) {
        private void write(WireWriter out) {
            out.string(name).structs(partitions, PartitionResult::write);
        }
    }

    /** The result for one partition. */
    public record PartitionResult(
            int partitionIndex,
            KafkaError errorCode,
            @Nullable String errorMessage) {
        private void write(WireWriter out) {
            out.int32(partitionIndex).error(errorCode).nullableString(errorMessage);
        }
    }
}
