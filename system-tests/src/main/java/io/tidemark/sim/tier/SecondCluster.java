package io.tidemark.sim.tier;

import io.tidemark.coordination.cluster.ClusterEvent;
import io.tidemark.coordination.cluster.TierRestore;
import io.tidemark.core.testkit.SeededRandomness;
import io.tidemark.model.TopicPartition;
import io.tidemark.runtime.Cancellable;
import io.tidemark.sim.SimCluster;
import io.tidemark.sim.SimStore;
import io.tidemark.sim.SimWorld;
import io.tidemark.sim.check.BatchMark;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * R9: a new cluster restores the run's topic from the bucket. The old one goes on writing, changes its leader and deletes the topic. The new
 * cluster has a world of its own, which follows the old one in steps of milliseconds.
 */
final class SecondCluster {
    private static final TopicPartition PARTITION = SimCluster.PARTITION;
    private static final Duration STEP = Duration.ofMillis(5);
    private static final Duration WRITE_INTERVAL = Duration.ofMillis(30);
    private static final int BROKERS = 2;
    private static final int READER = 503;

    private final SimCluster old;
    private final SimStore store;
    private final List<TieredLog> logs;
    private final Counts counts;
    private final SeededRandomness random;
    private final SimCluster fresh;

    SecondCluster(SimCluster old, SimStore store, TierChecks checks, Counts counts) {
        this.old = old;
        this.store = store;
        this.logs = checks.logsOf(PARTITION.topic());
        this.counts = counts;
        this.random = old.world().fork("second cluster");
        SimWorld world = old.world().sibling(random.nextLong());
        this.fresh = new SimCluster(
                world, BROKERS, old.settings(), Optional.of(new SimStore(world, store.bucket(), store.settings())));
    }

    void play() {

        fresh.startAll(TierWorkload.SETTLED_WITHIN);

        Cancellable steps = old.world().scheduler().scheduleEvery(STEP, () -> fresh.run(STEP));
        Cancellable writes = old.world().scheduler().scheduleEvery(WRITE_INTERVAL, this::writeToOld);
        old.run(Duration.ofMillis(random.nextInt(200)));
        old.world().note("a second cluster restores " + PARTITION.topic());
        logs.forEach(log -> log.stored().restoring());
        requestRestore();
        TierWorkload.await(
                old,
                TierRule.R9,
                () -> logs.stream()
                        .filter(log -> fresh.leader(log.partition()).isEmpty())
                        .findFirst()
                        .map(log -> "the restored " + log.partition() + " has no leader"));
        old.transferLeader(random.pick(old.brokerIds()));
        old.run(Duration.ofMillis(random.nextInt(200)));
        writes.cancel();
        old.run(WRITE_INTERVAL);
        old.ask(token -> new ClusterEvent.TopicDeletionRequested(token, PARTITION.topic()));
        old.run(SimStore.DEADLINE);
        Probe probe = new Probe(fresh, READER);
        logs.forEach(log -> checkReadable(log, probe));
        steps.cancel();
        counts.add(TierCoverage.RESTORES, 1);
    }

    private void writeToOld() {
        old.leader()
                .ifPresent(leader ->
                        old.produce(leader, "old at " + old.world().clock().monotonicNs()));
    }

    /** With what the command finds in the bucket. */
    private void requestRestore() {
        TierRestore wanted = RestoreRequest.creating(logs, store.bucket(), BROKERS);
        fresh.ask(token -> new ClusterEvent.TierRestoreRequested(token, wanted, ClusterEvent.Effect.APPLIED));
    }

    private void checkReadable(TieredLog log, Probe probe) {
        FullRead read = new FullRead(probe, log.partition(), Optional.empty());
        TierWorkload.await(old, TierRule.R9, () -> read.isDone() ? Optional.empty() : Optional.of(read.toString()));
        List<BatchMark> tiered = List.copyOf(log.stored().bound().values());
        if (!read.batches().equals(tiered)) {
            throw TierRule.R9.violation("the restored " + log.partition() + " has "
                    + read.batches().size() + " batches, which are not the " + tiered.size() + " that were tiered");
        }
    }
}
