package io.tidemark.sim.run;

import io.tidemark.coordination.cluster.ClusterState;
import io.tidemark.coordination.cluster.Impairment;
import io.tidemark.model.PartitionState;
import io.tidemark.sim.ClusterLevers;
import io.tidemark.sim.SimCluster;
import io.tidemark.sim.SimProcess;
import io.tidemark.sim.autopilot.AutopilotSwitch;
import io.tidemark.sim.plan.AutopilotPlan;
import io.tidemark.sim.plan.OperatorRequest;
import io.tidemark.sim.plan.SimPlan;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Holds a cluster to its promises about silent brokers, by what its controllers commit.
 *
 * <pre>
 *   A1   no broker is demoted for silence in a run that never has a mode that demotes, nor one limit after such a mode was left
 *   A8   1.5 limits after a {@link SilenceOpening}, its victim is not the controller, leads nothing, and is in sync only to meet
 *        min ISR; no other broker is demoted
 *   A9   within a controller's term, two demotions of a process for silence are a scaled hour apart
 * </pre>
 */
final class SilenceCheck {
    private static final int WARM_UP_LIMITS = 7;
    private static final int SETTLE_TIMES_IN_AN_HOUR = 6;

    private final SimCluster cluster;
    private final ClusterLevers levers;
    private final int limitMs;
    private final long leastGapMs;
    private final boolean mayDemote;
    private final long beganNs;

    /** By the id of the controller's broker. */
    private final SortedMap<Integer, Term> terms = new TreeMap<>();

    private long othersSafeUntilMs;
    private OptionalInt victim = OptionalInt.empty();

    /** What one controller has committed. */
    private static final class Term {
        private final SortedMap<Long, Long> demotedAtMsByNonce = new TreeMap<>();
        private SortedMap<Integer, Impairment> impairments = new TreeMap<>();
    }

    private SilenceCheck(SimCluster cluster, SimPlan plan, AutopilotPlan autopilot) {
        this.cluster = cluster;
        this.levers = new ClusterLevers(cluster);
        this.limitMs = autopilot.silenceMs();
        // The first commit may wait for ZooKeeper until the connection times out, and a clock may be 5 % fast.
        long hourMs = (long) SETTLE_TIMES_IN_AN_HOUR * autopilot.settleMs();
        this.leastGapMs = hourMs * 95 / 100 - 2L * plan.shape().times().sessionMs() / 3;
        this.mayDemote = autopilot.mode().demotes()
                || plan.faults().stream()
                        .anyMatch(timed -> timed.fault() instanceof OperatorRequest.AutopilotMode change
                                && change.mode().demotes());
        this.beganNs = cluster.world().clock().monotonicNs();
    }

    /** Lets time pass until the brokers judge each other, while that costs few events. */
    static void warmUp(SimCluster cluster, SimPlan plan) {
        settings(plan)
                .ifPresent(autopilot -> cluster.run(cluster.settings()
                        .unresponsiveTimeout()
                        .dividedBy(3)
                        .plusMillis((long) WARM_UP_LIMITS * autopilot.silenceMs())));
    }

    /** To be called at the moment from which the plan counts its times. */
    static void begin(SimCluster cluster, SimPlan plan) {
        settings(plan).ifPresent(autopilot -> {
            SilenceCheck check = new SilenceCheck(cluster, plan, autopilot);
            cluster.world().afterEach(check::afterEvent);
            Roles roles = new Roles(cluster, check.levers);
            SilenceOpening.of(plan, autopilot.silenceMs(), roles)
                    .filter(opening -> autopilot.mode().demotes())
                    .ifPresent(opening -> check.expect(opening, roles));
        });
    }

    private static Optional<AutopilotPlan> settings(SimPlan plan) {
        int longLimitMs = plan.shape().times().unresponsiveMs();
        return plan.autopilot().filter(autopilot -> autopilot.silenceMs() > 0 && autopilot.silenceMs() < longLimitMs);
    }

