package io.tidemark.server.kafka.groups;

import io.tidemark.groups.Bytes;
import io.tidemark.groups.GroupEvent;
import io.tidemark.groups.GroupEvent.Identity;
import io.tidemark.groups.GroupRecord.ClassicMember;
import io.tidemark.groups.GroupRecord.Protocol;
import io.tidemark.groups.GroupState;
import io.tidemark.groups.Response;
import io.tidemark.kafka.wire.ConsumerSubscription;
import io.tidemark.kafka.wire.KafkaError;
import io.tidemark.kafka.wire.WireReader;
import io.tidemark.kafka.wire.messages.Absent;
import io.tidemark.kafka.wire.messages.DescribeGroupsMessages;
import io.tidemark.kafka.wire.messages.HeartbeatMessages;
import io.tidemark.kafka.wire.messages.JoinGroupMessages;
import io.tidemark.kafka.wire.messages.LeaveGroupMessages;
import io.tidemark.kafka.wire.messages.SyncGroupMessages;
import io.tidemark.server.api.GroupApi;
import io.tidemark.server.api.mapping.Responses;
import io.tidemark.server.kafka.Exchange;
import io.tidemark.server.kafka.data.AuthorizedOperations;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** Serves the classic group protocol: JoinGroup, SyncGroup, Heartbeat, LeaveGroup and DescribeGroups. */
final class ClassicMembers {
    private static final byte[] NO_BYTES = {};
    private static final int FIRST_DESCRIBE_WITH_NOT_FOUND = 6;

    private final GroupApi groups;

    ClassicMembers(GroupApi groups) {
        this.groups = groups;
    }

    void join(JoinGroupMessages.Request request, Exchange<JoinGroupMessages.Response> exchange) {
        String memberId = request.memberId();
        var join = new GroupEvent.Join(
                groups.newToken(),
                request.groupId(),
                new Identity(memberId, request.groupInstanceId()),
                Calls.client(exchange),
                request.sessionTimeoutMs(),
                request.rebalanceTimeoutMs(),
                request.protocolType(),
                protocols(request),
                exchange.version() >= 4,
                exchange.version() >= 9);
        Calls.one(groups, exchange, join, response -> {
            if (response instanceof Response.MemberIdRequired required) {
                return notJoined(KafkaError.MEMBER_ID_REQUIRED, required.memberId());
            }
            return response instanceof Response.Joined joined
                    ? joined(joined)
                    : notJoined(Codes.error(JoinGroupMessages.API, exchange, response), memberId);
        });
    }

    /** Reads subscriptions only up to a total count, because a parsed name takes many times its bytes. */
    private static List<Protocol> protocols(JoinGroupMessages.Request request) {
        boolean isReadable = request.protocolType().equals(ConsumerSubscription.PROTOCOL_TYPE);
        List<Protocol> protocols = new ArrayList<>();
        int nameCount = 0;
        for (JoinGroupMessages.Protocol each : request.protocols()) {
            Optional<List<String>> topics = isReadable && nameCount < WireReader.MAX_ELEMENTS
                    ? ConsumerSubscription.topics(ByteBuffer.wrap(each.metadata()))
                    : Optional.empty();
            nameCount += topics.map(List::size).orElse(0);
            protocols.add(new Protocol(
                    each.name(),
                    new Bytes(each.metadata()),
                    topics.map(TreeSet::new).orElse(null)));
        }
        return protocols;
    }

    private static JoinGroupMessages.Response joined(Response.Joined joined) {
        return new JoinGroupMessages.Response(
                KafkaError.NONE,
                joined.generation(),
                joined.protocolType(),
                joined.protocol(),
                joined.leader(),
                joined.skipAssignment(),
                joined.memberId(),
                joined.members().stream()
                        .map(each -> new JoinGroupMessages.Member(
                                each.memberId(),
                                each.instanceId(),
                                each.metadata().toArray()))
                        .toList());
    }

    private static JoinGroupMessages.Response notJoined(KafkaError error, String memberId) {
        return new JoinGroupMessages.Response(error, -1, null, null, "", false, memberId, List.of());
    }

    void sync(SyncGroupMessages.Request request, Exchange<SyncGroupMessages.Response> exchange) {
        SortedMap<String, Bytes> assignments = new TreeMap<>();
        request.assignments().forEach(each -> assignments.put(each.memberId(), new Bytes(each.assignment())));
        var sync = new GroupEvent.Sync(
                groups.newToken(),
                request.groupId(),
                new Identity(request.memberId(), request.groupInstanceId()),
                request.generationId(),
                request.protocolType(),
                request.protocolName(),
                assignments);
        Calls.one(
                groups,
                exchange,
                sync,
                response -> response instanceof Response.Synced synced
                        ? new SyncGroupMessages.Response(
                                KafkaError.NONE,
                                synced.protocolType(),
                                synced.protocol(),
                                synced.assignment().toArray())
                        : new SyncGroupMessages.Response(
                                Codes.error(SyncGroupMessages.API, exchange, response), null, null, NO_BYTES));
    }

