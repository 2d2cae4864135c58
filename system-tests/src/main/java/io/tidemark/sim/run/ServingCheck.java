package io.tidemark.sim.run;

import io.tidemark.model.PartitionState;
import io.tidemark.model.TopicPartition;
import io.tidemark.replication.partition.PartitionView;
import io.tidemark.sim.ClusterLevers;
import io.tidemark.sim.SimCluster;
import io.tidemark.sim.SimProcess;
import io.tidemark.sim.autopilot.Fleet;
import io.tidemark.sim.excuse.Excuse;
import io.tidemark.sim.plan.MoveRequest;
import io.tidemark.sim.plan.NetworkFault;
import io.tidemark.sim.plan.ProcessFault;
import io.tidemark.sim.plan.SimFault;
import io.tidemark.sim.plan.Target;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Holds a cluster to its promises about a broker that cannot serve. They are checked while the first fault of a run is the only one,
 * apart from preferred elections; further faults may delay any failover.
 *
 * <pre>
 *   LeaderServes   2.5 timeouts after the fault (15 s by default), and from then on, the broker is not ready, is not the controller,
 *                  and does not take itself for a leader; each partition is led by another broker that knows so, and has the
 *                  broker in its ISR only to meet min ISR
 *   NoFlapping     no partition changes its leader twice; a cut of one link between three brokers or more changes none
 * </pre>
 */
final class ServingCheck {
    private final SimCluster cluster;
    private final ClusterLevers levers;
    private final Roles roles;
    private final Optional<Fleet> fleet;
    private final long timeoutNs;
    private final SortedMap<TopicPartition, Integer> epochsBefore = new TreeMap<>();
    private boolean struck;
    private long sinceNs;
    private long untilNs;
    private OptionalInt victim = OptionalInt.empty();

    ServingCheck(SimCluster cluster, ClusterLevers levers, Roles roles, Optional<Fleet> fleet) {
        this.cluster = cluster;
        this.levers = levers;
        this.roles = roles;
        this.fleet = fleet;
        this.timeoutNs = cluster.settings().unresponsiveTimeout().toNanos();
    }

    /** To be called just before each fault strikes. */
    void before(SimFault fault) {
        if (fault == MoveRequest.Plain.ELECT_PREFERRED) {
            return;
        }
        boolean first = !struck;
        end();
        Optional<Target> who = victim(fault);
        if (!first
                || timeoutNs == 0
                || cluster.brokerIds().size() < 3
                || (who.isEmpty() && !(fault instanceof NetworkFault.Cut))) {
            return;
        }
        victim = who.isPresent() ? roles.broker(who.get()) : OptionalInt.empty();
        if (victim.isPresent() && cluster.machine(victim.getAsInt()).isAway()) {
            // A spare has no process to strike.
            return;
        }
        sinceNs = cluster.world().clock().monotonicNs();
        untilNs = sinceNs + Duration.ofMillis(fault.lastsMs()).toNanos();
        cluster.checks()
                .partitions()
                .forEach(partition ->
                        epochsBefore.put(partition, recorded(partition).leaderEpoch()));
        cluster.world().afterEach(this::check);
    }

    /** Nothing is checked any more. */
    void end() {
        struck = true;
        untilNs = 0;
    }

    private static Optional<Target> victim(SimFault fault) {
        if (fault instanceof NetworkFault.Isolate isolate) {
            return Optional.of(isolate.who());
        }
        if (fault instanceof NetworkFault.Unreachable unreachable) {
            return Optional.of(unreachable.who());
        }
        return fault instanceof ProcessFault.Hang hang ? Optional.of(hang.who()) : Optional.empty();
    }

    private void check() {
        long nowNs = cluster.world().clock().monotonicNs();
        if (nowNs >= untilNs) {
            return;
        }
        epochsBefore.forEach((partition, epoch) -> {
            PartitionState state = recorded(partition);
            require(
                    state.leaderEpoch() - epoch <= (victim.isPresent() ? 1 : 0) || excusesMove(state),
                    "NoFlapping",
                    "too many elections",
                    state);
            if (victim.isPresent() && 2 * (nowNs - sinceNs) >= 5 * timeoutNs) {
                checkReplaced(victim.getAsInt(), state);
            }
        });
    }

    private void checkReplaced(int broker, PartitionState state) {
        if (state.isr().size() == 1
                && state.leader() == broker
                && state.eligible().isEmpty()) {
            // With min ISR 1 and a lag time near the timeout it evicted its followers before it was reported: no
            // election is clean.
            return;
        }
        require(
                state.hasLeader() && state.leader() != broker,
                "LeaderServes",
                "broker " + broker + " is not replaced",
                state);
        require(
                leads(state.leader(), state.partition()) || excusesMove(state),
                "LeaderServes",
                "the leader does not know that it leads",
                state);
        require(
                !levers.controller().equals(OptionalInt.of(broker)),
                "LeaderServes",
                "broker " + broker + " is the controller",
                state);
        require(
                !process(broker).broker().readiness().missing().isEmpty(),
                "LeaderServes",
                "broker " + broker + " says that it is ready",
                state);
        require(
                !state.inIsr(broker) || state.isr().size() <= state.effectiveMinIsr() || excusesMove(state),
                "LeaderServes",
                "broker " + broker + " is in the ISR",
                state);
        require(!leads(broker, state.partition()), "LeaderServes", "broker " + broker + " has not stepped down", state);
    }

    /** A move begins leader epochs and adds to the in-sync set at times of its own. The victim must still lose the leadership. */
    private boolean excusesMove(PartitionState state) {
        boolean wasMoved =
                fleet.filter(machines -> machines.wasMoved(state.partition())).isPresent();
        return cluster.checks().excuses().useIf(Excuse.MOVED_IN_FAILOVER, wasMoved);
    }

    private boolean leads(int broker, TopicPartition partition) {
        return process(broker)
                .replication()
                .replicas()
                .find(partition)
                .filter(replica -> replica.view().role() == PartitionView.Role.LEADER)
                .isPresent();
    }

    private SimProcess process(int broker) {
        return cluster.machine(broker).running();
    }

    private PartitionState recorded(TopicPartition partition) {
        return Objects.requireNonNull(cluster.checks().recorded(partition));
    }

    private static void require(boolean holds, String name, String problem, PartitionState state) {
        if (!holds) {
            throw new IllegalStateException(name + ": I24: " + problem + ": " + state);
        }
    }
}
