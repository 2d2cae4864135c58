package io.tidemark.kafka.wire.messages;

import io.tidemark.kafka.wire.Api;
import io.tidemark.kafka.wire.Codec;
import io.tidemark.kafka.wire.KafkaError;
import io.tidemark.kafka.wire.WireReader;
import io.tidemark.kafka.wire.WireWriter;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** ConsumerGroupDescribe: the state and the members of KIP-848 groups. */
public final class ConsumerGroupDescribeMessages {
    public static final Api<Request, Response> API = new Codec<>(
                    69, "ConsumerGroupDescribe", 0, 1, 0, Request::read, Response::write)
            .withClient(Request::write, Response::read);

    private ConsumerGroupDescribeMessages() {}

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
        private void write(WireWriter out) {
            out.throttleTime().structs(groups, Group::write);
        }

        private static Response read(WireReader in) {
            in.skipThrottleTime(0);
            return new Response(in.structs(Group::read));
        }
    }

    /** The assignment epoch is the group epoch for which the target assignment was computed. */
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
    }

    /** The member type is 0 for the classic protocol, 1 for KIP-848, and -1 if unknown. */
    public record Member(
            String memberId,
            @Nullable String instanceId,
            @Nullable String rackId,
            int memberEpoch,
            String clientId,
            String clientHost,
            List<String> subscribedTopicNames,
            @Nullable String subscribedTopicRegex,
            Assignment assignment,
            Assignment targetAssignment,
            int memberType) {
        private void write(WireWriter out) {
            out.string(memberId)
                    .nullableString(instanceId)
                    .nullableString(rackId)
                    .int32(memberEpoch)
                    .string(clientId)
                    .string(clientHost)
                    .strings(subscribedTopicNames)
                    .nullableString(subscribedTopicRegex)
                    .struct(assignment, Assignment::write)
                    .struct(targetAssignment, Assignment::write);
            if (out.since(1)) {
                out.int8(memberType);
            }
        }

        private static Member read(WireReader in) {
            return new Member(
                    in.string(),
                    in.nullableString(),
                    in.nullableString(),
                    in.int32(),
                    in.string(),
                    in.string(),
                    in.array(WireReader::string),
                    in.nullableString(),
                    in.struct(Assignment::read),
                    in.struct(Assignment::read),
                    in.since(1) ? in.int8() : -1);
        }
    }

    /** A member's current or target partitions. */
    public record Assignment(List<TopicPartitions> topicPartitions) {
        void write(WireWriter out) {
            out.structs(topicPartitions, TopicPartitions::write);
        }

        static Assignment read(WireReader in) {
            return new Assignment(in.structs(TopicPartitions::read));
        }
    }

    /** The partitions of one topic. */
    public record TopicPartitions(UUID topicId, String topicName, List<Integer> partitions) {
        private void write(WireWriter out) {
            out.uuid(topicId).string(topicName).int32s(partitions);
        }

        private static TopicPartitions read(WireReader in) {
            return new TopicPartitions(in.uuid(), in.string(), in.array(WireReader::int32));
        }
    }
}
