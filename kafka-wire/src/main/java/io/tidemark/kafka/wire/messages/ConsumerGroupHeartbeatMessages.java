package io.tidemark.kafka.wire.messages;

import io.tidemark.kafka.wire.Api;
import io.tidemark.kafka.wire.Codec;
import io.tidemark.kafka.wire.KafkaError;
import io.tidemark.kafka.wire.WireReader;
import io.tidemark.kafka.wire.WireWriter;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** ConsumerGroupHeartbeat: joins, stays in or leaves a group whose partitions the server assigns (KIP-848). */
public final class ConsumerGroupHeartbeatMessages {
    public static final Api<Request, Response> API =
            new Codec<>(68, "ConsumerGroupHeartbeat", 0, 1, 0, Request::read, Response::write);

    private ConsumerGroupHeartbeatMessages() {}

    /**
     * The epoch is 0 to join, -1 to leave, and -2 for a static member that will return. A field that is null, or a
     * timeout of -1, has not changed since the last heartbeat.
     */
    public record Request(
            String groupId,
            String memberId,
            int memberEpoch,
            @Nullable String instanceId,
            @Nullable String rackId,
            int rebalanceTimeoutMs,
            @Nullable List<String> subscribedTopicNames,
            @Nullable String subscribedTopicRegex,
            @Nullable String serverAssignor,
            @Nullable List<TopicPartitions> topicPartitions) {
        private static Request read(WireReader in) {
            return new Request(
                    in.string(),
                    in.string(),
                    in.int32(),
                    in.nullableString(),
                    in.nullableString(),
                    in.int32(),
                    in.nullableArray(WireReader::string),
                    in.since(1) ? in.nullableString() : null,
                    in.nullableString(),
                    in.nullableStructs(TopicPartitions::read));
        }
    }

    /** Partitions of one topic that a member owns or is assigned. */
    public record TopicPartitions(UUID topicId, List<Integer> partitions) {
        private static TopicPartitions read(WireReader in) {
            return new TopicPartitions(in.uuid(), in.array(WireReader::int32));
        }

        private void write(WireWriter out) {
            out.uuid(topicId).int32s(partitions);
        }
    }

    /** The assignment is null if it has not changed. */
    public record Response(
            KafkaError errorCode,
            @Nullable String errorMessage,
            @Nullable String memberId,
            int memberEpoch,
            int heartbeatIntervalMs,
            @Nullable Assignment assignment) {
        private void write(WireWriter out) {
            out.throttleTime()
                    .error(errorCode)
                    .nullableString(errorMessage)
                    .nullableString(memberId)
                    .int32(memberEpoch)
                    .int32(heartbeatIntervalMs)
                    .nullableStruct(assignment, Assignment::write);
        }
    }

    /** All partitions that the member may use now. */
    public record Assignment(List<TopicPartitions> topicPartitions) {
        void write(WireWriter out) {
            out.structs(topicPartitions, TopicPartitions::write);
        }
    }
}
