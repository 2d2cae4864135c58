package io.tidemark.client.group;

import io.tidemark.client.group.Heartbeat.PartitionId;
import io.tidemark.client.net.AdminRequest;
import io.tidemark.mapping.AdminMapper;
import io.tidemark.model.ErrorCode;
import io.tidemark.model.TopicPartition;
import io.tidemark.wire.v1.CommitOffsetsRequest;
import io.tidemark.wire.v1.FetchOffsetsRequest;
import io.tidemark.wire.v1.FindCoordinatorRequest;
import io.tidemark.wire.v1.GroupAssignment;
import io.tidemark.wire.v1.GroupHeartbeatRequest;
import io.tidemark.wire.v1.GroupOffset;
import io.tidemark.wire.v1.GroupPartitionResult;
import io.tidemark.wire.v1.GroupPartitions;
import io.tidemark.wire.v1.GroupServiceGrpc;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;

/** Builds the requests of a group's member for {@link GroupCalls}, and reads their responses. */
public final class GroupMapper {
    private GroupMapper() {}

    /** Gives the coordinator's broker id. */
    static AdminRequest<?, ?, Integer> findCoordinator(String group) {
        return new AdminRequest<>(
                GroupServiceGrpc.getFindCoordinatorMethod(),
                FindCoordinatorRequest.newBuilder().setGroup(group).build(),
                response -> response.getCoordinator().getId());
    }

    static AdminRequest<?, ?, Heartbeat.Response> heartbeat(Heartbeat heartbeat) {
        GroupMember.Settings settings = heartbeat.settings();
        GroupHeartbeatRequest.Builder request = GroupHeartbeatRequest.newBuilder()
                .setGroup(settings.group())
                .setMemberId(heartbeat.memberId())
                .setMemberEpoch(heartbeat.epoch())
                .setSequence(heartbeat.sequence())
                .setInstanceId(settings.instanceId().orElse(""))
                .setClientId(settings.clientId());
        Heartbeat.Subscription subscription = heartbeat.subscription();
        if (subscription != null) {
            request.setOwned(toWire(heartbeat.owned()))
                    .getSubscriptionBuilder()
                    .addAllTopics(subscription.topics())
                    .setPattern(subscription.pattern())
                    .setAssignor(settings.assignor())
                    .setRebalanceTimeoutMs((int) settings.rebalanceTimeout().toMillis());
        }
        return new AdminRequest<>(
                GroupServiceGrpc.getHeartbeatMethod(),
                request.build(),
                response -> new Heartbeat.Response(
                        response.getMemberEpoch(),
                        Duration.ofMillis(response.getHeartbeatIntervalMs()),
                        Duration.ofMillis(response.getSessionTimeoutMs()),
                        response.hasAssignment() ? fromWire(response.getAssignment()) : null));
    }

    /**
     * Gives the outcome for each partition.
     *
     * @param memberId empty, like the instance id, from a caller that is not a member
     */
    public static AdminRequest<?, ?, SortedMap<TopicPartition, ErrorCode>> commit(
            String group,
            String memberId,
            int epoch,
            String instanceId,
            SortedMap<TopicPartition, CommittedOffset> offsets) {
        return new AdminRequest<>(
                GroupServiceGrpc.getCommitOffsetsMethod(),
                commitRequest(new GroupMembership(group, memberId, epoch, instanceId), offsets),
                response -> results(response.getResultsList()));
    }

    static CommitOffsetsRequest commitRequest(
            GroupMembership member, SortedMap<TopicPartition, CommittedOffset> offsets) {
        CommitOffsetsRequest.Builder request = CommitOffsetsRequest.newBuilder()
                .setGroup(member.group())
                .setMemberId(member.memberId())
                .setMemberEpoch(member.epoch())
                .setInstanceId(member.instanceId());
        offsets.forEach((partition, offset) -> {
            GroupOffset.Builder wire = request.addOffsetsBuilder()
                    .setPartition(toWire(partition))
                    .setTopicId(offset.topicId())
                    .setOffset(offset.offset())
                    .setMetadata(offset.metadata());
            if (offset.leaderEpoch() >= 0) {
                wire.setLeaderEpoch(offset.leaderEpoch());
            }
        });
        return request.build();
    }

