package io.tidemark.kafka.wire.messages;

import io.tidemark.kafka.wire.Api;
import io.tidemark.kafka.wire.Codec;
import io.tidemark.kafka.wire.KafkaError;
import io.tidemark.kafka.wire.WireReader;
import io.tidemark.kafka.wire.WireWriter;
import io.tidemark.kafka.wire.messages.ConsumerGroupDescribeMessages.Assignment;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** ShareGroupDescribe: the state and the members of queues. */
public final class ShareGroupDescribeMessages {
    public static final Api<Request, Response> API = new Codec<>(
                    77, "ShareGroupDescribe", 1, 1, 0, Request::read, Response::write)
            .withClient(Request::write, Response::read);

    private ShareGroupDescribeMessages() {}

    /** The ids of the groups. */
    public record Request(List<String> groupIds, boolean includeAuthorizedOperations) {
        private static Request read(WireReader in) {
            return new Request(in.array(WireReader::string), in.bool());
        }

        private void write(WireWriter out) {
            out.strings(groupIds).bool(includeAuthorizedOperations);
        }
    }

    /** One result for each group of the request. */
    public record Response(List<Group> groups) {
        private static Response read(WireReader in) {
            in.skipThrottleTime(0);
            return new Response(in.structs(Group::read));
        }

        private void write(WireWriter out) {
            out.throttleTime().structs(groups, Group::write);
        }
    }

    /** The assignment epoch is the group epoch for which the assignment was computed. */
    public record Group(
            KafkaError errorCode,
            @Nullable String errorMessage,
            String groupId,
            String groupState,
            int groupEpoch,
            int assignmentEpoch,
            String assignorName,
            List<Member> members,
            int authorizedOperations) {
        private static Group read(WireReader in) {
            return new Group(
                    in.error(),
                    in.nullableString(),
                    in.string(),
                    in.string(),
                    in.int32(),
                    in.int32(),
                    in.string(),
                    in.structs(Member::read),
                    in.int32());
        }

        private void write(WireWriter out) {
            out.error(errorCode)
                    .nullableString(errorMessage)
                    .string(groupId)
                    .string(groupState)
                    .int32(groupEpoch)
                    .int32(assignmentEpoch)
                    .string(assignorName)
                    .structs(members, Member::write)
                    .int32(authorizedOperations);
        }
    }

    /** Several members can be assigned the same partition. */
    public record Member(
            String memberId,
            @Nullable String rackId,
            int memberEpoch,
            String clientId,
            String clientHost,
            List<String> subscribedTopicNames,
            Assignment assignment) {
        private static Member read(WireReader in) {
            return new Member(
                    in.string(),
                    in.nullableString(),
                    in.int32(),
                    in.string(),
                    in.string(),
                    in.array(WireReader::string),
                    in.struct(Assignment::read));
        }

        private void write(WireWriter out) {
            out.string(memberId)
                    .nullableString(rackId)
                    .int32(memberEpoch)
                    .string(clientId)
                    .string(clientHost)
                    .strings(subscribedTopicNames)
                    .struct(assignment, Assignment::write);
        }
    }
}
