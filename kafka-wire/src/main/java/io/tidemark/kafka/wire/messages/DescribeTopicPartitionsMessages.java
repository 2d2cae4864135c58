package io.tidemark.kafka.wire.messages;

import io.tidemark.kafka.wire.Api;
import io.tidemark.kafka.wire.Codec;
import io.tidemark.kafka.wire.KafkaError;
import io.tidemark.kafka.wire.WireReader;
import io.tidemark.kafka.wire.WireWriter;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** DescribeTopicPartitions: the partitions of topics, in pages and with their eligible leader replicas (KIP-966). */
public final class DescribeTopicPartitionsMessages {
    public static final Api<Request, Response> API =
            new Codec<>(75, "DescribeTopicPartitions", 0, 0, 0, Request::read, Response::write);

    private DescribeTopicPartitionsMessages() {}

    /** No topics means all. The cursor is null for the first page. */
    public record Request(
            List<Topic> topics,
            int responsePartitionLimit,
            @Nullable Cursor cursor) {
        private static Request read(WireReader in) {
            return new Request(in.structs(Topic::read), in.int32(), in.nullableStruct(Cursor::read));
        }
    }

    /** A topic to describe. */
    public record Topic(String name) {
        private static Topic read(WireReader in) {
            return new Topic(in.string());
        }
    }

    /** Where a page starts. Topics are in the order of their names. */
    public record Cursor(String topicName, int partitionIndex) {
        private static Cursor read(WireReader in) {
            return new Cursor(in.string(), in.int32());
        }

        private void write(WireWriter out) {
            out.string(topicName).int32(partitionIndex);
        }
    }

    /** One page. The cursor is null on the last. */
    public record Response(
            List<TopicResult> topics, @Nullable Cursor nextCursor) {
        private void write(WireWriter out) {
            out.throttleTime().structs(topics, TopicResult::write).nullableStruct(nextCursor, Cursor::write);
        }
    }

    /** A topic, with those of its partitions that are on this page. */
    public record TopicResult(
            KafkaError errorCode,
            String name,
            UUID topicId,
            boolean isInternal,
            List<PartitionResult> partitions,
            int topicAuthorizedOperations) {
        private void write(WireWriter out) {
            out.error(errorCode)
                    .string(name)
                    .uuid(topicId)
                    .bool(isInternal)
                    .structs(partitions, PartitionResult::write)
                    .int32(topicAuthorizedOperations);
        }
    }

    /** A partition's leader and replicas. The protocol lets the two lists of eligible replicas be null, but Java's client fails on that. */
    public record PartitionResult(
            KafkaError errorCode,
            int partitionIndex,
            int leaderId,
            int leaderEpoch,
            List<Integer> replicaNodes,
            List<Integer> isrNodes,
            List<Integer> eligibleLeaderReplicas,
            List<Integer> lastKnownElr,
            List<Integer> offlineReplicas) {
        private void write(WireWriter out) {
            out.error(errorCode)
                    .int32(partitionIndex)
                    .int32(leaderId)
                    .int32(leaderEpoch)
                    .int32s(replicaNodes)
                    .int32s(isrNodes)
                    .int32s(eligibleLeaderReplicas)
                    .int32s(lastKnownElr)
                    .int32s(offlineReplicas);
        }
    }
}
