package io.tidemark.server.grpc.group;

import io.tidemark.groups.GroupError;
import io.tidemark.groups.GroupRecord.Client;
import io.tidemark.groups.PartitionId;
import io.tidemark.groups.Response;
import io.tidemark.groups.ShareResponse;
import io.tidemark.kafka.wire.ConsumerAssignment;
import io.tidemark.kafka.wire.ConsumerSubscription;
import io.tidemark.model.BrokerRegistration;
import io.tidemark.model.ErrorCode;
import io.tidemark.model.TopicId;
import io.tidemark.model.TopicPartition;
import io.tidemark.server.api.Caller;
import io.tidemark.server.api.ClusterMetadata;
import io.tidemark.server.api.MetadataApi;
import io.tidemark.server.api.TopicSelection;
import io.tidemark.server.api.mapping.ErrorCodes;
import io.tidemark.server.api.mapping.Responses;
import io.tidemark.server.grpc.data.MetadataMapper;
import io.tidemark.wire.v1.DescribeGroupResponse;
import io.tidemark.wire.v1.FetchOffsetsResponse;
import io.tidemark.wire.v1.FindCoordinatorResponse;
import io.tidemark.wire.v1.GroupAssignment;
import io.tidemark.wire.v1.GroupHeartbeatResponse;
import io.tidemark.wire.v1.GroupOffset;
import io.tidemark.wire.v1.GroupPartitionResult;
import io.tidemark.wire.v1.GroupProtocol;
import io.tidemark.wire.v1.GroupState;
import io.tidemark.wire.v1.ListGroupsResponse;
import java.nio.ByteBuffer;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Writes the responses of GroupService. */
public final class GroupResponseMapper {
    private GroupResponseMapper() {}

    public static ErrorCode error(GroupError error) {
        return ErrorCodes.ofGroup(error);
    }

    public static FindCoordinatorResponse located(MetadataApi metadata, Caller caller, int brokerId) {
        ClusterMetadata cluster = metadata.lookUp(caller, new TopicSelection.ByName(List.of()));
        BrokerRegistration broker = cluster.brokers().get(brokerId);
        return broker == null
                ? Responses.withError(
                        FindCoordinatorResponse.getDefaultInstance(),
                        ErrorCode.COORDINATOR_NOT_AVAILABLE,
                        "the coordinator, broker " + brokerId + ", is not up")
                : FindCoordinatorResponse.newBuilder()
                        .setCoordinator(MetadataMapper.toWire(broker, cluster.drained()))
                        .build();
    }

    static GroupHeartbeatResponse assigned(Response.Assigned assigned, Function<TopicId, String> names) {
        GroupHeartbeatResponse.Builder wire = GroupHeartbeatResponse.newBuilder()
                .setMemberEpoch(assigned.epoch())
                .setHeartbeatIntervalMs(assigned.heartbeatIntervalMs())
                .setSessionTimeoutMs(assigned.sessionTimeoutMs());
        if (assigned.assignment() != null) {
            wire.setAssignment(assignment(assigned.assignment(), names));
        }
        return wire.build();
    }

    public static List<GroupPartitionResult> results(Response.PartitionResults results) {
        return results.errors().entrySet().stream()
                .map(each -> GroupPartitionResult.newBuilder()
                        .setPartition(partition(each.getKey()))
                        .setError(ErrorCodes.toWire(error(each.getValue())))
                        .build())
                .toList();
    }

    /** A partition that was left out would look as if it had no offset, so one that is refused or unstable fails the request. */
    static FetchOffsetsResponse fetched(Response.Fetched fetched) {
        if (!fetched.refused().isEmpty()) {
            return Responses.withError(
                    FetchOffsetsResponse.getDefaultInstance(),
                    ErrorCode.AUTHORIZATION_FAILED,
                    "the ACLs do not allow DESCRIBE on topic "
                            + fetched.refused().first().topic());
        } else if (!fetched.unstable().isEmpty()) {
            return Responses.withError(
                    FetchOffsetsResponse.getDefaultInstance(),
                    ErrorCode.UNSTABLE_OFFSET_COMMIT,
                    "an open transaction has an offset for "
                            + fetched.unstable().first());
        }
        FetchOffsetsResponse.Builder wire = FetchOffsetsResponse.newBuilder();
        fetched.offsets().forEach((partition, offset) -> {
            GroupOffset.Builder each = wire.addOffsetsBuilder()
                    .setPartition(partition(partition))
                    .setTopicId(offset.topicId().toString())
                    .setOffset(offset.offset())
                    .setMetadata(offset.metadata())
                    .setCommitTimeMs(offset.commitTimeMs())
                    .setLink(offset.link());
            if (offset.leaderEpoch() >= 0) {
                each.setLeaderEpoch(offset.leaderEpoch());
            }
        });
        return wire.build();
    }

