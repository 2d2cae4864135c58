package io.tidemark.server.kafka.groups;

import io.tidemark.groups.GroupError;
import io.tidemark.groups.GroupEvent;
import io.tidemark.groups.Response;
import io.tidemark.groups.ShareRequest;
import io.tidemark.groups.ShareResponse;
import io.tidemark.kafka.wire.KafkaError;
import io.tidemark.kafka.wire.messages.Absent;
import io.tidemark.kafka.wire.messages.ShareGroupDescribeMessages;
import io.tidemark.kafka.wire.messages.ShareGroupDescribeMessages.Group;
import io.tidemark.kafka.wire.messages.ShareGroupHeartbeatMessages;
import io.tidemark.server.api.Caller;
import io.tidemark.server.api.GroupApi;
import io.tidemark.server.api.MetadataApi;
import io.tidemark.server.kafka.Exchange;
import io.tidemark.server.kafka.data.AuthorizedOperations;
import java.util.List;
import java.util.TreeSet;

/** Serves ShareGroupHeartbeat and ShareGroupDescribe. */
final class ShareMembers {
    /** Kafka's name for its only one. */
    private static final String ASSIGNOR = "simple";

    private final GroupApi groups;
    private final MetadataApi metadata;
    private final MemberConnections connections = new MemberConnections();

    ShareMembers(GroupApi groups, MetadataApi metadata) {
        this.groups = groups;
        this.metadata = metadata;
    }

    void heartbeat(
            ShareGroupHeartbeatMessages.Request request, Exchange<ShareGroupHeartbeatMessages.Response> exchange) {
        if (request.groupId().isEmpty() || request.memberId().isEmpty() || "".equals(request.rackId())) {
            var failed = new Response.Failed(GroupError.INVALID_REQUEST, "the group, member or rack id is empty");
            Calls.respond(exchange, failed, assigned(exchange, failed));
            return;
        }
        long connection = exchange.connectionState().number();
        if (connections.isReplaced(request.groupId(), request.memberId(), connection)) {
            // It could bring back a subscription that the member has changed since.
            exchange.close("a late heartbeat: its member has since got an assignment on a newer connection");
            return;
        }
        List<String> topics = request.subscribedTopicNames();
        var heartbeat = new ShareRequest.ShareHeartbeat(
                groups.newToken(),
                request.groupId(),
                request.memberId(),
                request.memberEpoch(),
                Calls.client(exchange),
                request.rackId(),
                topics == null ? null : new TreeSet<>(topics),
                false);
        Calls.one(groups, exchange, heartbeat, response -> {
            if (response instanceof Response.Assigned assigned && assigned.assignment() != null) {
                connections.onAssigned(request.groupId(), assigned.memberId(), connection);
            }
            return assigned(exchange, response);
        });
    }

    private static ShareGroupHeartbeatMessages.Response assigned(Exchange<?> exchange, Response response) {
        KafkaError error = Codes.error(ShareGroupHeartbeatMessages.API, exchange, response);
        return response instanceof Response.Assigned assigned
                ? new ShareGroupHeartbeatMessages.Response(
                        error,
                        null,
                        assigned.memberId(),
                        assigned.epoch(),
                        assigned.heartbeatIntervalMs(),
                        Assignments.byId(assigned.assignment()))
                : new ShareGroupHeartbeatMessages.Response(error, Codes.message(response), null, 0, 0, null);
    }

    void describe(ShareGroupDescribeMessages.Request request, Exchange<ShareGroupDescribeMessages.Response> exchange) {
        Caller caller = exchange.caller();
        Calls.each(
                exchange,
                Calls.distinct(request.groupIds()),
                (id, done) -> groups.call(caller, new GroupEvent.Describe(groups.newToken(), id), done),
                (id, response) -> response instanceof ShareResponse.ShareDescription group
                        ? described(caller, id, group, request.includeAuthorizedOperations())
                        : notDescribed(exchange, id, response),
                ShareGroupDescribeMessages.Response::new);
    }

    private static Group notDescribed(Exchange<?> exchange, String id, Response response) {
        Response.Failed failed = response instanceof Response.Failed refusal
                ? refusal
                : new Response.Failed(GroupError.GROUP_ID_NOT_FOUND, "the group is not a share group");
        KafkaError error = Codes.error(ShareGroupDescribeMessages.API, exchange, failed);
        return new Group(error, failed.message(), id, "", 0, 0, "", List.of(), Absent.AUTHORIZED_OPERATIONS);
    }

    private Group described(Caller caller, String id, ShareResponse.ShareDescription group, boolean withOperations) {
        return new Group(
                KafkaError.NONE,
                null,
                id,
                Codes.state(group.state()),
                group.epoch(),
                group.epoch(),
                ASSIGNOR,
                group.members().entrySet().stream()
                        .map(each -> member(caller, each.getKey(), each.getValue()))
                        .toList(),
                withOperations ? AuthorizedOperations.ofGroup(caller, id) : Absent.AUTHORIZED_OPERATIONS);
    }

    private ShareGroupDescribeMessages.Member member(Caller caller, String id, ShareResponse.Member member) {
        return new ShareGroupDescribeMessages.Member(
                id,
                member.rackId(),
                member.epoch(),
                member.client().id(),
                Codes.host(member.client()),
                List.copyOf(member.topics()),
                Assignments.named(metadata, caller, member.assignment()));
    }
}
