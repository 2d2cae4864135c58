package io.tidemark.sim.run;

import io.tidemark.coordination.cluster.TopicSpec;
import io.tidemark.model.SafetyRules;
import io.tidemark.replication.partition.ReplicaSettings;
import io.tidemark.server.broker.BrokerEnvironment;
import io.tidemark.sim.SimCluster;
import io.tidemark.sim.SimSettings;
import io.tidemark.sim.SimStore;
import io.tidemark.sim.SimUpkeep;
import io.tidemark.sim.SimWorld;
import io.tidemark.sim.Topics;
import io.tidemark.sim.Trace;
import io.tidemark.sim.autopilot.AutopilotSwitch;
import io.tidemark.sim.autopilot.Fleet;
import io.tidemark.sim.check.RunChecks;
import io.tidemark.sim.client.ClientObserver;
import io.tidemark.sim.client.ClientSite;
import io.tidemark.sim.client.Racks;
import io.tidemark.sim.client.Workload;
import io.tidemark.sim.client.WorkloadCounts;
import io.tidemark.sim.client.WorkloadSettings;
import io.tidemark.sim.client.WorkloadSettings.Keys;
import io.tidemark.sim.excuse.Checked;
import io.tidemark.sim.excuse.Excuse;
import io.tidemark.sim.excuse.Judged;
import io.tidemark.sim.excuse.NotJudgedException;
import io.tidemark.sim.groups.GroupWorkload;
import io.tidemark.sim.mirror.MirrorWorkload;
import io.tidemark.sim.plan.ClientPlan;
import io.tidemark.sim.plan.ClockFault;
import io.tidemark.sim.plan.ClusterShape;
import io.tidemark.sim.plan.FleetPlan;
import io.tidemark.sim.plan.SimPlan;
import io.tidemark.sim.plan.ZooKeeperFault;
import io.tidemark.sim.queue.QueueWorkload;
import io.tidemark.sim.quota.SimQuotas;
import io.tidemark.sim.tier.TierSetup;
import io.tidemark.sim.tier.TierWorkload;
import io.tidemark.sim.txn.TxnWorkload;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * One run of a plan: the cluster starts, its clients write while faults strike, then everything is healed and started, and when all
 * replicas have caught up they and the acknowledged records are compared. Equal plans give equal runs, with any trace. Shares nothing
 * with other runs; runs once.
 */
public final class SimRun {
    static final Duration CLOCK_TICK = Duration.ofMillis(100);

    private static final Duration STARTED = Duration.ofSeconds(30);
    private static final Duration LONGEST_DRAIN = Duration.ofMinutes(2);

    /** The simulated clock starts in 2024, and the floors that the controller takes from it in 2026. */
    private static final Duration INTO_CLOCK_FLOORS = Duration.ofDays(1_000);

    private static final SimUpkeep CLEANING = SimUpkeep.DEFAULTS.withCleanerBackoff(Duration.ofMillis(200));

    private static final Duration RETENTION_CHECK = Duration.ofMillis(300);

    private final SimPlan plan;
    private final SimWorld world;
    private final SimCluster cluster;
    private final Optional<TierWorkload> tiers;
    private final Optional<MirrorWorkload> mirrors;
    private final Optional<Fleet> fleet;
    private final Topics topics;
    private final ClientSite site;
    private final FaultStriker striker;
    private final FollowerReadCheck followerReads;
    private final SimQuotas quotas;
    private final Workload workload;
    private final GroupWorkload groups;
    private final TxnWorkload transactions;
    private final Optional<DeletionWorkload> deletions;
    private final Optional<QueueWorkload> queue;
    private boolean isFinished;
    private boolean isHistoryJudged;

