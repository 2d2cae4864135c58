package io.tidemark.sim.groups;

import io.tidemark.groups.Response;
import io.tidemark.groups.Response.Done;
import io.tidemark.runtime.Cancellable;
import io.tidemark.sim.Detection;
import io.tidemark.sim.SimCluster;
import io.tidemark.sim.SimHost;
import io.tidemark.sim.SimSettings;
import io.tidemark.sim.SimWorld;
import io.tidemark.sim.client.ClientSite;
import io.tidemark.sim.plan.MemberPlan;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;

/** The consumer groups of a run: runs their members as planned, and checks G5, G6 and G8 at the end. Does nothing without members. */
public final class GroupWorkload {
    private static final int FIRST_OBSERVER = 2_000;
    private static final Duration SESSION = Duration.ofMillis(SimSettings.GROUP_SESSION_MS);

    /** From the moment at which all replicas are in sync again. It covers a call's timeout, a session and some rebalances. */
    private static final Duration STABLE_WITHIN = Duration.ofSeconds(10);

    /** Longer than a plan delays a member's request. */
    private static final Duration LATE_REQUESTS = Duration.ofMillis(500);

    private final SimCluster cluster;
    private final SimWorld world;
    private final List<MemberPlan> plans;
    private final SortedMap<String, SimGroup> groups = new TreeMap<>();
    private final SortedMap<String, Observer> observers = new TreeMap<>();
    private final List<OffsetsLog> logs = new ArrayList<>();
    private final SortedMap<Coverage, Long> counts = new TreeMap<>();
    private long lastStepNs;

    public GroupWorkload(SimCluster cluster, ClientSite site, List<MemberPlan> plans) {
        this.cluster = cluster;
        this.world = cluster.world();
        this.plans = plans;
        plans.forEach(plan -> groups.computeIfAbsent(
                plan.group(), name -> new SimGroup(name, site, cluster.checks(), new GroupChecks(name, this::count))));
    }

    /** Lets the first search for a coordinator create the offsets topic, before any fault strikes. */
    public void prepare() {
        if (plans.isEmpty()) {
            return;
        }
        count(Coverage.RUNS);
        SimHost first =
                cluster.machine(cluster.machine(1).running().metadata().view().controllerId());
        Cancellable search = Objects.requireNonNull(first.threads())
                .scheduleEvery(
                        Duration.ofMillis(20),
                        () -> first.running().broker().groups().find(groups.firstKey(), response -> {}));
        groups.values().stream()
                .collect(Collectors.groupingBy(
                        group -> SimCluster.offsetsOf(group.name), TreeMap::new, Collectors.toList()))
                .forEach((partition, stored) -> {
                    cluster.await(
                            "the offsets topic has a leader",
                            () -> cluster.leader(partition).isPresent(),
                            STABLE_WITHIN);
                    logs.add(new OffsetsLog(partition, cluster, stored, this::count));
                });
        search.cancel();
        logs.forEach(OffsetsLog::noteReplicas);
        logs.forEach(log -> world.afterEach(log::afterEvent));
    }

    /** Sets the timers of all members' steps, from this moment on. */
    public void start() {
        groups.forEach((name, group) -> observers.put(name, new Observer(group, FIRST_OBSERVER + observers.size())));
        observers.values().forEach(Observer::start);
        for (MemberPlan plan : plans) {
            SimGroup group = Objects.requireNonNull(groups.get(plan.group()));
            Application member = Application.of(plan, group);
            for (MemberPlan.Step step : plan.steps()) {
                var _ = world.scheduler().schedule(Duration.ofMillis(step.atMs()), () -> member.take(step.action()));
                lastStepNs = Math.max(
                        lastStepNs, now() + Duration.ofMillis(step.atMs()).toNanos());
            }
        }
    }

