package io.tidemark.sim.tier;

import io.tidemark.coordination.cluster.ClusterEvent;
import io.tidemark.model.AutopilotStatus.Duty;
import io.tidemark.model.AutopilotStatus.Mode;
import io.tidemark.model.ElectionType;
import io.tidemark.model.ErrorCode;
import io.tidemark.model.Isolation;
import io.tidemark.model.PartitionState;
import io.tidemark.model.TopicPartition;
import io.tidemark.replication.partition.Partition;
import io.tidemark.sim.ClusterLevers;
import io.tidemark.sim.Reassigner;
import io.tidemark.sim.SimCluster;
import io.tidemark.sim.SimStore;
import io.tidemark.sim.autopilot.AutopilotSwitch;
import io.tidemark.sim.client.Racks;
import io.tidemark.sim.plan.TierPlan;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicBoolean;

/** R8: what needs no store goes on while the store fails, for all brokers or for one. For a cluster at rest. */
final class WithoutStore {
    /** A follower gives up on its store after some ticks. */
    private static final Duration YIELDS_WITHIN = Duration.ofSeconds(3);

    /** A broker calls its store failing after 2 s, and the trials follow. */
    private static final Duration NOTICED_WITHIN = Duration.ofSeconds(4);

    private static final List<SimStore.Outage> LASTING =
            List.of(SimStore.Outage.DOWN, SimStore.Outage.HUNG, SimStore.Outage.FULL, SimStore.Outage.DENIED);

    private final SimCluster cluster;
    private final SimStore store;
    private final Probe probe;
    private final FinaleSteps steps;

    WithoutStore(SimCluster cluster, SimStore store, Probe probe) {
        this.cluster = cluster;
        this.store = store;
        this.probe = probe;
        this.steps = new FinaleSteps(cluster, TierRule.R8);
    }

    /** A follower whose store hangs serves a consumer of evicted records from its cache, or sends it away. */
    void readAtFollower(TopicPartition partition, Racks racks) {
        Optional<Integer> follower = steps.follower(partition)
                .filter(id ->
                        racks.count() > 0 && steps.replica(id, partition).log().startOffset() > 0);
        if (follower.isEmpty()) {
            return;
        }
        int id = follower.get();
        Runnable end = store.fail(SimStore.Outage.HUNG, OptionalInt.of(id));
        AtomicBoolean isAnswered = new AtomicBoolean();
        long offset = steps.replica(id, partition).log().startOffset() - 1;
        fetch(id, new Probe.Fetch(partition, offset, 1, Isolation.READ_UNCOMMITTED, racks.of(id)), isAnswered);
        if (!cluster.world().runUntil(isAnswered::get, YIELDS_WITHIN)) {
            throw TierRule.R8.violation(
                    "follower " + id + " of " + partition + " holds a consumer at " + offset + " that it cannot serve");
        }
        end.run();
    }

    private void fetch(int broker, Probe.Fetch fetch, AtomicBoolean isAnswered) {
        probe.fetch(cluster.machine(broker), fetch, fetched -> {
            if (fetched == null
                    || (fetched.error() == ErrorCode.NONE && fetched.batches().isEmpty())) {
                fetch(broker, fetch, isAnswered);
            } else {
                isAnswered.set(true);
            }
        });
    }

    /** Returns when the cluster is at rest again, and the partition's leader has opened its tier. */
    void restartBrokers(TopicPartition partition) {
        cluster.brokerIds().forEach(cluster::crash);
        cluster.brokerIds().forEach(cluster::start);
        cluster.run(cluster.settings().sessionTimeout());
        steps.await("the replicas do not come to rest", cluster.checks()::isAtRest);
        steps.await(
                partition + " has no tier",
                () -> steps.leader(partition).tier().range().isPresent());
    }

    /** While the store is down, also under a leader that has never read it, no replica keeps much more than the retention allows. */
    void retain(TopicPartition partition, TierPlan.Limit retention) {
        // With this record no replica's last batch is older than an election that may have lost records.
        steps.write(partition);
        Runnable end = store.fail(SimStore.Outage.DOWN, OptionalInt.empty());
        long mostBytes = retention.bytes() + 2L * TierSetup.SEGMENT_BYTES;
        steps.fill(partition, mostBytes + TierSetup.SEGMENT_BYTES);
        if (probe.random().oneIn(2)) {
            steps.follower(partition).ifPresent(id -> steps.elect(partition, id));
        }
        steps.await(
                "a replica of " + partition + " keeps over " + mostBytes + " bytes while the store is down",
                () -> steps.recorded(partition).replicas().stream()
                        .allMatch(id -> steps.replica(id, partition).log().sizeBytes() <= mostBytes));
        tellEarliest(partition, mostBytes + TierSetup.SEGMENT_BYTES);
        end.run();
    }

    /** A leader that has never read the tier tells the log start once retention has deleted all that it was elected with. */
    private void tellEarliest(TopicPartition partition, long moreThanRetained) {
        steps.follower(partition).ifPresent(id -> steps.elect(partition, id));
        Partition leader = steps.leader(partition);
        long electedEnd = leader.log().end().offset();
        steps.fill(partition, moreThanRetained);
        steps.await(partition + " keeps its old records", () -> leader.log().startOffset() >= electedEnd);
        AtomicBoolean isTold = new AtomicBoolean();
        probe.lookUp(Probe.earliest(partition), found -> isTold.set(found != null && found.offset() >= electedEnd));
        if (!cluster.world().runUntil(isTold::get, YIELDS_WITHIN)) {
            throw TierRule.R8.violation("the earliest offset of " + partition + " waits for the store");
        }
    }

