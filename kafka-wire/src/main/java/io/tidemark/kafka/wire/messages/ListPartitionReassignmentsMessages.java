package io.tidemark.kafka.wire.messages;

import io.tidemark.kafka.wire.Api;
import io.tidemark.kafka.wire.Codec;
import io.tidemark.kafka.wire.KafkaError;
import io.tidemark.kafka.wire.WireReader;
import io.tidemark.kafka.wire.WireWriter;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** ListPartitionReassignments: the reassignments in progress. */
public final class ListPartitionReassignmentsMessages {
    public static final Api<Request, Response> API =
            new Codec<>(46, "ListPartitionReassignments", 0, 0, 0, Request::read, Response::write);

    private ListPartitionReassignmentsMessages() {}

    /** The partitions to list; null for all. */
    public record Request(int timeoutMs, @Nullable List<Topic> topics) {
        private static Request read(WireReader in) {
            return new Request(in.int32(), in.nullableStructs(Topic::read));
        }
    }

    /** The partitions of one topic. */
    public record Topic(String name, List<Integer> partitionIndexes) {
        private static Topic read(WireReader in) {
            return new Topic(in.string(), in.array(WireReader::int32));
        }
    }

    /** The reassignments by topic. */
    public record Response(KafkaError errorCode, @Nullable String errorMessage, List<TopicResult> topics) {
        private void write(WireWriter out) {
            out.throttleTime().error(errorCode).nullableString(errorMessage).structs(topics, TopicResult::write);
        }
    }

    /** The reassignments of one topic. */
    public record TopicResult(String name, List<PartitionResult> partitions) {
        private void write(WireWriter out) {
            out.string(name).structs(partitions, PartitionResult::write);
        }
    }

    /** One reassignment. */
    public record PartitionResult(
            int partitionIndex, List<Integer> replicas, List<Integer> addingReplicas, List<Integer> removingReplicas) {
        private void write(WireWriter out) {
            out.int32(partitionIndex).int32s(replicas).int32s(addingReplicas).int32s(removingReplicas);
        }
    }
}
