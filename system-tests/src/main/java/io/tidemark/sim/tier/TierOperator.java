package io.tidemark.sim.tier;

import io.tidemark.coordination.cluster.ClusterEvent;
import io.tidemark.coordination.cluster.TierRestore;
import io.tidemark.model.ErrorCode;
import io.tidemark.model.PartitionState;
import io.tidemark.model.TopicPartition;
import io.tidemark.replication.partition.Partition;
import io.tidemark.server.tier.TierFeature;
import io.tidemark.sim.SimBucket;
import io.tidemark.sim.SimCluster;
import io.tidemark.sim.excuse.Excuse;
import io.tidemark.sim.plan.TierFault;
import io.tidemark.sim.plan.TierPlan;
import io.tidemark.tiering.TierStatus;
import io.tidemark.tiering.format.Manifest;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Trims, reconfigures and deletes one tiered topic. A trim is repeated until it is acknowledged, as a client does. */
public final class TierOperator {
    private static final int ID = 501;

    /** Between two looks at a tier that has lost its objects. */
    private static final Duration LOOK_INTERVAL = Duration.ofMillis(400);

    private static final Pattern TRIM_ADVICE = Pattern.compile("trim the partition to offset (\\d+)");

    private final SimCluster cluster;
    private final TierChecks checks;
    private final TopicPartition partition;
    private final TierPlan plan;
    private final Counts counts;
    private final Probe probe;
    private int trims;
    private long decidedOffset;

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

    /** The runbook for a tier that contradicts the log after a restore of ZooKeeper. Returns whether there is nothing left to do. */
    boolean reattach(SimBucket bucket) {
        PartitionState state = log().recorded();
        if (state == null || !state.tier().isTiered()) {
            return true;
        }
        if (cluster.currentLeader(partition).isPresent()
                && stuckReason().contains("does not continue")
                && log().mayHaveDiverged(state)) {
            List<TieredLog> logs = checks.logsOf(partition.topic());
            logs.forEach(log -> log.stored().reattaching());
            log().excuses().use(Excuse.DIVERGED_TIER);
            TierRestore wanted = RestoreRequest.reattaching(logs, bucket);
            cluster.world().note(() -> "operator attaches " + partition.topic() + " to its tier again");
            cluster.ask(token -> new ClusterEvent.TierRestoreRequested(token, wanted, ClusterEvent.Effect.APPLIED));
        }
        return cluster.currentLeader(partition)
                .flatMap(leader -> leader.tier().range())
                .isPresent();
    }

    private String stuckReason() {
        return status().filter(TierOperator::isStuck).map(TierStatus::reason).orElse("");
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

    /** Asks the controller once, or lets the objects vanish. */
    public void change(TierFault.Change change) {
        if (change == TierFault.Change.LOSE_OBJECTS) {
            loseObjects();
        } else if (change == TierFault.Change.HAND_OVER) {
            handOver();
        } else {
            ask(change);
        }
    }

    private void loseObjects() {
        PartitionState state = checks.log(partition).map(TieredLog::recorded).orElse(null);
        if (state != null
                && !log().isPurged(state.tier().generation())
                && log().stored().binding(state.tier().generation()) != null) {
            cluster.world().note(() -> "the bucket loses the objects of " + partition);
            counts.add(TierCoverage.LOSSES, 1);
            log().stored().lose();
            probe.after(LOOK_INTERVAL, this::decide);
        }
    }

    /** Does what the status of a stuck tier advises, and knows nothing else about the loss. */
    private void decide() {
        if (log().recorded() == null || !log().stored().isLost()) {
            return;
        }
        String reason = stuckReason();
        if (reason.contains("has lost")) {
            cluster.currentLeader(partition).ifPresent(this::checkEvictsNothing);
        }
        Matcher advice = TRIM_ADVICE.matcher(reason);
        if (advice.find()) {
            long offset = Long.parseLong(advice.group(1));
            if (offset > log().stored().unsoundEnd() && !log().oracle().mayStartAt(offset)) {
                throw TierRule.R5.violation(partition + " has lost nothing above "
                        + log().stored().unsoundEnd() + ", and its status says: " + reason);
            }
            if (isIdle() || offset > decidedOffset) {
                counts.add(TierCoverage.DECISIONS, 1);
                decidedOffset = offset;
                trimTo(offset);
            }
        } else if (reason.contains("disable tiering") || reason.contains("does not continue")) {
            counts.add(TierCoverage.DECISIONS, 1);
            ask(TierFault.Change.DISABLE);
        }
        probe.after(LOOK_INTERVAL, this::decide);
    }

    private void checkEvictsNothing(Partition leader) {
        if (leader.tier().endOffset() > leader.tier().logStartOffset()) {
            throw TierRule.R2.violation(partition + " is known to have lost objects, and may evict up to "
                    + leader.tier().endOffset());
        }
    }

    /** As the broker that ZooKeeper names as the leader has it. */
    Optional<TierStatus> status() {
        return Optional.ofNullable(log().recorded())
                .filter(state -> state.hasLeader()
                        && cluster.partitionOf(state.leader(), partition).isPresent())
                .map(state -> cluster.machine(state.leader()).process())
                .flatMap(process ->
                        process.broker().feature(TierFeature.class).replicas().status(partition));
    }

    private static boolean isStuck(TierStatus status) {
        return status.state() == TierStatus.State.STUCK;
    }

    private void handOver() {
        checks.log(partition)
                .map(TieredLog::recorded)
                .ifPresent(state -> state.isrIds().stream()
                        .filter(id -> id != state.leader())
                        .findFirst()
                        .ifPresent(id -> cluster.transferLeader(partition, id)));
    }

    private void ask(TierFault.Change change) {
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
            case DELETE, HAND_OVER, LOSE_OBJECTS -> {}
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
