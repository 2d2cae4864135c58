package io.tidemark.sim.run;

import io.tidemark.model.BrokerPolicy;
import io.tidemark.model.ClusterUpdate;
import io.tidemark.model.PartitionState;
import io.tidemark.model.TopicPartition;
import io.tidemark.replication.ReplicaManager;
import io.tidemark.replication.internal.SlowFollowers;
import io.tidemark.replication.partition.IsrProposal;
import io.tidemark.replication.partition.Partition;
import io.tidemark.replication.partition.PartitionView;
import io.tidemark.sim.SimCluster;
import io.tidemark.sim.SimProcess;
import io.tidemark.sim.plan.SimPlan;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * A10: a leader proposes to remove the slow broker, while it does not lag, only from an in-sync set that can spare it. A1: no broker
 * that knows the mode to be {@code advise} or {@code off} excludes one. Each proposal is judged in the event that makes it.
 */
final class SlowBrokerCheck {
    private final SimCluster cluster;
    private final int lagMs;

    /** By leader and partition, the last proposal that was looked at. */
    private final SortedMap<Integer, SortedMap<TopicPartition, IsrProposal>> seen = new TreeMap<>();

    private SlowBrokerCheck(SimCluster cluster, int lagMs) {
        this.cluster = cluster;
        this.lagMs = lagMs;
    }

    /** Checks the run if its plan looks for slow brokers. */
    static void watch(SimCluster cluster, SimPlan plan) {
        if (plan.autopilot().filter(autopilot -> autopilot.slowMs() > 0).isPresent()) {
            SlowBrokerCheck check =
                    new SlowBrokerCheck(cluster, plan.shape().times().lagMs());
            cluster.world().afterEach(() -> cluster.brokerIds().forEach(check::lookAt));
        }
    }

    private void lookAt(int broker) {
        if (cluster.partitionOf(broker).isEmpty()) {
            seen.remove(broker);
            return;
        }
        SimProcess process = cluster.machine(broker).running();
        ReplicaManager replicas = process.replication().replicas();
        int slow = ((SlowFollowers) replicas.followerTimings()).exclusion().brokerId();
        String mode = process.metadata()
                .view()
                .policy()
                .configsOf(BrokerPolicy.CLUSTER)
                .getOrDefault("autopilot.mode", "advise");
        if (slow != ClusterUpdate.NO_BROKER && List.of("advise", "off").contains(mode)) {
            throw new IllegalStateException("A1: broker " + broker + " excludes broker " + slow + " in mode " + mode);
        }
        boolean wasWatched = seen.containsKey(broker);
        SortedMap<TopicPartition, IsrProposal> last = seen.computeIfAbsent(broker, id -> new TreeMap<>());
        for (Partition replica : replicas.partitions()) {
            if (replica.view().role() == PartitionView.Role.LEADER) {
                replica.pendingProposal()
                        .filter(made -> !made.equals(last.put(made.partition(), made)) && wasWatched)
                        .ifPresent(made -> judge(process, replica, made, slow));
            }
        }
    }

    private void judge(SimProcess process, Partition leader, IsrProposal made, int slow) {
        PartitionState state = leader.state().orElseThrow();
        List<Integer> staying = made.members().stream()
                .map(IsrProposal.ProposedMember::brokerId)
                .toList();
        boolean isNeeded = staying.size() < Math.max(2, state.effectiveMinIsr())
                || state.movement().isUnderWay();
        // The lag may take a read, which must not be the file call that a crash waits for.
        if (!isNeeded
                || !state.inIsr(slow)
                || staying.contains(slow)
                || cluster.machine(state.leader()).awaitsCrash()) {
            return;
        }
        // A follower that has all records shows no lag, even if it is dead.
        boolean keepsUp = leader.followerLags(process.brokerClock().monotonicNs()).stream()
                .anyMatch(lag -> lag.brokerId() == slow && lag.offsets() > 0 && lag.millis() < lagMs);
        if (keepsUp) {
            throw new IllegalStateException(
                    "A10: the leader proposes " + staying + " though it needs the slow broker " + slow + ": " + state);
        }
    }
}
