package io.tidemark.server.autopilot;

import io.tidemark.client.reassign.ClusterLayout;
import io.tidemark.client.reassign.PlacementRules;
import io.tidemark.client.reassign.Planner;
import io.tidemark.client.reassign.internal.Steps;
import io.tidemark.model.AutopilotStatus.Duty;
import io.tidemark.model.PartitionMove;
import io.tidemark.model.ReassignmentStatus;
import io.tidemark.model.SafetyRule;
import io.tidemark.model.SafetyRules;
import io.tidemark.model.TopicNames;
import io.tidemark.model.TopicPartition;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BiPredicate;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Which partitions a duty may move and where to, both when it plans and while its moves are open. Pure. */
record MoveLimits(DiskSpace disks, Rests rests, SafetyRules rules) {
    /** The moves that have yet to reach their target. */
    static Stream<PartitionMove> open(ReassignmentStatus status) {
        return status.state().hasEnded()
                ? Stream.empty()
                : status.moves().stream()
                        .filter(move -> switch (move.step()) {
                            case DONE, CANCELLED, DELETING_OLD -> false;
                            default -> true;
                        })
                        .map(ReassignmentStatus.Move::move);
    }

    /** Whether a replica in sync has reported its size. */
    static boolean isMeasured(ClusterLayout.Partition partition) {
        return !Collections.disjoint(
                partition.copies().keySet(), partition.state().isr());
    }

    /** The planner's steps within the duty's limits. */
    Steps steps(Reading reading, Duty duty) {
        SortedMap<Integer, ClusterLayout.Broker> receivers = receivers(reading, duty);
        receivers.replaceAll((id, broker) -> disks.withReserve(broker, duty));
        ClusterLayout layout = new ClusterLayout(
                reading.layout().clusterId(), receivers, reading.layout().partitions());
        PlacementRules placement =
                new PlacementRules(DiskSpace.limitPercent(duty, reading.view().settings()), Collections.emptySet());
        return new Planner(layout, placement, topic -> true)
                .steps(new Steps.Scope(partition -> mayMove(reading, duty, partition), disks::footprint));
    }

    /**
     * The open moves that cannot end, that break a limit by now, or whose reason has ended. A receiver that is too full loses its
     * last moves, until the others fit, and gets a {@linkplain DiskSpace#withReserve reserve}.
     */
    List<TopicPartition> obsolete(
            Reading reading,
            Duty duty,
            ReassignmentStatus running,
            BiPredicate<PartitionMove, ClusterLayout.Partition> hasNoReason) {
        Map<Integer, ClusterLayout.Broker> receivers = receivers(reading, duty);
        int limit = DiskSpace.limitPercent(duty, reading.view().settings());
        Map<Integer, Long> spared = new HashMap<>();
        Predicate<Integer> tooFull = id -> {
            ClusterLayout.Broker broker = receivers.get(id);
            return broker != null && (broker.diskLow() || broker.percentWith(-spared.getOrDefault(id, 0L)) > limit);
        };
        List<PartitionMove> moves = open(running).toList();
        Deque<TopicPartition> obsolete = new ArrayDeque<>();
        for (int i = moves.size() - 1; i >= 0; i--) {
            PartitionMove move = moves.get(i);
            reading.layout().partitionOf(move).ifPresent(partition -> {
                List<Integer> copying = move.adding().stream()
                        .filter(id -> !partition.state().isr().contains(id))
                        .toList();
                List<Integer> full = copying.stream().filter(tooFull).toList();
                full.forEach(id -> disks.onOverfilled(id, duty, reading.nanos()));
                if (cannotEnd(reading, duty, move)
                        || isPinned(reading, duty, partition)
                        || delaysRelief(reading, duty, running, partition)
                        || !full.isEmpty()
                        || hasNoReason.test(move, partition)) {
                    obsolete.push(move.partition());
                    copying.forEach(id -> spared.merge(id, disks.growth(partition, id), Long::sum));
                }
            });
        }
        return List.copyOf(obsolete);
    }

    private boolean mayMove(Reading reading, Duty duty, ClusterLayout.Partition partition) {
        if (!partition.movedBy().isEmpty() || partition.state().isReassigning() || isPinned(reading, duty, partition)) {
            return false;
        }
        if (duty.isRepair()) {
            // The placement rules list one that is offline.
            return isMeasured(partition) || partition.state().isOffline();
        }
        return partition.leaderCopy().isPresent()
                && !partition.state().isUnderReplicated()
                && !rests.keepsFrom(duty, partition.name())
                // A move ends with its first replica leading, so it would shift traffic that the plan has not counted.
                && (duty == Duty.FILL
                        || !(partition.state().isNotPreferred()
                                || TopicNames.isInternal(partition.name().topic())));
    }

    private static boolean isPinned(Reading reading, Duty duty, ClusterLayout.Partition partition) {
        return duty != Duty.REBUILD
                && reading.pinned().contains(partition.name().topic());
    }

    private boolean cannotEnd(Reading reading, Duty duty, PartitionMove move) {
        if (!rules.keeps(SafetyRule.DEAD_TARGET_IS_REPLANNED)) {
            return false;
        }
        Predicate<Integer> gone = id -> reading.view().gone().contains(id);
        if (duty == Duty.REBUILD) {
            return move.adding().stream().anyMatch(gone) || move.from().stream().allMatch(gone);
        }
        Predicate<Integer> downAndDrained = id -> !reading.layout().brokers().containsKey(id)
                && !reading.view().down().containsKey(id);
        // A gone broker of the origin makes it the rebuild's partition.
        return move.to().stream().anyMatch(gone.or(downAndDrained))
                || move.from().stream().anyMatch(gone);
    }

    /** A move that waits for a hold or the window would keep its partition from leaving a full disk. */
    private boolean delaysRelief(
            Reading reading, Duty duty, ReassignmentStatus running, ClusterLayout.Partition partition) {
        return duty.compareTo(Duty.DISK) > 0
                && running.state() == ReassignmentStatus.State.WAITING
                && partition.state().replicas().stream()
                        .flatMap(id -> disks.volumeOf(partition, id).stream())
                        .anyMatch(volume ->
                                volume.bytesAbove(reading.view().settings().diskPercent()) > 0);
    }

    private SortedMap<Integer, ClusterLayout.Broker> receivers(Reading reading, Duty duty) {
        SortedMap<Integer, ClusterLayout.Broker> brokers =
                new TreeMap<>(reading.layout().brokers());
        brokers.replaceAll(
                (id, broker) -> disks.asReceiver(broker, duty, reading.view().settings()));
        return brokers;
    }
}
