package io.tidemark.sim.tier;

import io.tidemark.model.TopicPartition;
import io.tidemark.replication.internal.tier.TierRange;
import io.tidemark.sim.SimCluster;
import io.tidemark.sim.SimStore;
import io.tidemark.sim.plan.TierFault;
import java.time.Duration;
import java.util.List;
import java.util.OptionalInt;
import java.util.function.BooleanSupplier;

/** R10: records above the tier end are deleted, and the next leader goes on without an operator. For a cluster at rest. */
final class Gaps {
    /** More than the parts of two commits. */
    private static final int BACKLOG_BYTES = 12_000;

    /** Replicas delete their segments within it, and a leader does not yet turn to ZooKeeper. */
    private static final Duration DELETED_WITHIN = Duration.ofMillis(200);

    private final SimCluster cluster;
    private final SimStore store;
    private final TieredLog log;
    private final Probe probe;
    private final TopicPartition partition;
    private final FinaleSteps steps;

    Gaps(SimCluster cluster, SimStore store, TieredLog log, Probe probe) {
        this.cluster = cluster;
        this.store = store;
        this.log = log;
        this.probe = probe;
        this.partition = log.partition();
        this.steps = new FinaleSteps(cluster, TierRule.R10);
    }

    void play(TierOperator operator) {
        steps.follower(partition).ifPresent(id -> failOverInNewTier(id, operator));
        steps.awaitUploaded(partition);
        interruptTrim(probe.random().oneIn(2));
        steps.awaitUploaded(partition);
    }

    /** Nobody repeats a trim that no manifest has. Either only the disks know of it, or they are lost and only ZooKeeper does. */
    private void interruptTrim(boolean losesDisks) {
        steps.write(partition);
        steps.awaitUploaded(partition);
        Runnable end = store.fail(SimStore.Outage.DOWN, OptionalInt.empty());
        steps.fill(partition, TierSetup.SEGMENT_BYTES);
        long offset = steps.leader(partition).view().highWatermark();
        log.oracle().release(offset);
        probe.trim(probe.leader(partition), partition, offset, result -> {});
        cluster.run(DELETED_WITHIN);
        List<Integer> replicas = steps.recorded(partition).replicas();
        if (losesDisks) {
            steps.await(
                    "the trim is not recorded",
                    () -> steps.recorded(partition).tier().startOffset() >= offset);
        }
        replicas.forEach(losesDisks ? cluster::wipe : cluster::crash);
        replicas.forEach(cluster::start);
        end.run();
    }

    /** A replica that has restarted from the purged tier is elected before the new one has reached its log. */
    private void failOverInNewTier(int id, TierOperator operator) {
        steps.keepLocally(partition, -2);
        uploadBacklog();
        cluster.wipe(id);
        cluster.start(id);
        steps.await("the replicas do not come to rest", cluster.checks()::isAtRest);
        setTiered(operator, false);
        setTiered(operator, true);
        cluster.await(
                "the new tier has parts",
                () -> cluster.currentLeader(partition)
                        .filter(leader -> leader.tier()
                                .range()
                                .filter(TierRange::hasRecords)
                                .isPresent())
                        .isPresent(),
                TierWorkload.SETTLED_WITHIN);
        Runnable end = store.fail(SimStore.Outage.DOWN, OptionalInt.empty());
        steps.elect(partition, id);
        end.run();
    }

    /** Of the sweeps meanwhile, only the periodic ones list from the start. */
    private void uploadBacklog() {
        String prefix = log.stored().keys().metaPrefix();
        int before = store.wear().listingsFromStart(prefix);
        long beganNs = cluster.world().clock().monotonicNs();
        steps.fill(partition, BACKLOG_BYTES);
        steps.awaitUploaded(partition);
        long periods = (cluster.world().clock().monotonicNs() - beganNs)
                / store.settings().sweepInterval().toNanos();
        int listings = store.wear().listingsFromStart(prefix) - before;
        // Leader and controller each have a sweep under way and an incomplete period; the leader has two more after its
        // opening.
        if (listings > 2 * (periods + 2) + 2) {
            throw TierRule.R10.violation(
                    prefix + " is listed from its start " + listings + " times in " + periods + " periods");
        }
    }

    /** The controller refuses a new tier until the old one is purged. */
    private void setTiered(TierOperator operator, boolean isTiered) {
        BooleanSupplier isDone = () -> steps.recorded(partition).tier().isTiered() == isTiered;
        steps.await("tiering is not switched", () -> {
            operator.change(isTiered ? TierFault.Change.ENABLE : TierFault.Change.DISABLE);
            return cluster.world().runUntil(isDone, Probe.BACKOFF);
        });
    }
}
