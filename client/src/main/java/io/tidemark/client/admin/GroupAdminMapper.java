package io.tidemark.client.admin;

import io.tidemark.client.admin.CoordinatorCalls.BrokerList;
import io.tidemark.client.group.GroupMapper;
import io.tidemark.client.net.AdminRequest;
import io.tidemark.model.ErrorCode;
import io.tidemark.model.TopicPartition;
import io.tidemark.wire.v1.DeleteGroupRequest;
import io.tidemark.wire.v1.DeleteOffsetsRequest;
import io.tidemark.wire.v1.DescribeGroupRequest;
import io.tidemark.wire.v1.DescribeGroupResponse;
import io.tidemark.wire.v1.DescribeLagRequest;
import io.tidemark.wire.v1.GroupAssignment;
import io.tidemark.wire.v1.GroupProtocol;
import io.tidemark.wire.v1.GroupServiceGrpc;
import io.tidemark.wire.v1.GroupState;
import io.tidemark.wire.v1.LagServiceGrpc;
import io.tidemark.wire.v1.ListGroupsRequest;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeSet;

/** Builds the requests of {@link GroupAdmin}, and reads their responses. */
final class GroupAdminMapper {
    private GroupAdminMapper() {}

    static AdminRequest<?, ?, BrokerList<GroupDescription.Summary>> list() {
        return new AdminRequest<>(
                GroupServiceGrpc.getListGroupsMethod(),
                ListGroupsRequest.getDefaultInstance(),
                response -> new BrokerList<>(
                        response.getGroupsList().stream()
                                .map(each -> summary(
                                        each.getGroup(), each.getProtocol(), each.getProtocolType(), each.getState()))
                                .toList(),
                        false));
    }

    static AdminRequest<?, ?, GroupDescription> describe(String group) {
        return new AdminRequest<>(
                GroupServiceGrpc.getDescribeGroupMethod(),
                DescribeGroupRequest.newBuilder().setGroup(group).build(),
                response -> new GroupDescription(
                        summary(group, response.getProtocol(), response.getProtocolType(), response.getState()),
                        response.getEpoch(),
                        response.getAssignor(),
                        response.getMembersList().stream()
                                .map(GroupAdminMapper::member)
                                .toList()));
    }

    static AdminRequest<?, ?, List<PartitionLag>> lag(String group) {
        return new AdminRequest<>(
                LagServiceGrpc.getDescribeLagMethod(),
                DescribeLagRequest.newBuilder().setGroup(group).build(),
                response -> response.getPartitionsList().stream()
                        .map(GroupAdminMapper::fromWire)
                        .toList());
    }

    static AdminRequest<?, ?, SortedMap<TopicPartition, ErrorCode>> deleteOffsets(
            String group, Collection<TopicPartition> partitions) {
        DeleteOffsetsRequest.Builder request = DeleteOffsetsRequest.newBuilder().setGroup(group);
        partitions.forEach(partition -> request.addPartitions(GroupMapper.toWire(partition)));
        return new AdminRequest<>(
                GroupServiceGrpc.getDeleteOffsetsMethod(),
                request.build(),
                response -> GroupMapper.results(response.getResultsList()));
    }

    static AdminRequest<?, ?, String> delete(String group) {
        return new AdminRequest<>(
                GroupServiceGrpc.getDeleteGroupMethod(),
                DeleteGroupRequest.newBuilder().setGroup(group).build(),
                response -> group);
    }

    static PartitionLag fromWire(io.tidemark.wire.v1.PartitionLag wire) {
        return new PartitionLag(
                GroupMapper.fromWire(wire.getPartition()),
                GroupMapper.error(wire.getErrorValue()),
                wire.getCommittedOffset(),
                wire.getLogStartOffset(),
                wire.getHighWatermark(),
                wire.getLagRecords(),
                wire.getLagMs());
    }

    private static GroupDescription.Summary summary(
            String group, GroupProtocol protocol, String type, GroupState state) {
        return new GroupDescription.Summary(
                group,
                constant(GroupDescription.Protocol.UNKNOWN, "GROUP_PROTOCOL_", protocol),
                type,
                constant(GroupDescription.State.UNKNOWN, "GROUP_STATE_", state));
    }

    private static <E extends Enum<E>> E constant(E unknown, String prefix, Enum<?> wire) {
        return Arrays.stream(unknown.getDeclaringClass().getEnumConstants())
                .filter(each -> wire.name().equals(prefix + each.name()))
                .findFirst()
                .orElse(unknown);
    }

    private static GroupDescription.Member member(DescribeGroupResponse.Member wire) {
        return new GroupDescription.Member(
                wire.getMemberId(),
                wire.getInstanceId(),
                wire.getClientId(),
                wire.getHost(),
                wire.getMemberEpoch(),
                List.copyOf(wire.getTopicsList()),
                wire.getPattern(),
                partitions(wire.getAssignment()),
                partitions(wire.getTarget()),
                wire.getGuest());
    }

    /** Leaves out deleted topics, which have no name, and negative numbers, which a classic leader may assign. */
    private static SortedSet<TopicPartition> partitions(GroupAssignment wire) {
        SortedSet<TopicPartition> partitions = new TreeSet<>();
        wire.getTopicsList().stream()
                .filter(topic -> !topic.getTopic().isEmpty())
                .forEach(topic -> topic.getPartitionsList().stream()
                        .filter(number -> number >= 0)
                        .forEach(number -> partitions.add(new TopicPartition(topic.getTopic(), number))));
        return partitions;
    }
}