    static ListGroupsResponse listed(Response.Listed listed) {
        ListGroupsResponse.Builder wire = ListGroupsResponse.newBuilder();
        listed.groups()
                .forEach(group -> wire.addGroupsBuilder()
                        .setGroup(group.group())
                        .setProtocol(GroupProtocol.valueOf(
                                "GROUP_PROTOCOL_" + group.type().name()))
                        .setProtocolType(group.protocolType())
                        .setState(state(group.state())));
        return wire.build();
    }

    static DescribeGroupResponse described(Response.ConsumerDescription group, Function<TopicId, String> names) {
        DescribeGroupResponse.Builder wire = DescribeGroupResponse.newBuilder()
                .setProtocol(GroupProtocol.GROUP_PROTOCOL_CONSUMER)
                .setProtocolType(ConsumerSubscription.PROTOCOL_TYPE)
                .setState(state(group.state()))
                .setEpoch(group.head().epoch())
                .setAssignor(group.head().assignor());
        group.members().forEach((id, member) -> {
            SortedSet<PartitionId> held =
                    new TreeSet<>(member.ownership().assigned().keySet());
            held.addAll(member.ownership().revoking().keySet());
            addMember(wire, id, member.instanceId(), member.client())
                    .setMemberEpoch(member.ownership().epoch())
                    .addAllTopics(member.subscription().topics())
                    .setGuest(member.isGuest())
                    .setPattern(member.subscription().pattern().regex())
                    .setAssignment(assignment(held, names))
                    .setTarget(assignment(member.target(), names));
        });
        return wire.build();
    }

    /** @param visible whether the caller may see a topic; the request layer cannot filter what is encoded */
    static DescribeGroupResponse described(Response.ClassicDescription group, Predicate<String> visible) {
        DescribeGroupResponse.Builder wire = DescribeGroupResponse.newBuilder()
                .setProtocol(GroupProtocol.GROUP_PROTOCOL_CLASSIC)
                .setProtocolType(group.protocolType())
                .setState(state(group.state()))
                .setEpoch(group.generation())
                .setAssignor(group.protocol());
        group.members().forEach((id, member) -> {
            DescribeGroupResponse.Member.Builder each =
                    addMember(wire, id, member.instanceId(), member.client()).setMemberEpoch(group.generation());
            if (!group.protocolType().equals(ConsumerSubscription.PROTOCOL_TYPE)) {
                return;
            }
            member.protocols().stream()
                    .flatMap(protocol ->
                            ConsumerSubscription.topics(
                                    ByteBuffer.wrap(protocol.metadata().toArray()))
                                    .stream())
                    .flatMap(List::stream)
                    .distinct()
                    .filter(visible)
                    .sorted()
                    .forEach(each::addTopics);
            ConsumerAssignment.read(ByteBuffer.wrap(member.assignment().toArray())).stream()
                    .filter(topic -> visible.test(topic.topic()))
                    .forEach(topic -> each.getAssignmentBuilder()
                            .addTopicsBuilder()
                            .setTopic(topic.topic())
                            .addAllPartitions(topic.partitions()));
        });
        return wire.build();
    }

    static DescribeGroupResponse described(ShareResponse.ShareDescription queue, Function<TopicId, String> names) {
        DescribeGroupResponse.Builder wire = DescribeGroupResponse.newBuilder()
                .setProtocol(GroupProtocol.GROUP_PROTOCOL_SHARE)
                .setProtocolType("share")
                .setState(state(queue.state()))
                .setEpoch(queue.epoch());
        queue.members()
                .forEach((id, member) -> addMember(wire, id, null, member.client())
                        .setMemberEpoch(member.epoch())
                        .addAllTopics(member.topics())
                        .setAssignment(assignment(member.assignment(), names)));
        return wire.build();
    }

    private static DescribeGroupResponse.Member.Builder addMember(
            DescribeGroupResponse.Builder group, String id, @Nullable String instanceId, Client client) {
        return group.addMembersBuilder()
                .setMemberId(id)
                .setInstanceId(Objects.requireNonNullElse(instanceId, ""))
                .setClientId(client.id())
                .setHost(client.host());
    }

    private static GroupAssignment assignment(Collection<PartitionId> partitions, Function<TopicId, String> names) {
        GroupAssignment.Builder wire = GroupAssignment.newBuilder();
        PartitionId.byTopic(partitions)
                .forEach((id, numbers) -> wire.addTopicsBuilder()
                        .setTopic(names.apply(id))
                        .setTopicId(id.toString())
                        .addAllPartitions(numbers));
        return wire.build();
    }

    private static GroupState state(io.tidemark.groups.GroupState state) {
        return GroupState.valueOf("GROUP_STATE_" + state.name());
    }

    private static io.tidemark.wire.v1.TopicPartition partition(TopicPartition partition) {
        return io.tidemark.wire.v1.TopicPartition.newBuilder()
                .setTopic(partition.topic())
                .setPartition(partition.partition())
                .build();
    }
}
