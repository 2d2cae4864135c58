package io.tidemark.server.grpc.group;

import io.tidemark.groups.GroupEvent;
import io.tidemark.groups.GroupEvent.Commit;
import io.tidemark.groups.GroupEvent.Identity;
import io.tidemark.groups.GroupRecord.Client;
import io.tidemark.groups.GroupRecord.ResolvedPattern;
import io.tidemark.groups.PartitionId;
import io.tidemark.model.TopicId;
import io.tidemark.model.TopicPartition;
import io.tidemark.wire.v1.CommitOffsetsRequest;
import io.tidemark.wire.v1.DeleteOffsetsRequest;
import io.tidemark.wire.v1.FetchOffsetsRequest;
import io.tidemark.wire.v1.GroupAssignment;
import io.tidemark.wire.v1.GroupHeartbeatRequest;
import io.tidemark.wire.v1.GroupOffset;
import io.tidemark.wire.v1.GroupPartitions;
import java.util.List;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** Reads the requests of GroupService. Each method throws {@link IllegalArgumentException} for a malformed one. */
public final class GroupRequestMapper {
    /** A packed list counts as one entry in the listener's limit, so its length is bounded here. */
    static final int MAX_OWNED_PARTITIONS = 100_000;

    private GroupRequestMapper() {}

    static GroupEvent.ConsumerHeartbeat heartbeat(long token, GroupHeartbeatRequest request, String host) {
        GroupHeartbeatRequest.Subscription subscription = request.getSubscription();
        boolean subscribes = request.hasSubscription();
        require(!request.getMemberId().isEmpty(), "a heartbeat needs a member id");
        require(request.getSequence() >= 0, "the sequence must not be negative");
        require(!subscribes || subscription.getRebalanceTimeoutMs() > 0, "the rebalance timeout must be positive");
        return new GroupEvent.ConsumerHeartbeat(
                token,
                request.getGroup(),
                new Identity(request.getMemberId(), orNull(request.getInstanceId())),
                request.getMemberEpoch(),
                new Client(request.getClientId(), host),
                null,
                subscribes ? subscription.getRebalanceTimeoutMs() : -1,
                subscribes ? new TreeSet<>(subscription.getTopicsList()) : null,
                subscribes ? new ResolvedPattern(subscription.getPattern(), new TreeSet<>()) : null,
                orNull(subscription.getAssignor()),
                request.hasOwned() ? owned(request.getOwned()) : null,
                List.of(),
                request.getSequence());
    }

    public static GroupEvent.CommitOffsets commit(long token, CommitOffsetsRequest request) {
        SortedMap<TopicPartition, Commit> offsets = new TreeMap<>();
        for (GroupOffset each : request.getOffsetsList()) {
            require(each.getOffset() >= 0, "an offset must not be negative");
            offsets.put(
                    partition(each.getPartition()),
                    new Commit(
                            each.getOffset(),
                            each.hasLeaderEpoch() ? each.getLeaderEpoch() : -1,
                            each.getMetadata(),
                            each.getTopicId().isEmpty() ? null : TopicId.parse(each.getTopicId())));
        }
        boolean isMember = !request.getMemberId().isEmpty();
        require(!isMember || request.getMemberEpoch() >= 0, "a member's epoch must not be negative");
        return new GroupEvent.CommitOffsets(
                token,
                request.getGroup(),
                isMember ? new Identity(request.getMemberId(), orNull(request.getInstanceId())) : Identity.NONE,
                isMember ? request.getMemberEpoch() : -1,
                offsets);
    }

    static GroupEvent.FetchOffsets fetch(long token, FetchOffsetsRequest request) {
        return new GroupEvent.FetchOffsets(
                token,
                request.getGroup(),
                Identity.NONE,
                -1,
                request.getPartitionsCount() == 0 ? null : partitions(request.getPartitionsList()),
                request.getRequireStable());
    }

    static GroupEvent.DeleteOffsets delete(long token, DeleteOffsetsRequest request) {
        return new GroupEvent.DeleteOffsets(token, request.getGroup(), partitions(request.getPartitionsList()));
    }

    private static SortedSet<PartitionId> owned(GroupAssignment wire) {
        SortedSet<PartitionId> owned = new TreeSet<>();
        for (GroupPartitions topic : wire.getTopicsList()) {
            require(
                    owned.size() + topic.getPartitionsCount() <= MAX_OWNED_PARTITIONS,
                    "a heartbeat may name at most " + MAX_OWNED_PARTITIONS + " partitions");
            TopicId id = TopicId.parse(topic.getTopicId());
            topic.getPartitionsList().forEach(number -> owned.add(new PartitionId(id, number)));
        }
        return owned;
    }

    private static SortedSet<TopicPartition> partitions(List<io.tidemark.wire.v1.TopicPartition> wire) {
        SortedSet<TopicPartition> partitions = new TreeSet<>();
        wire.forEach(each -> partitions.add(partition(each)));
        return partitions;
    }

    private static TopicPartition partition(io.tidemark.wire.v1.TopicPartition wire) {
        return new TopicPartition(wire.getTopic(), wire.getPartition());
    }

    private static @Nullable String orNull(String text) {
        return text.isEmpty() ? null : text;
    }

    private static void require(boolean condition, String otherwise) {
        if (!condition) {
            throw new IllegalArgumentException(otherwise);
        }
    }
}