    /** A broker with a new disk, which alone cannot reach the store, copies a log of which the leader has evicted nothing. */
    void replicate(TopicPartition partition, TierOperator operator) {
        steps.keepLocally(partition, -2);
        steps.write(partition);
        operator.trim(1_000);
        steps.await("the trim of " + partition + " is not acknowledged", operator::isIdle);
        steps.write(partition);
        Partition leader = steps.replica(steps.recorded(partition).leader(), partition);
        steps.awaitUploaded(partition);
        steps.follower(partition)
                .filter(id -> leader.log().startOffset() == leader.tier().logStartOffset())
                .ifPresent(id -> replaceDisk(id, partition, OptionalInt.of(id)));
    }

    /** A broker with a new disk joins a log of which the leader has evicted records, while the store fails for it or for all. */
    void replicateEvicted(TopicPartition partition) {
        steps.write(partition);
        Partition leader = steps.replica(steps.recorded(partition).leader(), partition);
        steps.awaitUploaded(partition);
        steps.follower(partition)
                .filter(id -> leader.log().startOffset() > leader.tier().logStartOffset())
                .ifPresent(id ->
                        replaceDisk(id, partition, probe.random().oneIn(2) ? OptionalInt.of(id) : OptionalInt.empty()));
    }

    private void replaceDisk(int id, TopicPartition partition, OptionalInt withoutStore) {
        long endOffset = steps.replica(steps.recorded(partition).leader(), partition)
                .log()
                .end()
                .offset();
        Runnable end = store.fail(SimStore.Outage.DOWN, withoutStore);
        cluster.wipe(id);
        if (withoutStore.isEmpty()) {
            // A new process that becomes the controller elects all leaders anew, and none of them could then open its
            // tier.
            ClusterLevers levers = new ClusterLevers(cluster);
            steps.await(
                    "no other broker is the controller",
                    () -> levers.controller().orElse(id) != id);
        }
        cluster.start(id);
        steps.await(
                "broker " + id + " does not reach offset " + endOffset + " of " + partition + " without the store",
                () -> cluster.partitionOf(id, partition)
                        .filter(replica -> replica.log().end().offset() >= endOffset)
                        .isPresent());
        end.run();
    }

    /** An outage for all changes no leader. One for the leader alone changes it once, preferred elections or not, and uploads go on. */
    void handOver(TopicPartition partition) {
        // A move has an election of its own, and the autopilot holds none until a broker has noticed the outage.
        Mode mode = AutopilotSwitch.recordedMode(cluster);
        setMode(Mode.ADVISE);
        steps.await(
                partition + " is still being moved",
                () -> !steps.recorded(partition).movement().isUnderWay());
        new Reassigner(cluster).endDrains();
        cluster.run(cluster.settings().unresponsiveTimeout());
        steps.write(partition);
        steps.awaitUploaded(partition);
        PartitionState before = steps.recorded(partition);
        SimStore.Outage kind = probe.random().pick(LASTING);
        Runnable endForLeader = store.fail(kind, OptionalInt.of(before.leader()));
        Runnable endForAll = store.fail(kind, OptionalInt.empty());
        steps.write(partition);
        cluster.run(NOTICED_WITHIN);
        if (mode.runs(Duty.RACKS)) {
            // Between its calls a broker backs off, so the first report may come only about now.
            cluster.run(NOTICED_WITHIN);
            setMode(mode);
            cluster.run(NOTICED_WITHIN);
        }
        requireElections(before, 0, "while the store fails for all");
        endForAll.run();
        steps.await(
                "broker " + before.leader() + " still leads " + partition + ", and alone lacks the store",
                () -> steps.recorded(partition).leader() != before.leader());
        steps.awaitUploaded(partition);
        PartitionState after = steps.recorded(partition);
        if (after.replicas().getFirst() == before.leader()) {
            cluster.ask(token -> new ClusterEvent.ElectionRequested(
                    token, ElectionType.PREFERRED, new TreeSet<>(List.of(partition)), ClusterEvent.Effect.APPLIED));
            cluster.run(cluster.settings().unresponsiveTimeout());
        }
        requireElections(before, 1, "while the store fails for broker " + before.leader());
        endForLeader.run();
    }

    private void setMode(Mode mode) {
        steps.await("the autopilot's mode is not " + mode, () -> {
            boolean isSet = AutopilotSwitch.recordedMode(cluster) == mode;
            if (!isSet) {
                AutopilotSwitch.askFor(cluster, mode);
            }
            return isSet;
        });
    }

    private void requireElections(PartitionState before, int expected, String when) {
        int elections = steps.recorded(before.partition()).leaderEpoch() - before.leaderEpoch();
        if (elections != expected) {
            throw TierRule.R8.violation(before.partition() + " has " + elections + " elections " + when);
        }
    }
}
