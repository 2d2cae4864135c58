package io.tidemark.kafka.wire.messages;

import io.tidemark.kafka.wire.Api;
import io.tidemark.kafka.wire.Codec;
import io.tidemark.kafka.wire.KafkaError;
import io.tidemark.kafka.wire.WireReader;
import io.tidemark.kafka.wire.WireWriter;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** DescribeGroups: the state and the members of classic groups. */
public final class DescribeGroupsMessages {
    public static final Api<Request, Response> API = new Codec<>(
                    15, "DescribeGroups", 0, 6, 5, Request::read, Response::write)
            .withClient(Request::write, Response::read);

    private DescribeGroupsMessages() {}

    /** The ids of the groups. */
    public record Request(List<String> groups, boolean includeAuthorizedOperations) {
        private static Request read(WireReader in) {
            return new Request(in.array(WireReader::string), in.since(3) && in.bool());
        }

        private void write(WireWriter out) {
            out.strings(groups);
            if (out.since(3)) {
                out.bool(includeAuthorizedOperations);
            }
        }
    }

    /** One result for each group of the request. */
    public record Response(List<Group> groups) {
        private void write(WireWriter out) {
            if (out.since(1)) {
                out.throttleTime();
            }
            out.structs(groups, Group::write);
        }

        private static Response read(WireReader in) {
            in.skipThrottleTime(1);
            return new Response(in.structs(Group::read));
        }
    }

    /** The protocol data is the name of the chosen protocol. */
    public record Group(
            KafkaError errorCode,
            @Nullable String errorMessage,
            String groupId,
            String groupState,
            String protocolType,
            String protocolData,
            List<Member> members,
            int authorizedOperations) {
        private void write(WireWriter out) {
            out.error(errorCode);
            if (out.since(6)) {
                out.nullableString(errorMessage);
            }
            out.string(groupId)
                    .string(groupState)
                    .string(protocolType)
                    .string(protocolData)
                    .structs(members, Member::write);
            if (out.since(3)) {
                out.int32(authorizedOperations);
            }
        }

        private static Group read(WireReader in) {
            return new Group(
                    in.error(),
                    in.since(6) ? in.nullableString() : null,
                    in.string(),
                    in.string(),
                    in.string(),
                    in.string(),
                    in.structs(Member::read),
                    in.since(3) ? in.int32() : Absent.AUTHORIZED_OPERATIONS);
        }
    }

    /** A member, with the bytes of its JoinGroup and SyncGroup. */
    @SuppressWarnings("ArrayRecordComponent") // Never compared.
    public record Member(
            String memberId,
            @Nullable String groupInstanceId,
            String clientId,
            String clientHost,
            byte[] memberMetadata,
            byte[] memberAssignment) {
        private void write(WireWriter out) {
            out.string(memberId);
            if (out.since(4)) {
                out.nullableString(groupInstanceId);
            }
            out.string(clientId).string(clientHost).bytes(memberMetadata).bytes(memberAssignment);
        }

        private static Member read(WireReader in) {
            return new Member(
                    in.string(),
                    in.since(4) ? in.nullableString() : null,
                    in.string(),
                    in.string(),
                    in.bytes(),
                    in.bytes());
        }
    }
}
