package io.tidemark.server.kafka.groups;

import io.tidemark.groups.GroupError;
import io.tidemark.groups.GroupEvent;
import io.tidemark.groups.GroupRecord.ConsumerMember;
import io.tidemark.groups.GroupRecord.ResolvedPattern;
import io.tidemark.groups.PartitionId;
import io.tidemark.groups.Response;
import io.tidemark.kafka.wire.KafkaError;
import io.tidemark.kafka.wire.messages.Absent;
import io.tidemark.kafka.wire.messages.ConsumerGroupDescribeMessages;
import io.tidemark.kafka.wire.messages.ConsumerGroupDescribeMessages.Group;
import io.tidemark.kafka.wire.messages.ConsumerGroupHeartbeatMessages;
import io.tidemark.kafka.wire.messages.ConsumerGroupHeartbeatMessages.TopicPartitions;
import io.tidemark.model.TopicId;
import io.tidemark.server.api.Caller;
import io.tidemark.server.api.GroupApi;
import io.tidemark.server.api.MetadataApi;
import io.tidemark.server.kafka.Exchange;
import io.tidemark.server.kafka.data.AuthorizedOperations;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;

/** Serves the group protocol of KIP-848: ConsumerGroupHeartbeat and ConsumerGroupDescribe. */
final class ConsumerMembers {
    private static final int CLASSIC_MEMBER = 0;
    private static final int CONSUMER_MEMBER = 1;

    private final GroupApi groups;
    private final MetadataApi metadata;
    private final MemberConnections connections = new MemberConnections();

    ConsumerMembers(GroupApi groups, MetadataApi metadata) {
        this.groups = groups;
        this.metadata = metadata;
    }

    void heartbeat(
            ConsumerGroupHeartbeatMessages.Request request,
            Exchange<ConsumerGroupHeartbeatMessages.Response> exchange) {
        // From version 1 the client chooses its id, so that a repeated join does not add a second member (KIP-1082).
        boolean needsId = exchange.version() >= 1 || request.memberEpoch() != GroupEvent.ConsumerHeartbeat.JOIN;
        if (request.groupId().isEmpty()
                || (needsId && request.memberId().isEmpty())
                || "".equals(request.instanceId())
                || "".equals(request.rackId())) {
            var failed =
                    new Response.Failed(GroupError.INVALID_REQUEST, "the group, member, instance or rack id is empty");
            Calls.respond(exchange, failed, assigned(exchange, failed));
            return;
        }
        long connection = exchange.connectionState().number();
        if (connections.isReplaced(request.groupId(), request.memberId(), connection)) {
            // A client that does still use this connection opens a new one, and repeats its whole state there.
            exchange.close("a late heartbeat: its member has since got an assignment on a newer connection");
            return;
        }
        List<String> topics = request.subscribedTopicNames();
        String regex = request.subscribedTopicRegex();
        List<TopicPartitions> owned = request.topicPartitions();
        var heartbeat = new GroupEvent.ConsumerHeartbeat(
                groups.newToken(),
                request.groupId(),
                new GroupEvent.Identity(request.memberId(), request.instanceId()),
                request.memberEpoch(),
                Calls.client(exchange),
                request.rackId(),
                request.rebalanceTimeoutMs(),
                topics == null ? null : new TreeSet<>(topics),
                regex == null ? null : new ResolvedPattern(regex, new TreeSet<>()),
                request.serverAssignor(),
                owned == null ? null : flatten(owned));
        Calls.one(groups, exchange, heartbeat, response -> {
            if (response instanceof Response.Assigned assigned && assigned.assignment() != null) {
                connections.onAssigned(request.groupId(), assigned.memberId(), connection);
            }
            return assigned(exchange, response);
        });
    }

    private static SortedSet<PartitionId> flatten(List<TopicPartitions> topics) {
        SortedSet<PartitionId> all = new TreeSet<>();
        for (TopicPartitions topic : topics) {
            TopicId id = TopicId.of(topic.topicId());
            topic.partitions().forEach(index -> all.add(new PartitionId(id, index)));
        }
        return all;
    }

    private static ConsumerGroupHeartbeatMessages.Response assigned(Exchange<?> exchange, Response response) {
        if (!(response instanceof Response.Assigned assigned)) {
            return new ConsumerGroupHeartbeatMessages.Response(
                    Codes.error(ConsumerGroupHeartbeatMessages.API, exchange, response),
                    Codes.message(response),
                    null,
                    0,
                    0,
                    null);
        }
        return new ConsumerGroupHeartbeatMessages.Response(
                KafkaError.NONE,
                null,
                assigned.memberId(),
                assigned.epoch(),
                assigned.heartbeatIntervalMs(),
                Assignments.byId(assigned.assignment()));
    }

    void describe(
            ConsumerGroupDescribeMessages.Request request, Exchange<ConsumerGroupDescribeMessages.Response> exchange) {
        Caller caller = exchange.caller();
        Calls.each(
                exchange,
                Calls.distinct(request.groupIds()),
                (id, done) -> groups.call(caller, new GroupEvent.Describe(groups.newToken(), id), done),
                (id, response) -> response instanceof Response.ConsumerDescription group
                        ? described(caller, id, group, request.includeAuthorizedOperations())
                        : notDescribed(exchange, id, response),
                ConsumerGroupDescribeMessages.Response::new);
    }

    /** On GROUP_ID_NOT_FOUND an admin client tries DescribeGroups. */
    private static Group notDescribed(Exchange<?> exchange, String id, Response response) {
        Response.Failed failed = response instanceof Response.Failed refusal
                ? refusal
                : new Response.Failed(GroupError.GROUP_ID_NOT_FOUND, "the group does not use the consumer protocol");
        return new Group(
                Codes.error(ConsumerGroupDescribeMessages.API, exchange, failed),
                failed.message(),
                id,
                "",
                0,
                0,
                "",
                List.of(),
                Absent.AUTHORIZED_OPERATIONS);
    }

    private Group described(Caller caller, String id, Response.ConsumerDescription group, boolean withOperations) {
        return new Group(
                KafkaError.NONE,
                null,
                id,
                Codes.state(group.state()),
                group.head().epoch(),
                group.head().targetEpoch(),
                group.head().assignor(),
                group.members().entrySet().stream()
                        .map(each -> member(caller, each.getKey(), each.getValue()))
                        .toList(),
                withOperations ? AuthorizedOperations.ofGroup(caller, id) : Absent.AUTHORIZED_OPERATIONS);
    }

    private ConsumerGroupDescribeMessages.Member member(Caller caller, String id, ConsumerMember member) {
        return new ConsumerGroupDescribeMessages.Member(
                id,
                member.instanceId(),
                member.rackId(),
                member.ownership().epoch(),
                member.client().id(),
                Codes.host(member.client()),
                List.copyOf(member.subscription().topics()),
                member.subscription().pattern().regex(),
                Assignments.named(
                        metadata, caller, member.ownership().assigned().keySet()),
                Assignments.named(metadata, caller, member.target()),
                member.isGuest() ? CLASSIC_MEMBER : CONSUMER_MEMBER);
    }
}
