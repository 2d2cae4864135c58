package io.tidemark.kafka.wire.messages;

import io.tidemark.kafka.wire.Api;
import io.tidemark.kafka.wire.Codec;
import io.tidemark.kafka.wire.KafkaError;
import io.tidemark.kafka.wire.WireReader;
import io.tidemark.kafka.wire.WireWriter;
import org.jspecify.annotations.Nullable;

/** Heartbeat: renews a member's session in the classic protocol. */
public final class HeartbeatMessages {
    public static final Api<Request, Response> API =
            new Codec<>(12, "Heartbeat", 0, 4, 4, Request::read, Response::write);

    private HeartbeatMessages() {}

    /** Only a static member has an instance id. */
    public record Request(
            String groupId,
            int generationId,
            String memberId,
            @Nullable String groupInstanceId) {
        private static Request read(WireReader in) {
            return new Request(in.string(), in.int32(), in.string(), in.since(3) ? in.nullableString() : null);
        }
    }

    /** REBALANCE_IN_PROGRESS asks the member to join again. */
    public record Response(KafkaError errorCode) {
        private void write(WireWriter out) {
            if (out.since(1)) {
                out.throttleTime();
            }
            out.error(errorCode);
        }
    }
}
