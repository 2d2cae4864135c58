package io.tidemark.replication;

import io.tidemark.core.io.Files;
import io.tidemark.core.log.Log;
import io.tidemark.core.log.LogEnd;
import io.tidemark.core.log.LogRegistry;
import io.tidemark.model.BrokerReplicas;
import io.tidemark.model.BrokerReplicas.FollowerLag;
import io.tidemark.model.BrokerReplicas.Role;
import io.tidemark.model.PartitionState;
import io.tidemark.model.TopicPartition;
import io.tidemark.replication.internal.tier.TierRange;
import io.tidemark.replication.partition.Partition;
import io.tidemark.replication.partition.ReplicaTier;
import io.tidemark.replication.space.DiskLevel;
import io.tidemark.replication.space.DiskLevels;
import io.tidemark.replication.throttle.ReplicationThrottle;
import io.tidemark.runtime.Clock;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/** Tells operators what this broker holds. Thread-safe. */
public final class ReplicaInventory {
    private static final long UNKNOWN = -1;

    private final int brokerId;
    private final LogRegistry logs;
    private final PartitionTable partitions;
    private final ReplicationThrottle throttle;
    private final DiskLevels disks;
    private final Clock clock;

    ReplicaInventory(
            int brokerId,
            LogRegistry logs,
            PartitionTable partitions,
            ReplicationThrottle throttle,
            DiskLevels disks,
            Clock clock) {
        this.brokerId = brokerId;
        this.logs = logs;
        this.partitions = partitions;
        this.throttle = throttle;
        this.disks = disks;
        this.clock = clock;
    }

    /** Every directory and every log, each as of its own moment. Waits for locks and the disk: not for a listener's loops. */
    public BrokerReplicas take(Files files) {
        // Logs, then deleted logs, then free space: bytes on their way out are never missed.
        List<BrokerReplicas.Replica> replicas =
                logs.logs().stream().map(this::replica).toList();
        return new BrokerReplicas(
                brokerId,
                logs.directories().stream().map(path -> directory(files, path)).toList(),
                replicas);
    }

    private BrokerReplicas.Directory directory(Files files, Path path) {
        boolean low = disks.of(path) != DiskLevel.OK;
        long deleting = logs.deletingBytes(path);
        try {
            return new BrokerReplicas.Directory(
                    path.toString(), files.totalSpaceBytes(path), files.freeSpaceBytes(path), low, deleting);
        } catch (IOException e) {
            return new BrokerReplicas.Directory(path.toString(), UNKNOWN, UNKNOWN, low);
        }
    }

    private BrokerReplicas.Replica replica(Log log) {
        TopicPartition name = log.partition();
        Optional<Partition> partition = partitions.find(name);
        List<FollowerLag> followers =
                partition.map(known -> known.followerLags(clock.monotonicNs())).orElse(List.of());
        boolean throttled = throttle.covers(name, brokerId)
                || followers.stream().anyMatch(follower -> throttle.covers(name, follower.brokerId()));
        // Read before the end, which it must not seem to pass.
        long highWatermark = log.committedBound();
        LogEnd end = log.end();
        return new BrokerReplicas.Replica(
                name,
                log.logDirectory().toString(),
                partition.map(this::role).orElse(Role.STRAY),
                log.sizeBytes(),
                end.position(),
                end.offset(),
                highWatermark,
                throttled,
                followers,
                partition.map(Partition::tier).filter(ReplicaTier::isTiered).map(tier -> describe(tier, log)),
                partition.map(known -> known.servedBytes()).orElse(0L));
    }

    private static BrokerReplicas.Tier describe(ReplicaTier tier, Log log) {
        // Read before the log start, so that a trim in between does not look like an eviction.
        long localStart = log.startOffset();
        return new BrokerReplicas.Tier(
                tier.logStartOffset(),
                localStart,
                tier.tailBytes(),
                tier.range().map(TierRange::sizeBytes).orElse(UNKNOWN));
    }

    private Role role(Partition partition) {
        return switch (partition.view().role()) {
            case LEADER -> Role.LEADER;
            case FOLLOWER -> Role.FOLLOWER;
            case NONE ->
                partition
                                .state()
                                .filter(state ->
                                        state.isReplica(brokerId) && state.leader() == PartitionState.NO_LEADER)
                                .isPresent()
                        ? Role.FOLLOWER
                        : Role.STRAY;
        };
    }
}