    /** Checks G6 and G5, and ends all members. To be called when the cluster is healed and its replicas are in sync; lets time pass. */
    public void finish(BooleanSupplier isAtRest) {
        if (plans.isEmpty()) {
            return;
        }
        groups.values().forEach(SimGroup::heal);
        boolean failsOver = world.fork("groups").oneIn(2);
        boolean rolls = !failsOver && groups.values().stream().anyMatch(this::hasBothProtocols);
        // A failover or a roll is alone only when each member has replaced a heartbeat that a fault took.
        world.runUntil(Math.max(lastStepNs, now())
                + (failsOver || rolls ? GroupClient.TIMEOUT.plus(LATE_REQUESTS) : LATE_REQUESTS).toNanos());
        List<SimGroup> live = groups.values().stream()
                .filter(group -> !group.staying().isEmpty())
                .toList();
        live.forEach(this::awaitStable);
        logs.forEach(OffsetsLog::noteReplicas);
        if (!live.isEmpty() && failsOver) {
            failOver(live.getFirst());
        } else if (rolls) {
            live.stream().filter(this::hasBothProtocols).findFirst().ifPresent(group -> roll(group, isAtRest));
        }
        observers.values().forEach(Observer::end);
        groups.values()
                .forEach(group -> List.copyOf(group.members).forEach(member -> member.take(MemberPlan.Action.DIE)));
        for (SimGroup group : groups.values()) {
            if (!world.runUntil(() -> group.checks.open().isEmpty(), STABLE_WITHIN)) {
                throw group.checks.violation("RespondedOnce", "G5", "no response: " + group.checks.open());
            }
        }
        cluster.await("the offsets topic is at rest", isAtRest, Duration.ofMinutes(2));
    }

    private void awaitStable(SimGroup group) {
        long sinceNs = now();
        if (!world.runUntil(
                () -> describe(group, sinceNs).filter(group::isStable).isPresent()
                        && group.undelivered().isEmpty(),
                STABLE_WITHIN)) {
            throw group.checks.violation(
                    "GroupsSettle",
                    "G6",
                    "not stable, or " + group.undelivered() + " not read: " + group.members + ", "
                            + describe(group, sinceNs));
        }
    }

    /** The coordinator's broker ends and starts again. A session later, no member may have noticed more than a new address. */
    private void failOver(SimGroup group) {
        int epoch = SimGroup.epochOf(describe(group, 0).orElseThrow());
        int changes = group.changes();
        long beganNs = now();
        long goneNs = restartCoordinator(group);
        // A member that reaches no coordinator for a session rightly gives up its partitions.
        if (!world.runUntil(
                () -> describe(group, goneNs + 1).isPresent(),
                SESSION.dividedBy(2).minusNanos(goneNs - beganNs))) {
            return;
        }
        world.run(SESSION.plus(Application.TURN));
        Response after = describe(group, goneNs).orElse(new Done());
        if (group.changes() != changes || !group.isStable(after) || SimGroup.epochOf(after) != epoch) {
            throw group.checks.violation(
                    "QuietFailover",
                    "G6",
                    "it was stable in epoch " + epoch + " before the failover, and is " + group.members + ", " + after);
        }
        count(Coverage.STABLE_FAILOVERS);
    }

    /** Returns the time at which it was gone. */
    private long restartCoordinator(SimGroup group) {
        int coordinator = cluster.leader(SimCluster.offsetsOf(group.name)).orElseThrow();
        if (cluster.settings().detection() == Detection.FAST) {
            cluster.crash(coordinator);
        } else {
            cluster.stopCleanly(coordinator);
        }
        cluster.await("the coordinator is gone", () -> !cluster.isRunning(coordinator), Duration.ofMinutes(2));
        long goneNs = now();
        cluster.start(coordinator);
        return goneNs;
    }

    private boolean hasBothProtocols(SimGroup group) {
        return plans.stream()
                        .filter(plan -> plan.group().equals(group.name))
                        .map(plan -> plan.protocol() == MemberPlan.Protocol.CONSUMER)
                        .distinct()
                        .count()
                > 1;
    }

    private void roll(SimGroup group, BooleanSupplier isAtRest) {
        new QuietRoll(cluster, group).run(() -> awaitStable(group));
        if (cluster.leader(SimCluster.offsetsOf(group.name)).isPresent()) {
            var _ = restartCoordinator(group);
            cluster.await("the coordinator is back", isAtRest, Duration.ofMinutes(2));
        }
        awaitStable(group);
        count(Coverage.QUIET_ROLLS);
    }

    private Optional<Response> describe(SimGroup group, long sinceNs) {
        return Objects.requireNonNull(observers.get(group.name)).description(sinceNs);
    }

    private long now() {
        return world.clock().monotonicNs();
    }

    private void count(Coverage what) {
        counts.merge(what, 1L, Long::sum);
    }

    /** What has happened so far. */
    public SortedMap<Coverage, Long> counts() {
        return new TreeMap<>(counts);
    }
}
