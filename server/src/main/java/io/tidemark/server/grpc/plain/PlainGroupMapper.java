package io.tidemark.server.grpc.plain;

import static io.tidemark.server.grpc.plain.PlainMapper.require;

import io.tidemark.groups.GroupSettings;
import io.tidemark.mapping.AdminMapper;
import io.tidemark.model.TopicPartition;
import io.tidemark.server.grpc.MalformedRequestException;
import io.tidemark.wire.v1.Ack;
import io.tidemark.wire.v1.GroupSubscription;
import io.tidemark.wire.v1.SubscribeGroupResponse;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;

/** The messages of {@code SubscribeGroup}. An invalid request is a {@link MalformedRequestException}. */
final class PlainGroupMapper {
    private static final int MAX_TOPICS = 1000;
    static final int MAX_ID_LENGTH = 200;
    private static final int DEFAULT_REVOKE_MS = 10_000;
    private static final int MAX_REVOKE_MS = 300_000;
    private static final int DEFAULT_ACK_MS = 300_000;

    private PlainGroupMapper() {}

    /** @param host of the caller. The coordinator sees the serving broker's, so this one travels in the client id. */
    static Plain.GroupSelection selection(GroupSubscription wire, String host) {
        requireNames(wire.getGroup(), wire.getTopicsList());
        require(wire.getCreditBytes() >= 0, "credit_bytes must not be negative");
        require(
                Math.max(wire.getClientId().length(), wire.getPreviousMemberId().length()) <= MAX_ID_LENGTH,
                "client_id and previous_member_id have at most " + MAX_ID_LENGTH + " characters");
        require(!wire.getFrom().hasOffset(), "from must be an edge or a timestamp, not an offset");
        int revokeMs = wire.hasRevokeTimeoutMs() ? wire.getRevokeTimeoutMs() : DEFAULT_REVOKE_MS;
        require(revokeMs >= 0 && revokeMs <= MAX_REVOKE_MS, "revoke_timeout_ms must be 0 to " + MAX_REVOKE_MS);
        return new Plain.GroupSelection(
                wire.getGroup(),
                new TreeSet<>(wire.getTopicsList()),
                wire.hasFrom() ? PlainMapper.place(wire.getFrom()) : Plain.Place.Edge.EARLIEST,
                clientId(wire.getClientId(), host),
                wire.getPreviousMemberId(),
                new Plain.GroupSelection.Timeouts(Duration.ofMillis(revokeMs), ackTimeout(wire.getAckTimeoutMs())),
                PlainMapper.isolation(wire.getIsolation()));
    }

    static void requireNames(String group, List<String> topics) {
        require(
                !group.isEmpty() && group.length() <= GroupSettings.MAX_ID_LENGTH,
                "group must have 1 to " + GroupSettings.MAX_ID_LENGTH + " characters");
        require(!topics.isEmpty() && topics.size() <= MAX_TOPICS, "topics must name 1 to " + MAX_TOPICS + " topics");
        topics.forEach(PlainMapper::requireTopic);
    }

    static String clientId(String given, String host) {
        return (given.isEmpty() ? "plain" : given) + "@" + host;
    }

    static Duration ackTimeout(int givenMs) {
        require(givenMs >= 0, "ack_timeout_ms must not be negative");
        return Duration.ofMillis(givenMs == 0 ? DEFAULT_ACK_MS : givenMs);
    }

    static TopicPartition partition(Ack wire) {
        PlainMapper.requireTopic(wire.getTopic());
        require(wire.getPartition() >= 0, "partition must not be negative");
        require(wire.getNextOffset() >= 0, "next_offset must not be negative");
        return new TopicPartition(wire.getTopic(), wire.getPartition());
    }

    static SubscribeGroupResponse assigned(Collection<TopicPartition> partitions, String memberId) {
        SubscribeGroupResponse.Builder response = SubscribeGroupResponse.newBuilder();
        var assigned = response.getAssignedBuilder().setMemberId(memberId);
        partitions.forEach(partition -> assigned.addPartitions(AdminMapper.toWire(partition)));
        return response.build();
    }

    static SubscribeGroupResponse revoked(Collection<TopicPartition> partitions, boolean lost) {
        SubscribeGroupResponse.Builder response = SubscribeGroupResponse.newBuilder();
        var revoked = response.getRevokedBuilder().setLost(lost);
        partitions.forEach(partition -> revoked.addPartitions(AdminMapper.toWire(partition)));
        return response.build();
    }

    static SubscribeGroupResponse committed(Map<TopicPartition, Long> offsets) {
        SubscribeGroupResponse.Builder response = SubscribeGroupResponse.newBuilder();
        offsets.forEach((partition, offset) -> response.getCommittedBuilder()
                .addOffsetsBuilder()
                .setTopic(partition.topic())
                .setPartition(partition.partition())
                .setNextOffset(offset));
        return response.build();
    }

    static SubscribeGroupResponse records(Plain.Slice slice) {
        return SubscribeGroupResponse.newBuilder()
                .setRecords(PlainMapper.toWire(slice).toBuilder()
                        .setTopic(slice.partition().topic()))
                .build();
    }
}