    public SimRun(SimPlan plan, Trace trace) {
        this.plan = plan;
        this.world = new SimWorld(plan.seed(), trace);
        world.clock().shiftWall(INTO_CLOCK_FLOORS);
        Optional<SimStore> store = plan.tiering().map(tiering -> TierSetup.store(world, tiering));
        this.cluster = new SimCluster(world, plan.shape().brokers(), settings(plan), store);
        this.followerReads =
                new FollowerReadCheck(cluster, hasRestore(plan) ? _ -> {} : new DeposedLeaderCheck(cluster)::check);
        Racks racks = racks();
        this.tiers = plan.tiering().map(tiering -> new TierWorkload(cluster, store.orElseThrow(), tiering, racks));
        this.topics = tiers.map(TierWorkload::topics).orElseGet(() -> Topics.untiered(cluster));
        this.mirrors = plan.mirroring().map(mirroring -> new MirrorWorkload(cluster, plan, tiers));
        this.fleet = plan.fleet().map(machines -> new Fleet(cluster, plan, racks));
        this.striker = new FaultStriker(world, cluster, tiers, mirrors, fleet);
        this.quotas = new SimQuotas(world, cluster.hosts(), plan.quotas());
        this.site = new ClientSite(world, cluster.network(), cluster.hosts(), cluster::acknowledging, racks, quotas);
        this.workload = workload(site, plan.clients());
        this.groups = new GroupWorkload(cluster, site, plan.members());
        this.transactions = new TxnWorkload(cluster, site, topics);
        this.queue = plan.queue().map(planned -> new QueueWorkload(cluster, site, plan));
        this.deletions = DeletionWorkload.of(cluster, plan, fleet);
        if (hasWrongClock(plan)) {
            world.afterEach(new ClockCheck(cluster, topics)::afterEvent);
        }
        SlowBrokerCheck.watch(cluster, plan);
    }

    /** Puts the brokers into the plan's racks. */
    private Racks racks() {
        if (plan.racks() == 0) {
            return Racks.NONE;
        }
        Racks racks = new Racks(plan.racks(), followerReads);
        cluster.hosts().forEach((id, host) -> host.configure("broker.rack", racks.of(id)));
        world.afterEach(followerReads::afterEvent);
        return racks;
    }

    static boolean hasWrongClock(SimPlan plan) {
        return plan.faults().stream().anyMatch(timed -> timed.fault() instanceof ClockFault.WrongClock);
    }

    /** A restored ZooKeeper can name a deposed leader again. */
    private static boolean hasRestore(SimPlan plan) {
        return plan.faults().stream().anyMatch(timed -> timed.fault() instanceof ZooKeeperFault.Restore);
    }

    private static boolean hasOutdatedBackup(SimPlan plan) {
        return plan.faults().stream()
                .anyMatch(timed -> timed.fault() instanceof ZooKeeperFault.Restore restore
                        && restore.way() == ZooKeeperFault.Restore.Way.OUTDATED);
    }

    /** Brokers compare their clocks only in plans with a wrong one, since that costs events. */
    private static SimSettings settings(SimPlan plan) {
        SimSettings settings = workloadSettings(plan);
        SimUpkeep upkeep = hasWrongClock(plan)
                ? settings.upkeep().withClockTick(CLOCK_TICK).withRetentionCheck(RETENTION_CHECK)
                : settings.upkeep();
        return settings.withUpkeep(
                plan.tiering().isPresent() || plan.mirroring().isPresent() || hasOutdatedBackup(plan)
                        ? upkeep.withRetentionCheck(TierSetup.RETENTION_CHECK)
                        : upkeep);
    }

    private static SimSettings workloadSettings(SimPlan plan) {
        SimSettings settings = settings(plan.shape(), plan.rules()).withCoordinatorLoops(plan.coordinatorLoops());
        if (!plan.transactions().isEmpty()) {
            return settings.withUpkeep(TxnWorkload.UPKEEP);
        }
        return plan.members().isEmpty()
                        && plan.queue().isEmpty()
                        && DeletionWorkload.in(plan).isEmpty()
                ? settings
                : settings.withUpkeep(CLEANING);
    }

    /** What brokers of such a cluster are configured with. */
    public static SimSettings settings(ClusterShape shape, SafetyRules rules) {
        ClusterShape.Times times = shape.times();
        ReplicaSettings replica =
                new ReplicaSettings(Duration.ofMillis(times.lagMs()), shape.truncation(), shape.flush());
        return new SimSettings(
                replica.withRules(rules),
                Duration.ofMillis(times.sessionMs()),
                Duration.ofMillis(times.checkpointMs()),
                shape.logs().cleanup().compacts() ? CLEANING : SimUpkeep.DEFAULTS,
                times.detection(),
                Duration.ofMillis(times.unresponsiveMs()),
                BrokerEnvironment.FIRST_FETCH_BACKOFF,
                1);
    }

