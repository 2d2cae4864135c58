package io.tidemark.sim.autopilot;

import io.tidemark.model.AutopilotStatus.Mode;
import io.tidemark.model.TopicPartition;
import io.tidemark.sim.Reassigner;
import io.tidemark.sim.SimCluster;
import io.tidemark.sim.SimHost;
import io.tidemark.sim.client.Racks;
import io.tidemark.sim.excuse.Excuse;
import io.tidemark.sim.excuse.Excuses;
import io.tidemark.sim.plan.FleetFault;
import io.tidemark.sim.plan.FleetPlan;
import io.tidemark.sim.plan.SimFault;
import io.tidemark.sim.plan.SimPlan;
import java.time.Duration;
import java.util.EnumSet;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;

/** The machines of a run in which the autopilot moves replicas: they are lost, added, filled and upgraded. */
public final class Fleet {
    private static final int REPLICAS = 3;
    private static final Duration POLL_INTERVAL = Duration.ofMillis(50);
    private static final Duration RECOVERED_WITHIN = Duration.ofSeconds(4);
    private static final Duration REPAIRED_WITHIN = Duration.ofMinutes(1);

    private final SimCluster cluster;
    private final SimPlan plan;
    private final FleetPlan fleet;
    private final CargoWriter cargo;
    private final MoveChecks checks;
    private final Set<Integer> lost = new TreeSet<>();
    private final Set<AutopilotCoverage> seen = EnumSet.of(AutopilotCoverage.RUNS);

    /** Before the brokers start. */
    public Fleet(SimCluster cluster, SimPlan plan, Racks racks) {
        this.cluster = cluster;
        this.plan = plan;
        fleet = plan.fleet().orElseThrow();
        cargo = new CargoWriter(cluster, fleet);
        checks = new MoveChecks(cluster, plan, racks, seen);
        cluster.limitReplicas(REPLICAS);
        cluster.hosts().forEach((id, host) -> {
            host.away(id > plan.shape().brokers() - fleet.spares());
            host.gauge().resize(fleet.diskBytes());
            // A tenth of the settle time, as by default.
            host.configure(
                    "log.segment.delete.delay.ms",
                    plan.autopilot().orElseThrow().settleMs() / 10);
        });
        cluster.zooKeeper().observe(checks);
        cluster.world().afterEach(checks::afterEvent);
    }

    /** To be told of the operator's reassignments. */
    public Reassigner.Listener listener() {
        return checks;
    }

    /** Creates the cargo, in a cluster that runs. */
    public void prepare() {
        cargo.prepare();
    }

    public void start() {
        cargo.start();
    }

    /** To be told of each fault of the plan. */
    public void before(SimFault fault) {
        checks.awareness().before(fault);
    }

    public void strike(FleetFault fault, int brokerId) {
        SimHost host = cluster.machine(brokerId);
        if (fault instanceof FleetFault.Lose) {
            lost.add(brokerId);
            host.away(true);
            cluster.powerLoss(brokerId);
        } else if (fault instanceof FleetFault.Add) {
            switchOn(host);
        } else if (fault instanceof FleetFault.Install install) {
            host.install(install.build());
        } else if (fault instanceof FleetFault.FillDisk fill) {
            host.gauge().fill(host.disk(), fill.percent());
        }
    }

    /** Whether the autopilot has ever stored a move of the partition. */
    public boolean wasMoved(TopicPartition partition) {
        return !checks.movesOf(partition).isEmpty();
    }

    /** Whether the machine was ever lost, and with it what it had not flushed, or got that replica from the autopilot. */
    public boolean wasLostOrAdded(int brokerId, TopicPartition partition) {
        return lost.contains(brokerId)
                || checks.movesOf(partition).stream()
                        .anyMatch(move -> move.adding().contains(brokerId));
    }

    /**
     * For a healed cluster; lets time pass. Requires the repairs without the lost brokers. Then leaves all brokers running and the
     * autopilot advising, since the other final checks and the finales need replicas that stay where they are.
     */
    public void finish() {
        cargo.stop();
        cluster.hosts().values().forEach(this::rollBack);
        if (cluster.hosts().values().stream().allMatch(SimHost::isAway)) {
            // Without a broker there is no controller to set a mode.
            switchOn(cluster.machine(1));
        }
        poll(this::hasRecovered, RECOVERED_WITHIN);
        if (!checks.stored().mode().demotes()) {
            set(Mode.REPAIR);
        }
        if (checks.dueRepairs().first().isPresent()) {
            seen.add(AutopilotCoverage.REPAIRED_AFTERWARDS);
        }
        MoveRule.A7.require(
                poll(() -> checks.dueRepairs().first().isEmpty(), REPAIRED_WITHIN),
                () -> checks.dueRepairs().first().orElseThrow());
        Excuses excuses = cluster.checks().excuses();
        excuses.useIf(Excuse.NO_SOUND_SOURCE, checks.dueRepairs().isAnyWithoutSource());
        excuses.useIf(Excuse.ELIGIBLE_RECEIVER, checks.dueRepairs().isAnyWithEligibleReceiver());
        set(Mode.ADVISE);
        cluster.hosts().values().forEach(this::bringBack);
    }

    private void rollBack(SimHost host) {
        String installed = host.softwareVersion();
        host.install(0);
        if (!host.softwareVersion().equals(installed)) {
            cluster.crash(host.id());
            cluster.start(host.id());
        }
    }

    /** A partition whose last copy is on a lost broker does not recover, and owes no repair. */
    private boolean hasRecovered() {
        Stored stored = checks.stored();
        return checks.awareness().isCurrent()
                && cluster.hosts().values().stream().allMatch(host -> host.isAway() == stored.isDown(host.id()))
                && stored.states().values().stream()
                        .allMatch(state -> state.hasLeader()
                                && state.replicas().stream()
                                        .limit(state.replicationFactor())
                                        .allMatch(id -> state.inIsr(id) || stored.isDown(id)));
    }

    private void set(Mode mode) {
        BooleanSupplier isSet = () -> {
            AutopilotSwitch.askFor(cluster, mode);
            return checks.stored().mode() == mode;
        };
        MoveRule.A1.require(poll(isSet, REPAIRED_WITHIN), () -> "the mode cannot be set to " + mode);
    }

    /** Half of the emptied machines come back with a new disk, so no record can have survived only there. */
    private void bringBack(SimHost host) {
        host.gauge().resize(0);
        if (host.isAway()) {
            if (plan.seed() % 2 == 0
                    && !cluster.checks().durability().wasRestored()
                    && checks.stored().states().values().stream().noneMatch(state -> state.isReplica(host.id()))) {
                cluster.wipe(host.id());
            }
            switchOn(host);
        }
    }

    private void switchOn(SimHost host) {
        host.away(false);
        cluster.start(host.id());
    }

    private boolean poll(BooleanSupplier condition, Duration limit) {
        for (long left = limit.dividedBy(POLL_INTERVAL); !condition.getAsBoolean(); left--) {
            if (left == 0) {
                return false;
            }
            cluster.run(POLL_INTERVAL);
        }
        return true;
    }

    /** What has happened so far. */
    public SortedMap<AutopilotCoverage, Long> counts() {
        SortedMap<AutopilotCoverage, Long> counts = new TreeMap<>();
        seen.forEach(what -> counts.put(what, 1L));
        return counts;
    }
}