    /** Gives the offsets of those partitions that have one; of all partitions if none is named. */
    public static AdminRequest<?, ?, SortedMap<TopicPartition, CommittedOffset>> fetchOffsets(
            String group, Collection<TopicPartition> partitions) {
        return fetchOffsets(FetchOffsetsRequest.newBuilder().setGroup(group), partitions);
    }

    /** As {@link #fetchOffsets}, but refused with a retriable error while an open transaction has one of the offsets. */
    public static AdminRequest<?, ?, SortedMap<TopicPartition, CommittedOffset>> fetchStableOffsets(
            String group, Collection<TopicPartition> partitions) {
        return fetchOffsets(FetchOffsetsRequest.newBuilder().setGroup(group).setRequireStable(true), partitions);
    }

    private static AdminRequest<?, ?, SortedMap<TopicPartition, CommittedOffset>> fetchOffsets(
            FetchOffsetsRequest.Builder request, Collection<TopicPartition> partitions) {
        partitions.forEach(partition -> request.addPartitions(toWire(partition)));
        return new AdminRequest<>(GroupServiceGrpc.getFetchOffsetsMethod(), request.build(), response -> {
            SortedMap<TopicPartition, CommittedOffset> offsets = new TreeMap<>();
            for (GroupOffset each : response.getOffsetsList()) {
                offsets.put(
                        fromWire(each.getPartition()),
                        new CommittedOffset(
                                each.getTopicId(),
                                each.getOffset(),
                                each.hasLeaderEpoch() ? each.getLeaderEpoch() : -1,
                                each.getMetadata(),
                                each.getCommitTimeMs(),
                                each.getLink()));
            }
            return offsets;
        });
    }

    /** The outcome for each partition. */
    public static SortedMap<TopicPartition, ErrorCode> results(List<GroupPartitionResult> results) {
        SortedMap<TopicPartition, ErrorCode> errors = new TreeMap<>();
        for (GroupPartitionResult each : results) {
            errors.put(fromWire(each.getPartition()), error(each.getErrorValue()));
        }
        return errors;
    }

    /** The error with this number on the wire. */
    public static ErrorCode error(int code) {
        return AdminMapper.error(code);
    }

    private static GroupAssignment toWire(Collection<PartitionId> partitions) {
        GroupAssignment.Builder wire = GroupAssignment.newBuilder();
        SortedMap<String, GroupPartitions.Builder> topics = new TreeMap<>();
        partitions.forEach(each -> topics.computeIfAbsent(
                        each.topicId(), id -> wire.addTopicsBuilder().setTopicId(id))
                .addPartitions(each.partition()));
        return wire.build();
    }

    private static Heartbeat.Assignment fromWire(GroupAssignment wire) {
        Heartbeat.Assignment assignment = new Heartbeat.Assignment(new TreeSet<>(), new TreeMap<>());
        for (GroupPartitions topic : wire.getTopicsList()) {
            for (int number : topic.getPartitionsList()) {
                PartitionId id = new PartitionId(topic.getTopicId(), number);
                assignment.partitions().add(id);
                if (!topic.getTopic().isEmpty()) {
                    assignment.names().put(id, new TopicPartition(topic.getTopic(), number));
                }
            }
        }
        return assignment;
    }

    /** The partition in a request. */
    public static io.tidemark.wire.v1.TopicPartition toWire(TopicPartition partition) {
        return io.tidemark.wire.v1.TopicPartition.newBuilder()
                .setTopic(partition.topic())
                .setPartition(partition.partition())
                .build();
    }

    /** The partition of a response. */
    public static TopicPartition fromWire(io.tidemark.wire.v1.TopicPartition partition) {
        return new TopicPartition(partition.getTopic(), partition.getPartition());
    }
}