    private void expect(SilenceOpening opening, Roles roles) {
        othersSafeUntilMs = opening.endMs();
        opening.victim().ifPresent(who -> at(opening.atMs(), () -> victim = roles.broker(who)));
        at(opening.atMs() + 3L * limitMs / 2, () -> victim.ifPresent(this::requireReplaced));
        opening.modeLeftAtMs().ifPresent(leftAtMs -> at(leftAtMs + limitMs, this::requireNoneInForce));
        // A demotion that ends before it is committed shows in no committed state, except by its elections.
        List<PartitionState> before = recorded();
        at(opening.endMs() - 1, () -> before.forEach(this::requireSameLeader));
    }

    private List<PartitionState> recorded() {
        return cluster.checks().partitions().stream()
                .map(partition -> Objects.requireNonNull(cluster.checks().recorded(partition)))
                .toList();
    }

    private void requireSameLeader(PartitionState before) {
        PartitionState now = Objects.requireNonNull(cluster.checks().recorded(before.partition()));
        require(
                now.leader() == before.leader() || victim.equals(OptionalInt.of(before.leader())),
                "A8: broker " + before.leader() + " has lost a leadership without cause: " + now);
    }

    private void at(long atMs, Runnable task) {
        if (atMs < othersSafeUntilMs) {
            cluster.world().scheduler().schedule(Duration.ofMillis(atMs), task);
        }
    }

    private void afterEvent() {
        cluster.hosts().forEach((id, host) -> {
            Optional<ClusterState> state = Optional.ofNullable(host.process()).flatMap(SimProcess::controllerState);
            if (state.isPresent()) {
                observe(
                        terms.computeIfAbsent(id, first -> new Term()),
                        state.get().impairments());
            } else {
                terms.remove(id);
            }
        });
    }

    private void observe(Term term, SortedMap<Integer, Impairment> impairments) {
        impairments.forEach((id, impairment) -> {
            Impairment before = term.impairments.get(id);
            if (isFastDemotion(impairment) && (before == null || before.level() != Impairment.Level.UNRESPONSIVE)) {
                onDemotion(term, id, impairment);
            }
        });
        term.impairments = impairments;
    }

    private void onDemotion(Term term, int broker, Impairment impairment) {
        long nowMs = Duration.ofNanos(cluster.world().clock().monotonicNs() - beganNs)
                .toMillis();
        String what = "broker " + broker + " is demoted for silence";
        cluster.world().note(() -> what);
        require(mayDemote, "A1: " + what + " in a mode that does not demote");
        require(nowMs >= othersSafeUntilMs || victim.equals(OptionalInt.of(broker)), "A8: " + what + " without cause");
        Long beforeMs = term.demotedAtMsByNonce.put(impairment.processNonce(), nowMs);
        require(
                beforeMs == null || nowMs - beforeMs >= leastGapMs,
                "A9: " + what + " at " + beforeMs + " and at " + nowMs + " ms");
    }

    private void requireReplaced(int broker) {
        require(
                !levers.controller().equals(OptionalInt.of(broker)),
                "A8: silent broker " + broker + " is the controller");
        for (PartitionState state : recorded()) {
            boolean leads = state.leader() == broker && state.replicas().size() > 1;
            boolean delays = state.inIsr(broker) && state.isr().size() > state.effectiveMinIsr();
            require(
                    state.hasLeader() && !leads && !delays,
                    "A8: silent broker " + broker + " is not replaced: " + state);
        }
    }

    private void requireNoneInForce() {
        Term term = terms.get(levers.controller().orElse(-1));
        // The operator's request may have gone to the silent broker.
        if (term != null && !AutopilotSwitch.recordedMode(cluster).demotes()) {
            require(
                    term.impairments.values().stream().noneMatch(SilenceCheck::isFastDemotion),
                    "A1: a demotion outlasts its mode: " + term.impairments);
        }
    }

    private static boolean isFastDemotion(Impairment impairment) {
        return impairment.level() == Impairment.Level.UNRESPONSIVE
                && impairment.reason().startsWith("is silent");
    }

    private static void require(boolean holds, String violation) {
        if (!holds) {
            throw new IllegalStateException(violation);
        }
    }
}
