package io.tidemark.kafka.wire.messages;

import io.tidemark.kafka.wire.Api;
import io.tidemark.kafka.wire.Codec;
import io.tidemark.kafka.wire.KafkaError;
import io.tidemark.kafka.wire.WireReader;
import io.tidemark.kafka.wire.WireWriter;
import io.tidemark.kafka.wire.messages.ConsumerGroupHeartbeatMessages.Assignment;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** ShareGroupHeartbeat: joins, stays in or leaves a queue (KIP-932). */
public final class ShareGroupHeartbeatMessages {
    public static final Api<Request, Response> API =
            new Codec<>(76, "ShareGroupHeartbeat", 1, 1, 0, Request::read, Response::write);

    private ShareGroupHeartbeatMessages() {}

    /** The epoch is 0 to join and -1 to leave. A field that is null has not changed since the last heartbeat. */
    public record Request(
            String groupId,
            String memberId,
            int memberEpoch,
            @Nullable String rackId,
            @Nullable List<String> subscribedTopicNames) {
        private static Request read(WireReader in) {
            return new Request(
                    in.string(), in.string(), in.int32(), in.nullableString(), in.nullableArray(WireReader::string));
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
}
