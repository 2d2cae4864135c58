package io.tidemark.mapping;

import io.tidemark.model.BrokerReplicas;
import io.tidemark.model.TopicPartition;
import io.tidemark.wire.v1.DescribeReplicasResponse;
import java.util.Optional;

/** What a broker holds, between value and message. */
public final class ReplicasMapper {
    private ReplicasMapper() {}

    /** The broker's answer. */
    public static DescribeReplicasResponse toWire(BrokerReplicas held) {
        DescribeReplicasResponse.Builder wire =
                DescribeReplicasResponse.newBuilder().setBrokerId(held.brokerId());
        for (BrokerReplicas.Directory each : held.directories()) {
            wire.addDirectoriesBuilder()
                    .setPath(each.path())
                    .setTotalBytes(each.totalBytes())
                    .setUsableBytes(each.usableBytes())
                    .setDeletingBytes(each.deletingBytes())
                    .setLow(each.low());
        }
        for (BrokerReplicas.Replica each : held.replicas()) {
            DescribeReplicasResponse.Replica.Builder replica = wire.addReplicasBuilder()
                    .setPartition(AdminMapper.toWire(each.partition()))
                    .setDirectory(each.directory())
                    .setRole(DescribeReplicasResponse.Role.valueOf("ROLE_" + each.role()))
                    .setSizeBytes(each.sizeBytes())
                    .setEndPosition(each.endPosition())
                    .setLogEndOffset(each.logEndOffset())
                    .setHighWatermark(each.highWatermark())
                    .setReadBytes(each.readBytes())
                    .setThrottled(each.throttled());
            each.tier()
                    .ifPresent(tier -> replica.getTierBuilder()
                            .setLogStartOffset(tier.logStartOffset())
                            .setLocalStartOffset(tier.localStartOffset())
                            .setTailBytes(tier.tailBytes())
                            .setSizeBytes(tier.sizeBytes()));
            for (BrokerReplicas.FollowerLag lag : each.followers()) {
                replica.addFollowersBuilder()
                        .setBrokerId(lag.brokerId())
                        .setOffsets(lag.offsets())
                        .setBytes(lag.bytes())
                        .setMillis(lag.millis());
            }
        }
        return wire.build();
    }

    /** What an answer without an error says. */
    public static BrokerReplicas fromWire(DescribeReplicasResponse wire) {
        return new BrokerReplicas(
                wire.getBrokerId(),
                wire.getDirectoriesList().stream()
                        .map(each -> new BrokerReplicas.Directory(
                                each.getPath(),
                                each.getTotalBytes(),
                                each.getUsableBytes(),
                                each.getLow(),
                                each.getDeletingBytes()))
                        .toList(),
                wire.getReplicasList().stream().map(ReplicasMapper::replica).toList());
    }

    private static BrokerReplicas.Replica replica(DescribeReplicasResponse.Replica wire) {
        TopicPartition name = AdminMapper.fromWire(wire.getPartition());
        // The controller holds the reports of all brokers at once, and much of their size would be repeated names.
        return new BrokerReplicas.Replica(
                new TopicPartition(name.topic().intern(), name.partition()),
                wire.getDirectory().intern(),
                NewerConstants.constant(wire.getRole(), BrokerReplicas.Role.FOLLOWER),
                wire.getSizeBytes(),
                wire.getEndPosition(),
                wire.getLogEndOffset(),
                wire.getHighWatermark(),
                wire.getThrottled(),
                wire.getFollowersList().stream()
                        .map(lag -> new BrokerReplicas.FollowerLag(
                                lag.getBrokerId(), lag.getOffsets(), lag.getBytes(), lag.getMillis()))
                        .toList(),
                wire.hasTier() ? Optional.of(tier(wire.getTier())) : Optional.empty(),
                wire.getReadBytes());
    }

    private static BrokerReplicas.Tier tier(DescribeReplicasResponse.Tier wire) {
        return new BrokerReplicas.Tier(
                wire.getLogStartOffset(), wire.getLocalStartOffset(), wire.getTailBytes(), wire.getSizeBytes());
    }
}
