package io.tidemark.sim.tier;

import io.tidemark.model.Isolation;
import io.tidemark.model.PartitionState;
import io.tidemark.model.TopicPartition;
import io.tidemark.sim.SimCluster;
import io.tidemark.sim.SimStore;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.atomic.AtomicBoolean;

/** R8: while the store hangs, another broker becomes the leader, acknowledges a record and serves it. For a cluster at rest. */
final class HungStore {
    private static final TopicPartition PARTITION = SimCluster.PARTITION;

    /** Less than any call to the store takes to fail. */
    private static final Duration SERVED_WITHIN = SimStore.DEADLINE.dividedBy(2);

    private final SimCluster cluster;
    private final SimStore store;
    private final Probe probe;
    private final Counts counts;

    HungStore(SimCluster cluster, SimStore store, Probe probe, Counts counts) {
        this.cluster = cluster;
        this.store = store;
        this.probe = probe;
        this.counts = counts;
    }

    void play() {
        // With this record no replica's last batch is older than an election that may have lost records.
        commit("before the outage");
        Runnable end = store.fail(SimStore.Outage.HUNG, OptionalInt.empty());
        int before = recorded().leader();
        recorded().replicas().stream().filter(id -> id != before).findFirst().ifPresent(cluster::transferLeader);
        cluster.run(SERVED_WITHIN);
        counts.addIf(recorded().leader() != before, TierCoverage.HUNG_STORES);
        // Pushes and fetches may still pause after the faults of the run, so only the second record is timed.
        commit("after the failover");
        serve("during the outage");
        end.run();
    }

    private void commit(String value) {
        awaitRest();
        cluster.produce(recorded().leader(), value);
        cluster.run(Probe.BACKOFF);
        awaitRest();
    }

    private void awaitRest() {
        TierWorkload.await(
                cluster,
                TierRule.R8,
                () -> cluster.checks().isAtRest()
                        ? Optional.empty()
                        : Optional.of("the replicas do not come to rest: " + recorded()));
    }

    private PartitionState recorded() {
        return Objects.requireNonNull(cluster.checks().recorded(PARTITION));
    }

    private void serve(String value) {
        int leader = recorded().leader();
        long offset = cluster.partitionOf(leader).orElseThrow().log().end().offset();
        cluster.produce(leader, value);
        AtomicBoolean isRead = new AtomicBoolean();
        probe.fetch(
                cluster.machine(leader),
                new Probe.Fetch(PARTITION, offset, TierSetup.SEGMENT_BYTES, Isolation.READ_COMMITTED, ""),
                fetched -> isRead.set(fetched != null && !fetched.batches().isEmpty()));
        if (!cluster.world().runUntil(isRead::get, SERVED_WITHIN)) {
            throw TierRule.R8.violation("leader " + leader + " does not commit and serve a record " + value);
        }
    }
}
