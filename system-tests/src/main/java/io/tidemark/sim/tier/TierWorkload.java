package io.tidemark.sim.tier;

import io.tidemark.client.producer.ProducerConfig;
import io.tidemark.coordination.cluster.TopicSpec;
import io.tidemark.model.Acks;
import io.tidemark.model.PartitionState;
import io.tidemark.model.TopicPartition;
import io.tidemark.replication.partition.Partition;
import io.tidemark.server.tier.TierFeature;
import io.tidemark.sim.SimCluster;
import io.tidemark.sim.SimStore;
import io.tidemark.sim.Topics;
import io.tidemark.sim.check.BatchMark;
import io.tidemark.sim.client.ClientObserver;
import io.tidemark.sim.client.ClientSite;
import io.tidemark.sim.client.Racks;
import io.tidemark.sim.client.Workload;
import io.tidemark.sim.client.WorkloadSettings;
import io.tidemark.sim.excuse.Excuse;
import io.tidemark.sim.plan.ClientPlan;
import io.tidemark.sim.plan.TierPlan;
import io.tidemark.tiering.TierStatus;
import io.tidemark.tiering.format.Manifest;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The tiered topics of a run: one more topic with its producer and operator, a reader of old records, and the checks at the end (R10). */
public final class TierWorkload {
    /** The only partition of the topic that is trimmed, reconfigured and deleted. */
    public static final TopicPartition TRIMMED = new TopicPartition("trimmed", 0);

    /** It covers the longest pause after a failed call, and the time for which an unread block is pinned. */
    static final Duration SETTLED_WITHIN = Duration.ofSeconds(30);

    private static final Duration POLL_INTERVAL = Duration.ofMillis(25);
    private static final ClientPlan PRODUCER = new ClientPlan(110, Acks.ALL, ProducerConfig.Idempotence.ON, 0, 40);
    private static final int LAST_READER = 502;

    private final SimCluster cluster;
    private final SimStore store;
    private final TierPlan plan;
    private final Racks racks;
    private final Counts counts = new Counts();
    private final TierChecks checks;
    private final TierOperator operator;
    private final HistoryReader reader;
    private final Workload producer;

    /** For a cluster with that store, before its brokers start. */
    public TierWorkload(SimCluster cluster, SimStore store, TierPlan plan, Racks racks) {
        this.cluster = cluster;
        this.store = store;
        this.plan = plan;
        this.racks = racks;

        checks = new TierChecks(cluster, store.bucket(), plan, counts);
        operator = new TierOperator(cluster, checks, TRIMMED, plan, counts);
        reader = new HistoryReader(cluster, checks, racks, counts);
        ClientSite site = new ClientSite(cluster.world(), cluster.network(), cluster.hosts(), this::acknowledging);
        producer = new Workload(
                site,
                WorkloadSettings.of(TRIMMED.topic(), 1).withConsumers(0),
                List.of(PRODUCER),
                event -> {},
                ClientObserver.NONE);
    }

    /** The checks no longer observe the replicas of a deleted topic. */
    private void acknowledging(
            int brokerId, TopicPartition partition, long offset, String value, @Nullable PartitionState atArrival) {
        if (!excuses(Excuse.DELETED_TIER, cluster.checks().recorded(partition) == null)) {
            cluster.acknowledging(brokerId, partition, offset, value, atArrival);
        }
    }

    private boolean excuses(Excuse excuse, boolean hasCause) {
        return cluster.checks().excuses().useIf(excuse, hasCause);
    }

    public SimStore store() {
        return store;
    }

    /** Creates topics with a tier, unless they are compacted. */
    public Topics topics() {
        return checks;
    }

    /**
     * Checks a topic that a link will create, and returns its settings with a tier.
     *
     * @param sourceStarts by partition, below which the source has given up its records
     */
    public SortedMap<String, String> tierMirror(
            String topic, SortedMap<String, String> configs, ToLongFunction<TopicPartition> sourceStarts) {
        checks.expect(topic);
        cluster.world()
                .afterEach(() -> checks.logs().stream()
                        .filter(log -> log.partition().topic().equals(topic))
                        .forEach(log -> log.oracle().release(sourceStarts.applyAsLong(log.partition()))));
        return new TreeMap<>(
                TierSetup.tiered(new TopicSpec(topic, 1, 1, configs), plan).configs());
    }

    public TierOperator operator() {
        return operator;
    }

    TierChecks checks() {
        return checks;
    }

    /** After a restore of ZooKeeper, lets time pass in a healed cluster until each leader continues its tier, if need be by the runbook. */
    public void reattach(BooleanSupplier isHopeless) {
        if (!cluster.checks().durability().wasRestored()) {
            return;
        }
        List<TierOperator> operators = checks.logs().stream()
                .map(log -> new TierOperator(cluster, checks, log.partition(), plan, counts))
                .toList();
        await(
                cluster,
                TierRule.R10,
                () -> Optional.of("a leader does not continue its tier after the restore")
                        .filter(problem -> !isHopeless.getAsBoolean()
                                && !operators.stream().allMatch(each -> each.reattach(store.bucket()))));
    }