    void heartbeat(HeartbeatMessages.Request request, Exchange<HeartbeatMessages.Response> exchange) {
        Identity member = new Identity(request.memberId(), request.groupInstanceId());
        Calls.one(
                groups,
                exchange,
                new GroupEvent.Heartbeat(groups.newToken(), request.groupId(), member, request.generationId()),
                response -> new HeartbeatMessages.Response(Codes.error(HeartbeatMessages.API, exchange, response)));
    }

    void leave(LeaveGroupMessages.Request request, Exchange<LeaveGroupMessages.Response> exchange) {
        List<Identity> members = request.members().stream()
                .map(each -> new Identity(each.memberId(), each.groupInstanceId()))
                .toList();
        Calls.one(groups, exchange, new GroupEvent.Leave(groups.newToken(), request.groupId(), members), response -> {
            List<LeaveGroupMessages.MemberResult> results = new ArrayList<>();
            if (response instanceof Response.Left left) {
                for (int i = 0; i < members.size(); i++) {
                    results.add(new LeaveGroupMessages.MemberResult(
                            members.get(i).memberId(),
                            members.get(i).instanceId(),
                            Codes.error(left.errors().get(i))));
                }
            }
            return new LeaveGroupMessages.Response(Codes.error(LeaveGroupMessages.API, exchange, response), results);
        });
    }

    void describe(DescribeGroupsMessages.Request request, Exchange<DescribeGroupsMessages.Response> exchange) {
        Calls.each(
                exchange,
                Calls.distinct(request.groups()),
                (id, done) -> groups.call(exchange.caller(), new GroupEvent.Describe(groups.newToken(), id), done),
                (id, response) -> described(
                        id,
                        response,
                        exchange,
                        request.includeAuthorizedOperations()
                                ? AuthorizedOperations.ofGroup(exchange.caller(), id)
                                : Absent.AUTHORIZED_OPERATIONS),
                DescribeGroupsMessages.Response::new);
    }

    /** A group that is missing, or is not classic, is "Dead". From version 6 it is an error too (KIP-1043). */
    private static DescribeGroupsMessages.Group described(
            String id, Response response, Exchange<?> exchange, int operations) {
        if (!(response instanceof Response.ClassicDescription group)) {
            KafkaError error = Codes.error(DescribeGroupsMessages.API, exchange, response);
            if (error != KafkaError.NONE && error != KafkaError.GROUP_ID_NOT_FOUND) {
                return notDescribed(id, error, Codes.message(response), "", Absent.AUTHORIZED_OPERATIONS);
            }
            String why = "group " + id + (error == KafkaError.NONE ? " is not a classic group" : " does not exist");
            return exchange.version() >= FIRST_DESCRIBE_WITH_NOT_FOUND
                    ? notDescribed(
                            id,
                            KafkaError.GROUP_ID_NOT_FOUND,
                            Responses.brief(why),
                            "Dead",
                            Absent.AUTHORIZED_OPERATIONS)
                    : notDescribed(id, KafkaError.NONE, null, "Dead", operations);
        }
        // During a rebalance the protocol, metadata and assignments may be of different generations.
        boolean isStable = group.state() == GroupState.STABLE;
        List<DescribeGroupsMessages.Member> members = new ArrayList<>();
        group.members()
                .forEach((memberId, member) -> members.add(new DescribeGroupsMessages.Member(
                        memberId,
                        member.instanceId(),
                        member.client().id(),
                        Codes.host(member.client()),
                        isStable ? metadata(member, group.protocol()) : NO_BYTES,
                        isStable ? member.assignment().toArray() : NO_BYTES)));
        return new DescribeGroupsMessages.Group(
                KafkaError.NONE,
                null,
                id,
                Codes.state(group.state()),
                group.protocolType(),
                isStable ? group.protocol() : "",
                members,
                operations);
    }

    private static DescribeGroupsMessages.Group notDescribed(
            String id, KafkaError error, @Nullable String message, String state, int operations) {
        return new DescribeGroupsMessages.Group(error, message, id, state, "", "", List.of(), operations);
    }

    private static byte[] metadata(ClassicMember member, String protocol) {
        return member.protocols().stream()
                .filter(each -> each.name().equals(protocol))
                .map(each -> each.metadata().toArray())
                .findFirst()
                .orElse(NO_BYTES);
    }
}
