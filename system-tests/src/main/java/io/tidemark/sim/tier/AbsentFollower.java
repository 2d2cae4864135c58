package io.tidemark.sim.tier;

import io.tidemark.model.PartitionState;
import io.tidemark.model.TopicPartition;
import io.tidemark.sim.SimCluster;
import io.tidemark.sim.SimStore;
import java.time.Duration;
import java.util.OptionalInt;

/** A follower is away while the others evict its records, and the tier cannot be read when it returns. For a cluster at rest. */
final class AbsentFollower {
    /** Enough for the leader to notice a loss, and for the follower to fetch again. */
    private static final Duration KEPT_FOR = Duration.ofMillis(1_500);

    private final SimCluster cluster;
    private final SimStore store;
    private final TieredLog log;
    private final TopicPartition partition;
    private final FinaleSteps steps;

    AbsentFollower(SimCluster cluster, SimStore store, TieredLog log) {
        this.cluster = cluster;
        this.store = store;
        this.log = log;
        this.partition = log.partition();
        this.steps = new FinaleSteps(cluster, TierRule.R8);
    }

    void play() {
        PartitionState state = steps.recorded(partition);
        if (state.isr().size() <= state.effectiveMinIsr()) {
            return;
        }
        steps.keepLocally(partition, 0);
        if (state.isr().size() > 2) {
            rejoin(leave());
        }
        keepLastCopy(leave());
    }

    /** Stops a follower that has a record which it cannot have evicted. */
    private int leave() {
        int id = awaitFollower();
        Runnable end = store.fail(SimStore.Outage.DOWN, OptionalInt.empty());
        steps.write(partition);
        cluster.crash(id);
        end.run();
        steps.await(
                "broker " + id + " stays in sync",
                () -> !steps.recorded(partition).inIsr(id));
        return id;
    }

    /** R8: it has all records, so it needs no tier, although the leader can no longer compare a batch. */
    private void rejoin(int id) {
        int nextLeader = awaitFollower();
        awaitEvicted();
        Runnable end = store.fail(SimStore.Outage.DOWN, OptionalInt.empty());
        steps.elect(partition, nextLeader);
        cluster.start(id);
        steps.await(
                "broker " + id + " has all of " + partition + ", and does not join without the store",
                () -> steps.recorded(partition).inIsr(id));
        end.run();
    }

    /** R2: the bucket loses the objects just before its first fetch. */
    private void keepLastCopy(int id) {
        long endOffset = steps.leader(partition).log().end().offset();
        steps.write(partition);
        awaitEvicted();
        cluster.start(id);
        cluster.await(
                "broker " + id + " follows",
                () -> cluster.partitionOf(id, partition)
                        .flatMap(replica -> replica.tier().term())
                        .isPresent(),
                TierWorkload.SETTLED_WITHIN);
        log.stored().lose();
        cluster.run(KEPT_FOR);
        if (steps.replica(id, partition).log().startOffset() >= endOffset) {
            throw TierRule.R2.violation(
                    "broker " + id + " has dropped the last copy of offset " + (endOffset - 1) + " of " + partition);
        }
    }

    /** A removal that was proposed during a fault may take effect only now, and that follower has to join again. */
    private int awaitFollower() {
        steps.await(
                partition + " has no follower in sync",
                () -> steps.follower(partition).isPresent());
        return steps.follower(partition).orElseThrow();
    }

    private void awaitEvicted() {
        steps.await(
                partition + " is not evicted",
                () -> steps.recorded(partition).isrIds().stream()
                        .map(id -> steps.replica(id, partition).log())
                        .allMatch(local -> local.startOffset() == local.end().offset()));
    }
}
