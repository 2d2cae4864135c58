package io.tidemark.sim.tier;

import io.tidemark.coordination.cluster.ClusterEvent;
import io.tidemark.model.ErrorCode;
import io.tidemark.model.PartitionState;
import io.tidemark.model.TopicPartition;
import io.tidemark.replication.partition.Partition;
import io.tidemark.sim.SimCluster;
import io.tidemark.sim.plan.TierFault;
import io.tidemark.sim.plan.TierPlan;
import io.tidemark.tiering.format.Manifest;
import java.util.Collection;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/** Trims, reconfigures and deletes one tiered topic. A trim is repeated until it is acknowledged, as a client does. */
public final class TierOperator {
    private static final int ID = 501;

    private final SimCluster cluster;
    private final TierChecks checks;
    private final TopicPartition partition;
    private final TierPlan plan;
    private final Counts counts;
    private final Probe probe;
    private int trims;

    TierOperator(SimCluster cluster, TierChecks checks, TopicPartition partition, TierPlan plan, Counts counts) {
        this.cluster = cluster;
        this.checks = checks;
        this.partition = partition;
        this.plan = plan;
        this.counts = counts;
        this.probe = new Probe(cluster, ID);
    }

    /** Whether no trim is under way. */
    boolean isIdle() {
        return trims == 0;
    }

    /** Deletes that share of the offsets below the leader's high watermark; nothing while there is no leader. */
    public void trim(int permille) {
        leader().ifPresent(leader -> trimTo(leader.view().highWatermark() * permille / 1_000));
    }

    void trimTo(long offset) {
        log().oracle().release(offset);
        trims++;
        attempt(offset);
    }

    /**
     * After a purge each replica has only its local log. So a new generation may begin below the log of its next leader, whose tier is then
     * stuck until an operator trims it. So is that of a switched mirror whose restart a restore of ZooKeeper has forgotten.
     */
    void closeKnownGap() {
        checks.log(partition).map(TieredLog::stored).ifPresent(stored -> {
            Manifest head = stored.head();
            if (isIdle() && head != null && !head.extents().isEmpty()) {
                Collection<Long> purgedEnds =
                        stored.ends().headMap(head.name().writer().generation()).values();
                boolean mayHaveRestarted = cluster.checks().wasRestored() && log().isSwitchedMirror();
                leader().map(leader -> leader.log().startOffset())
                        .filter(start -> start > head.endOffset())
                        .filter(start -> mayHaveRestarted || purgedEnds.stream().anyMatch(end -> end >= start))
                        .ifPresent(this::trimTo);
            }
        });
    }

    private void attempt(long wanted) {
        PartitionState before = log().recorded();
        if (before == null) {
            trims--;
            return;
        }
        // An election may have lost the records.
        long offset = Math.min(
                wanted, leader().map(leader -> leader.log().end().offset()).orElse(wanted));
        cluster.world().note(() -> "operator trims " + partition + " to " + offset);
        probe.trim(probe.leader(partition), partition, offset, result -> {
            if (result == null || result.error() != ErrorCode.NONE) {
                probe.after(Probe.BACKOFF, () -> attempt(wanted));
                return;
            }
            trims--;
            counts.add(TierCoverage.TRIMS, 1);
            Manifest binding = log().stored().binding(before.tier().generation());
            if (binding != null
                    && binding.startOffset() < offset
                    && !log().isPurged(before.tier().generation())) {
                throw TierRule.R5.violation("a trim of " + partition + " to " + offset
                        + " is acknowledged, and the tier starts at " + binding.startOffset());
            }
        });
    }

    /** Asks the controller once. */
    public void change(TierFault.Change change) {
        SortedMap<String, String> set = new TreeMap<>();
        SortedSet<String> unset = new TreeSet<>();
        SortedMap<String, String> local = TierSetup.limits("local.retention", plan.local());
        switch (change) {
            case DISABLE -> {
                set.put(TierSetup.ENABLE, "false");
                set.put("remote.log.delete.on.disable", "true");
            }
            case ENABLE -> set.put(TierSetup.ENABLE, "true");
            case STOP_COPYING -> {
                set.put(TierSetup.COPY_DISABLE, "true");
                unset.addAll(local.keySet());
            }
            case RESUME_COPYING -> {
                set.put(TierSetup.COPY_DISABLE, "false");
                set.putAll(local);
            }
            case DELETE -> {}
        }
        cluster.ask(token -> change == TierFault.Change.DELETE
                ? new ClusterEvent.TopicDeletionRequested(token, partition.topic())
                : new ClusterEvent.TopicConfigsRequested(
                        token, partition.topic(), set, unset, ClusterEvent.Effect.APPLIED));
    }

    private Optional<Partition> leader() {
        return cluster.leader(partition).flatMap(id -> cluster.partitionOf(id, partition));
    }

    private TieredLog log() {
        return checks.log(partition).orElseThrow();
    }
}
