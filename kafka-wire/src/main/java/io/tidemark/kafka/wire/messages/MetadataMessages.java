package io.tidemark.kafka.wire.messages;

import io.tidemark.kafka.wire.Api;
import io.tidemark.kafka.wire.Codec;
import io.tidemark.kafka.wire.KafkaError;
import io.tidemark.kafka.wire.WireReader;
import io.tidemark.kafka.wire.WireWriter;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** Metadata: brokers, topics and partition leaders. */
public final class MetadataMessages {
    public static final Api<Request, Response> API = new Codec<>(
                    3, "Metadata", 0, 13, 9, Request::read, Response::write)
            .withClient(Request::write, Response::read);

    private MetadataMessages() {}

    /** The topics to describe; null for all, which version 0 sends as an empty list. */
    public record Request(
            @Nullable List<Topic> topics,
            boolean allowAutoTopicCreation,
            boolean includeClusterAuthorizedOperations,
            boolean includeTopicAuthorizedOperations) {
        private static Request read(WireReader in) {
            List<Topic> topics = in.since(1) ? in.nullableStructs(Topic::read) : in.structs(Topic::read);
            return new Request(
                    !in.since(1) && List.of().equals(topics) ? null : topics,
                    !in.since(4) || in.bool(),
                    in.since(8) && !in.since(11) && in.bool(),
                    in.since(8) && in.bool());
        }

        private void write(WireWriter out) {
            out.nullableStructs(topics == null && !out.since(1) ? List.of() : topics, Topic::write);
            if (out.since(4)) {
                out.bool(allowAutoTopicCreation);
            }
            if (out.since(8) && !out.since(11)) {
                out.bool(includeClusterAuthorizedOperations);
            }
            if (out.since(8)) {
                out.bool(includeTopicAuthorizedOperations);
            }
        }
    }

    /** A topic by name, or from version 10 by id. */
    public record Topic(UUID topicId, @Nullable String name) {
        private static Topic read(WireReader in) {
            return in.since(10) ? new Topic(in.uuid(), in.nullableString()) : new Topic(Absent.TOPIC_ID, in.string());
        }

        private void write(WireWriter out) {
            if (out.since(10)) {
                out.uuid(topicId);
            }
            out.nullableString(name);
        }
    }

    /** The cluster, and the topics that were asked for. */
    public record Response(
            List<Broker> brokers,
            @Nullable String clusterId,
            int controllerId,
            List<TopicResult> topics,
            int clusterAuthorizedOperations,
            KafkaError errorCode) {
        private void write(WireWriter out) {
            if (out.since(3)) {
                out.throttleTime();
            }
            out.structs(brokers, Broker::write);
            if (out.since(2)) {
                out.nullableString(clusterId);
            }
            if (out.since(1)) {
                out.int32(controllerId);
            }
            out.structs(topics, TopicResult::write);
            if (out.since(8) && !out.since(11)) {
                out.int32(clusterAuthorizedOperations);
            }
            if (out.since(13)) {
                out.error(errorCode);
            }
        }

        private static Response read(WireReader in) {
            in.skipThrottleTime(3);
            return new Response(
                    in.structs(Broker::read),
                    in.since(2) ? in.nullableString() : null,
                    in.since(1) ? in.int32() : -1,
                    in.structs(TopicResult::read),
                    in.since(8) && !in.since(11) ? in.int32() : Absent.AUTHORIZED_OPERATIONS,
                    in.since(13) ? in.error() : KafkaError.NONE);
        }
    }

    /** A broker's address. */
    public record Broker(
            int nodeId, String host, int port, @Nullable String rack) {
        private void write(WireWriter out) {
            out.int32(nodeId).string(host).int32(port);
            if (out.since(1)) {
                out.nullableString(rack);
            }
        }

        private static Broker read(WireReader in) {
            return new Broker(in.int32(), in.string(), in.int32(), in.since(1) ? in.nullableString() : null);
        }
    }

    /** One topic. The name is null for an unknown id; before version 12 that is written as empty. */
    public record TopicResult(
            KafkaError errorCode,
            @Nullable String name,
            UUID topicId,
            boolean isInternal,
            List<PartitionResult> partitions,
            int topicAuthorizedOperations) {
        private void write(WireWriter out) {
            out.error(errorCode).nullableString(name == null && !out.since(12) ? "" : name);
            if (out.since(10)) {
                out.uuid(topicId);
            }
            if (out.since(1)) {
                out.bool(isInternal);
            }
            out.structs(partitions, PartitionResult::write);
            if (out.since(8)) {
                out.int32(topicAuthorizedOperations);
            }
        }

        private static TopicResult read(WireReader in) {
            return new TopicResult(
                    in.error(),
                    in.nullableString(),
                    in.since(10) ? in.uuid() : Absent.TOPIC_ID,
                    in.since(1) && in.bool(),
                    in.structs(PartitionResult::read),
                    in.since(8) ? in.int32() : Absent.AUTHORIZED_OPERATIONS);
        }
    }

    /** A partition's leader and replicas. */
    public record PartitionResult(
            KafkaError errorCode,
            int partitionIndex,
            int leaderId,
            int leaderEpoch,
            List<Integer> replicaNodes,
            List<Integer> isrNodes,
            List<Integer> offlineReplicas) {
        private void write(WireWriter out) {
            out.error(errorCode).int32(partitionIndex).int32(leaderId);
            if (out.since(7)) {
                out.int32(leaderEpoch);
            }
            out.int32s(replicaNodes).int32s(isrNodes);
            if (out.since(5)) {
                out.int32s(offlineReplicas);
            }
        }

        private static PartitionResult read(WireReader in) {
            return new PartitionResult(
                    in.error(),
                    in.int32(),
                    in.int32(),
                    in.since(7) ? in.int32() : -1,
                    in.array(WireReader::int32),
                    in.array(WireReader::int32),
                    in.since(5) ? in.array(WireReader::int32) : List.of());
        }
    }
}