    /** Runs it to its end, or to the first violation. */
    public RunResult run() {
        try {
            transactions.configure(plan);
            cluster.startAll(STARTED);
            plan.autopilot().ifPresent(autopilot -> AutopilotSwitch.configure(cluster, autopilot));
            fleet.ifPresent(Fleet::prepare);
            tiers.ifPresent(TierWorkload::prepare);
            mirrors.ifPresentOrElse(this::playMirror, this::play);
        } catch (NotJudgedException e) {
            return notJudged(e.reason());
        } catch (RuntimeException | AssertionError e) {
            return new RunResult.Violated(counts(Judged.NONE), ViolationName.of(e), firstLine(e), world.trace());
        }
        if (isFinished) {
            return new RunResult.Clean(counts(judged()), world.digest());
        }
        return notJudged(whyOperatorIsNeeded().orElseThrow());
    }

    SimCluster cluster() {
        return cluster;
    }

    private RunResult notJudged(Excuse reason) {
        cluster.checks().excuses().use(reason);
        return new RunResult.NotJudged(counts(judged()), world.digest(), reason);
    }

    /** Also of a run that ended with a violation, whose result counts none. */
    Set<Excuse> usedExcuses() {
        return cluster.checks().excuses().used();
    }

    private void play() {
        SilenceCheck.warmUp(cluster, plan);
        topics.create(new TopicSpec(
                SimCluster.PARTITION.topic(),
                partitions(plan.clients()),
                cluster.replicationFactor(),
                configs(plan.shape())));
        deletions.ifPresent(DeletionWorkload::createTopic);
        queue.ifPresent(QueueWorkload::createTopics);
        if (plan.faults().stream().anyMatch(timed -> timed.fault() instanceof ZooKeeperFault.EarlyBackup)) {
            if (!plan.transactions().isEmpty()) {
                transactions.createTopics();
            }
            striker.backUpEarly();
        }
        groups.prepare();
        if (!plan.transactions().isEmpty()) {
            transactions.prepare();
            transactions.prepareOffsets();
        }
        deletions.ifPresent(DeletionWorkload::prepare);
        queue.ifPresent(QueueWorkload::prepare);
        SilenceCheck.begin(cluster, plan);
        striker.begin(plan.faults());
        fleet.ifPresent(Fleet::start);
        quotas.start();
        deletions.ifPresent(DeletionWorkload::start);
        workload.start();
        groups.start();
        queue.ifPresent(QueueWorkload::start);
        plan.transactions().forEach(transactions::start);
        tiers.ifPresent(TierWorkload::start);
        cluster.run(Duration.ofMillis(plan.lengthMs()));
        tiers.ifPresent(TierWorkload::stop);
        workload.stop();
        transactions.stop();
        queue.ifPresent(QueueWorkload::stop);
        deletions.ifPresent(DeletionWorkload::stop);
        striker.end();
        cluster.healAndStart(LONGEST_DRAIN);
        fleet.ifPresent(Fleet::finish);
        striker.repairDamage();
        tiers.ifPresent(tiered -> tiered.reattach(this::needsOperator));
        drainAndJudge();
    }

    private void playMirror(MirrorWorkload mirror) {
        SilenceCheck.warmUp(cluster, plan);
        mirror.prepare(configs(plan.shape()));
        SilenceCheck.begin(cluster, plan);
        striker.begin(plan.faults());
        fleet.ifPresent(Fleet::start);
        mirror.start(site);
        tiers.ifPresent(TierWorkload::start);
        cluster.run(Duration.ofMillis(plan.lengthMs()));
        tiers.ifPresent(TierWorkload::stop);
        striker.end();
        mirror.stop();
        cluster.healAndStart(LONGEST_DRAIN);
        fleet.ifPresent(Fleet::finish);
        striker.repairDamage();
        tiers.ifPresent(tiered -> tiered.reattach(this::needsOperator));
        cluster.await(
                "moves have left nothing behind", () -> needsOperator() || striker.isOperatorDone(), longestMoves());
        mirror.finish(this::needsOperator);
        isHistoryJudged = mirror.isHistoryJudged();
        if (!needsOperator()) {
            cluster.checks().compareReplicas();
            tiers.ifPresent(TierWorkload::finish);
            isFinished = true;
        }
    }