    /** Creates the additional topic, in a cluster that runs. */
    public void prepare() {
        counts.add(TierCoverage.RUNS, 1);

        SortedMap<String, String> configs = TierSetup.limits("retention", plan.retention());
        configs.put("unclean.leader.election.enable", Boolean.toString(plan.unclean()));
        int replicas = Math.min(3, cluster.brokerIds().size());
        configs.put("min.insync.replicas", Integer.toString(Math.min(2, replicas)));
        checks.create(new TopicSpec(TRIMMED.topic(), 1, replicas, configs));
    }

    /** The clients begin, and the store becomes flaky. */
    public void start() {
        store.flaky(plan.flakyPermille());
        producer.start();
        reader.next();
    }

    /** The reverse. */
    public void stop() {
        store.flaky(0);
        producer.end();
        reader.stop();
    }

    /** Present if a tier is stuck until an operator takes it back from a forgotten epoch. */
    public Optional<Excuse> whyOperatorIsNeeded() {
        return cluster.checks().mayRepeatEpochs() && checks.logs().stream().anyMatch(this::isLeaderFenced)
                ? Optional.of(Excuse.FENCED_TIER)
                : Optional.empty();
    }

    private boolean isLeaderFenced(TieredLog log) {
        return Optional.ofNullable(log.recorded())
                .filter(state -> state.hasLeader()
                        && cluster.partitionOf(state.leader(), log.partition()).isPresent())
                .map(state -> cluster.machine(state.leader()).process())
                .flatMap(process ->
                        process.broker().feature(TierFeature.class).replicas().status(log.partition()))
                .filter(status -> status.state() == TierStatus.State.FENCED)
                .isPresent();
    }

    /** Checks that the tiers settle, reads them, and plays the finale. To be called last, when nobody writes any more; lets time pass. */
    public void finish() {
        awaitController();
        await(cluster, TierRule.R10, this::unsettled);
        store.wear().needlessPut().ifPresent(key -> {
            throw TierRule.R10.violation(key + " is put again, which adds a version in a versioned bucket");
        });
        Probe probe = new Probe(cluster, LAST_READER);
        for (TieredLog log : checks.logs()) {
            // The last reader of the history has read the others.
            if (log.recorded() != null
                    && !(cluster.checks().durability().isIntact(log.partition())
                            && log.partition().topic().equals(SimCluster.PARTITION.topic()))) {
                readAll(log, probe);
            }
        }
        Optional<TieredLog> first = checks.log(SimCluster.PARTITION);
        switch (plan.finale()) {
            case HUNG_STORE -> first.ifPresent(log -> playOutages(probe));
            case RESTORE -> first.ifPresent(log -> new SecondCluster(cluster, store, checks, counts).play());
            case LONG_OUTAGE -> first.ifPresent(log -> playLongOutage(probe));
            case ABSENT_FOLLOWER -> first.ifPresent(log -> new AbsentFollower(cluster, store, log).play());
            case GAP -> first.ifPresent(log -> playGap(log, probe));
            case NONE -> {}
        }
    }

    /** The next controller may elect all leaders anew. That must not fall into a finale's outage, in which they cannot open their tiers. */
    private void awaitController() {
        if (!hasController()) {
            cluster.await(
                    "a controller runs, and all replicas follow it",
                    () -> hasController() && cluster.checks().isAtRest(),
                    SETTLED_WITHIN);
        }
    }

    private boolean hasController() {
        return cluster.hosts().values().stream()
                .flatMap(host -> Stream.ofNullable(host.process()))
                .anyMatch(process -> process.controllerState().isPresent());
    }

    private void playGap(TieredLog log, Probe probe) {
        new Gaps(cluster, store, log, probe).play(new TierOperator(cluster, checks, log.partition(), plan, counts));
        readAll(log, probe);
    }

    /** Only brokers that monitor each other hand over. */
    private void playLongOutage(Probe probe) {
        PartitionState state = cluster.checks().recorded(SimCluster.PARTITION);
        if (state == null || state.isr().size() < 2) {
            return;
        }
        WithoutStore outages = new WithoutStore(cluster, store, probe);
        if (!cluster.settings().unresponsiveTimeout().isZero()) {
            outages.handOver(SimCluster.PARTITION);
        } else {
            outages.replicateEvicted(SimCluster.PARTITION);
        }
    }

    private void playOutages(Probe probe) {
        WithoutStore outages = new WithoutStore(cluster, store, probe);
        outages.readAtFollower(SimCluster.PARTITION, racks);
        new HungStore(cluster, store, probe, counts).play();
        PartitionState trimmed = cluster.checks().recorded(TRIMMED);
        if (trimmed == null || !trimmed.tier().isTiered()) {
            return;
        }
        if (!plan.retention().equals(TierPlan.Limit.NONE)) {
            if (plan.retention().bytes() <= 0 && cluster.checks().durability().wasRestored()) {
                // A restore moves the wall clock by a minute, which retention ignores in a broker that kept running.
                outages.restartBrokers(TRIMMED);
            }
            outages.retain(TRIMMED, plan.retention());
        } else if (!TierSetup.isSet(cluster, TRIMMED.topic(), TierSetup.COPY_DISABLE)) {
            outages.replicate(TRIMMED, operator);
        }
    }

