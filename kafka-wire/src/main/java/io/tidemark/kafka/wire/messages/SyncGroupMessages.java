package io.tidemark.kafka.wire.messages;

import io.tidemark.kafka.wire.Api;
import io.tidemark.kafka.wire.Codec;
import io.tidemark.kafka.wire.KafkaError;
import io.tidemark.kafka.wire.WireReader;
import io.tidemark.kafka.wire.WireWriter;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** SyncGroup: the second phase of a rebalance in the classic protocol. */
public final class SyncGroupMessages {
    public static final Api<Request, Response> API =
            new Codec<>(14, "SyncGroup", 0, 5, 4, Request::read, Response::write);

    private SyncGroupMessages() {}

    /** Only the leader sends assignments. */
    public record Request(
            String groupId,
            int generationId,
            String memberId,
            @Nullable String groupInstanceId,
            @Nullable String protocolType,
            @Nullable String protocolName,
            List<Assignment> assignments) {
        private static Request read(WireReader in) {
            return new Request(
                    in.string(),
                    in.int32(),
                    in.string(),
                    in.since(3) ? in.nullableString() : null,
                    in.since(5) ? in.nullableString() : null,
                    in.since(5) ? in.nullableString() : null,
                    in.structs(Assignment::read));
        }
    }

    /** What the leader assigns to one member. */
    @SuppressWarnings("ArrayRecordComponent") // Never compared.
    public record Assignment(String memberId, byte[] assignment) {
        private static Assignment read(WireReader in) {
            return new Assignment(in.string(), in.bytes());
        }
    }

    /** The member's own assignment. */
    @SuppressWarnings("ArrayRecordComponent") // Never compared.
    public record Response(
            KafkaError errorCode,
            @Nullable String protocolType,
            @Nullable String protocolName,
            byte[] assignment) {
        private void write(WireWriter out) {
            if (out.since(1)) {
                out.throttleTime();
            }
            out.error(errorCode);
            if (out.since(5)) {
                out.nullableString(protocolType).nullableString(protocolName);
            }
            out.bytes(assignment);
        }
    }
}