    private Workload workload(ClientSite site, List<ClientPlan> clients) {
        WorkloadSettings settings = WorkloadSettings.of(SimCluster.PARTITION.topic(), partitions(clients))
                .withConsumers(1);
        WorkloadSettings keyed = plan.shape().logs().cleanup().compacts() ? settings.withKeys(Keys.FEW) : settings;
        return new Workload(site, keyed, clients, event -> {}, ClientObserver.NONE);
    }

    private static SortedMap<String, String> configs(ClusterShape shape) {
        ClusterShape.Logs logs = shape.logs();
        SortedMap<String, String> configs = new TreeMap<>();
        configs.put("min.insync.replicas", Integer.toString(shape.minInsyncReplicas()));
        configs.put("segment.bytes", Integer.toString(logs.segmentBytes()));
        if (logs.cleanup().compacts()) {
            configs.put("cleanup.policy", "compact");
            configs.put("min.cleanable.dirty.ratio", "0.01");
        }
        return configs;
    }

    private static int partitions(List<ClientPlan> clients) {
        return 1 + clients.stream().mapToInt(ClientPlan::partition).max().orElse(0);
    }

    private void drainAndJudge() {
        RunChecks checks = cluster.checks();
        cluster.await(
                "all replicas are sound, in sync and caught up, and moves have left nothing behind",
                () -> needsOperator() || (workload.isIdle() && checks.isAtRest() && striker.isOperatorDone()),
                longestMoves());
        if (needsOperator()) {
            return;
        }
        cluster.await("all brokers have the last quotas", quotas::areAdopted, LONGEST_DRAIN);
        transactions.finish();
        queue.ifPresent(QueueWorkload::finish);
        groups.finish(checks::isAtRest);
        deletions.ifPresent(DeletionWorkload::finish);
        checks.compareReplicas();
        HistoryCheck.judge(workload, checks, LONGEST_DRAIN);
        isHistoryJudged = true;
        deletions.ifPresent(DeletionWorkload::playFinale);
        tiers.ifPresent(TierWorkload::finish);
        isFinished = true;
    }

    private Duration longestMoves() {
        return LONGEST_DRAIN.plus(FleetPlan.timeToMoveCargo(plan));
    }

    private boolean needsOperator() {
        return whyOperatorIsNeeded().isPresent();
    }

    private Optional<Excuse> whyOperatorIsNeeded() {
        return tiers.flatMap(TierWorkload::whyOperatorIsNeeded);
    }

    private Judged judged() {
        long partitions = mirrors.isEmpty()
                ? partitions(plan.clients())
                : cluster.checks().partitions().stream()
                        .filter(partition -> partition.topic().equals(SimCluster.PARTITION.topic()))
                        .count();
        return Judged.ofRun(
                isFinished,
                new Judged.Share(isHistoryJudged ? partitions : 0, partitions),
                Checked.in(plan),
                cluster.checks().excuses().used());
    }

    private static String firstLine(Throwable thrown) {
        String message = String.valueOf(thrown.getMessage());
        return message.lines().findFirst().orElse(thrown.getClass().getName());
    }

    private RunCounts counts(Judged judged) {
        WorkloadCounts clients = workload.counts();
        return new RunCounts(
                world.events(),
                clients.sent() + mirrors.map(MirrorWorkload::sent).orElse(0L),
                clients.acknowledged()
                        + mirrors.map(MirrorWorkload::acknowledged).orElse(0L),
                striker.crashes(),
                striker.cuts(),
                striker.others(),
                cluster.leaderChanges(),
                cluster.checks().durability().excused(),
                isHistoryJudged ? 0 : 1,
                judged,
                groups.counts(),
                transactions.counts(),
                followerReads.records(),
                quotas.counts(),
                tiers.map(TierWorkload::counts).orElseGet(TreeMap::new),
                mirrors.map(MirrorWorkload::counts).orElseGet(TreeMap::new),
                fleet.map(Fleet::counts).orElseGet(TreeMap::new),
                queue.map(QueueWorkload::counts).orElseGet(TreeMap::new));
    }
}