    private void readAll(TieredLog log, Probe probe) {
        FullRead read = new FullRead(probe, log.partition(), Optional.of(new ReadChecks(log)));
        await(cluster, TierRule.R6, () -> read.isDone() ? Optional.empty() : Optional.of(read.toString()));
        for (BatchMark batch : read.batches()) {
            BatchMark tiered = log.stored().bound().get(batch.baseOffset());
            Manifest binding = log.stored().binding();
            if (binding != null
                    && batch.lastOffset() < binding.endOffset()
                    && batch.baseOffset() >= binding.startOffset()
                    && !batch.equals(tiered)) {
                throw TierRule.R6.violation(
                        "the last reader of " + log.partition() + " gets " + batch + ", and the tier has " + tiered);
            }
        }
    }

    /** Lets time pass until there is no problem. */
    static void await(SimCluster cluster, TierRule rule, Supplier<Optional<String>> problem) {
        for (long left = SETTLED_WITHIN.dividedBy(POLL_INTERVAL); problem.get().isPresent(); left--) {
            if (left == 0) {
                throw rule.violation(problem.get().orElseThrow());
            }
            cluster.run(POLL_INTERVAL);
        }
    }

    private Optional<String> unsettled() {
        if (!operator.isIdle() || store.hasPendingChanges()) {
            return Optional.of("a trim is not acknowledged, or the bucket keeps changing");
        }
        return checks.logs().stream()
                .flatMap(log -> unsettled(log).map(problem -> log.partition() + ": " + problem).stream())
                .findFirst();
    }

    private Optional<String> unsettled(TieredLog log) {
        PartitionState state = log.recorded();
        Manifest head = log.stored().head();
        if (excuses(
                Excuse.FORGOTTEN_TIER,
                state == null
                        && !log.partition().equals(TRIMMED)
                        && cluster.checks().durability().wasRestored())) {
            // The backup lacks the partition, and nothing sweeps an unknown one.
            return Optional.empty();
        }
        if (state == null || !state.tier().isTiered()) {
            if (head == null || !head.closed()) {
                return Optional.of("the tier is not purged");
            }
        } else {
            Partition leader = cluster.partitionOf(Math.max(1, state.leader()), log.partition())
                    .orElse(null);
            if (leader == null || !leader.view().leadsIn(state.leaderEpoch())) {
                return Optional.of("there is no leader");
            }
            Optional<String> behind = behind(state, leader, head);
            if (behind.isPresent()) {
                return behind;
            }
        }
        List<String> orphans = log.stored().orphans();
        return orphans.isEmpty() ? Optional.empty() : Optional.of("there are orphans: " + orphans);
    }

    private Optional<String> behind(PartitionState state, Partition leader, @Nullable Manifest head) {
        String status = " ("
                + cluster.machine(state.leader())
                        .running()
                        .broker()
                        .feature(TierFeature.class)
                        .replicas()
                        .status(state.partition())
                + ")";
        if (head == null || head.name().writer().leaderEpoch() != state.leaderEpoch()) {
            return Optional.of("the leader has not opened the tier" + status);
        }
        if (TierSetup.isSet(cluster, state.partition().topic(), TierSetup.COPY_DISABLE)) {
            return Optional.empty();
        }
        if (head.endOffset() < leader.view().lastStableOffset()) {
            return Optional.of("the tier ends at " + head.endOffset() + ", below "
                    + leader.view().lastStableOffset() + status);
        }
        // A stopped mirror may end in a transaction that stays open, and what is behind its start is not uploaded.
        long unstableBytes = state.mirror().isMirror()
                ? leader.log().bytesBehindEnd(leader.view().lastStableOffset())
                : 0;
        excuses(
                Excuse.UNSTABLE_TAIL,
                plan.local().bytes() > 0 && unstableBytes > plan.local().bytes());
        long mostBytes = Math.max(plan.local().bytes(), unstableBytes) + 2L * TierSetup.SEGMENT_BYTES;
        return state.replicas().stream()
                .filter(id -> plan.local().bytes() > 0
                        && cluster.partitionOf(id, state.partition())
                                .filter(replica -> replica.log().sizeBytes() > mostBytes)
                                .isPresent())
                .findFirst()
                .map(id -> "broker " + id + " does not evict");
    }

    /** What has happened so far. */
    public SortedMap<TierCoverage, Long> counts() {
        SortedMap<TierCoverage, Long> all = counts.all();
        if (store.lateChanges() > 0) {
            all.put(TierCoverage.LATE_CHANGES, store.lateChanges());
        }
        return all;
    }
}
