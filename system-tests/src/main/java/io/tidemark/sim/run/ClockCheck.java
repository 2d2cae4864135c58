package io.tidemark.sim.run;

import io.tidemark.model.PartitionState;
import io.tidemark.model.TopicPartition;
import io.tidemark.sim.SimCluster;
import io.tidemark.sim.SimHost;
import io.tidemark.sim.SimProcess;
import io.tidemark.sim.Topics;
import io.tidemark.sim.check.ReplicaMirror;
import io.tidemark.sim.check.Violation;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;

/**
 * What one wrong clock must not do (I26), judged by the world's clock after each event. The topic keeps its records for days, so no
 * replica's log start may move in a run. Expired offsets are found by the checks of groups.
 */
final class ClockCheck {
    /** The tolerance of brokers, and as much again for the small jumps and drifts of the mix. */
    private static final long MARGIN_MS = Duration.ofMinutes(2).toMillis();

    private static final long MARGIN_EPOCHS = MARGIN_MS / 1_000;

    /** As docs/recovery.md states it. */
    private static final int EPOCH_PERIOD = 1 << 20;

    private final SimCluster cluster;
    private final Topics topics;
    private final SortedMap<Integer, Life> lives = new TreeMap<>();
    private List<TopicPartition> known = List.of();

    /**
     * The highest epoch that is ahead of the clock for a reason. An adoption leaves a gap, a cold start raises such an epoch by whole
     * periods, and a later restore raises all partitions above it.
     */
    private int highestExplained;

    /** @param originMs the world's wall time less its monotonic time, when the process was first seen */
    private record Life(SimProcess process, long originMs) {}

    ClockCheck(SimCluster cluster, Topics topics) {
        this.topics = topics;
        this.cluster = cluster;
    }

    void afterEvent() {
        long nowMs = cluster.world().clock().wallMs();
        for (TopicPartition partition : cluster.checks().partitions()) {
            if (partition.topic().equals(SimCluster.PARTITION.topic())) {
                checkStarts(partition);
            }
        }
        checkEpoch();
        cluster.hosts().values().forEach(host -> checkStoredTime(host, nowMs));
    }

    private void checkStarts(TopicPartition partition) {
        for (ReplicaMirror replica : cluster.checks().mirrors().of(partition)) {
            long start = topics.tierStart(partition).orElse(replica.startOffset());
            if (start > 0) {
                throw new Violation(
                        "KeptUntilOld",
                        "I26: broker " + replica.brokerId() + " deleted the records of " + partition + " below offset "
                                + start + ", which are seconds old");
            }
        }
    }

    private void checkEpoch() {
        List<TopicPartition> partitions = List.copyOf(cluster.checks().partitions());
        for (TopicPartition partition : partitions) {
            int epoch =
                    Objects.requireNonNull(cluster.checks().recorded(partition)).leaderEpoch();
            if (epoch > highestExplained && (!known.contains(partition) || isWholePeriodsAhead(epoch))) {
                highestExplained = epoch;
            }
        }
        known = partitions;
        long floor = Math.max(highestExplained, cluster.world().epochFloor());
        PartitionState state = cluster.checks().recorded(SimCluster.PARTITION);
        if (state != null && state.leaderEpoch() > floor + MARGIN_EPOCHS) {
            throw new Violation("FloorsInTime", "I26: the leader epoch was raised to a future time: " + state);
        }
    }

    /** Whether the epoch is the true time's floor plus periods. That of a wrong clock is not. */
    private boolean isWholePeriodsAhead(int epoch) {
        long lead = epoch - cluster.world().epochFloor() + MARGIN_EPOCHS;
        return lead >= EPOCH_PERIOD && lead % EPOCH_PERIOD <= 2 * MARGIN_EPOCHS;
    }

    /** A time that is too early makes records and offsets look old to the next leader, and refuses producers. */
    private void checkStoredTime(SimHost host, long nowMs) {
        SimProcess process = host.process();
        if (process == null) {
            return;
        }
        // Each restore steps all clocks. A running broker rightly distrusts a step until it has asked the others.
        long elapsedMs = TimeUnit.NANOSECONDS.toMillis(cluster.world().clock().monotonicNs());
        Life life = lives.get(host.id());
        if (life == null || !life.process().equals(process)) {
            life = new Life(process, nowMs - elapsedMs);
            lives.put(host.id(), life);
        }
        if (process.metadata().view().controllerId() >= 0) {
            long behindMs = life.originMs() + elapsedMs - process.brokerClock().wallMs();
            if (behindMs > MARGIN_MS) {
                throw new Violation(
                        "StoresNoPast", "I26: broker " + host.id() + " serves with a time " + behindMs + " ms ago");
            }
        }
    }
}
