package io.tidemark.kafka.wire.messages;

import io.tidemark.kafka.wire.Api;
import io.tidemark.kafka.wire.Codec;
import io.tidemark.kafka.wire.KafkaError;
import io.tidemark.kafka.wire.WireReader;
import io.tidemark.kafka.wire.WireWriter;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** JoinGroup: the first phase of a rebalance in the classic protocol. */
public final class JoinGroupMessages {
    public static final Api<Request, Response> API =
            new Codec<>(11, "JoinGroup", 0, 9, 6, Request::read, Response::write);

    private JoinGroupMessages() {}

    /** A new member has an empty id. In version 0 the session timeout is also the rebalance timeout. */
    public record Request(
            String groupId,
            int sessionTimeoutMs,
            int rebalanceTimeoutMs,
            String memberId,
            @Nullable String groupInstanceId,
            String protocolType,
            List<Protocol> protocols,
            @Nullable String reason) {
        private static Request read(WireReader in) {
            String groupId = in.string();
            int sessionTimeoutMs = in.int32();
            return new Request(
                    groupId,
                    sessionTimeoutMs,
                    in.since(1) ? in.int32() : sessionTimeoutMs,
                    in.string(),
                    in.since(5) ? in.nullableString() : null,
                    in.string(),
                    in.structs(Protocol::read),
                    in.since(8) ? in.nullableString() : null);
        }
    }

    /** A protocol that the member supports. The first is the one that it prefers. */
    @SuppressWarnings("ArrayRecordComponent") // Never compared.
    public record Protocol(String name, byte[] metadata) {
        private static Protocol read(WireReader in) {
            return new Protocol(in.string(), in.bytes());
        }
    }

    /** Only the leader gets the members. Before version 7 a null protocol name is written as empty. */
    public record Response(
            KafkaError errorCode,
            int generationId,
            @Nullable String protocolType,
            @Nullable String protocolName,
            String leader,
            boolean skipAssignment,
            String memberId,
            List<Member> members) {
        private void write(WireWriter out) {
            if (out.since(2)) {
                out.throttleTime();
            }
            out.error(errorCode).int32(generationId);
            if (out.since(7)) {
                out.nullableString(protocolType);
            }
            out.nullableString(protocolName == null && !out.since(7) ? "" : protocolName)
                    .string(leader);
            if (out.since(9)) {
                out.bool(skipAssignment);
            }
            out.string(memberId).structs(members, Member::write);
        }
    }

    /** A member, with its metadata for the chosen protocol. */
    @SuppressWarnings("ArrayRecordComponent") // Never compared.
    public record Member(String memberId, @Nullable String groupInstanceId, byte[] metadata) {
        private void write(WireWriter out) {
            out.string(memberId);
            if (out.since(5)) {
                out.nullableString(groupInstanceId);
            }
            out.bytes(metadata);
        }
    }
}
