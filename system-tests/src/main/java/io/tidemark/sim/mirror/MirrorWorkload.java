package io.tidemark.sim.mirror;

import io.tidemark.core.testkit.SeededRandomness;
import io.tidemark.mirror.MirrorSettings;
import io.tidemark.model.Isolation;
import io.tidemark.model.TopicPartition;
import io.tidemark.model.mirror.MirrorChange;
import io.tidemark.sim.ProcessThreads;
import io.tidemark.sim.SimCluster;
import io.tidemark.sim.SimLinks;
import io.tidemark.sim.SimWorld;
import io.tidemark.sim.client.ClientSite;
import io.tidemark.sim.excuse.Excuse;
import io.tidemark.sim.mirror.MovingProducer.Kind;
import io.tidemark.sim.mirror.kafka.KafkaModel;
import io.tidemark.sim.plan.MirrorFault;
import io.tidemark.sim.plan.MirrorFault.Trouble;
import io.tidemark.sim.plan.MirrorPlan;
import io.tidemark.sim.plan.SimPlan;
import io.tidemark.sim.tier.TierWorkload;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/** A run whose topic is a mirror: its source, its clients and its operator, and the checks at the end. */
public final class MirrorWorkload {
    /** Begins the values of the producer without idempotence, of which the network may repeat a request. */
    static final String PLAIN = "p";

    private static final int PARTITIONS = 2;
    private static final int FIRST_READER = 521;
    private static final int SOURCE_BROKERS = 3;
    private static final int LONGEST_STEP_MS = 400;
    static final Duration STARTED = Duration.ofSeconds(30);

    /** Longer than a mirror takes to notice a change of its source that ended just now. */
    static final Duration QUIET = Duration.ofMillis(600);

    static final MirrorSettings.Times TIMES = new MirrorSettings.Times(
            Duration.ofMillis(100),
            Duration.ofMillis(200),
            Duration.ofMillis(150),
            Duration.ofMillis(800),
            Duration.ofMillis(400),
            Duration.ofMillis(700));

    private static final MirrorSettings.GroupTimes GROUP_TIMES = new MirrorSettings.GroupTimes(
            Duration.ofMillis(250), Duration.ofSeconds(1), Duration.ofMinutes(10), Duration.ofHours(1));

    private final SimCluster cluster;
    private final MirrorPlan plan;
    private final Optional<TierWorkload> tiers;
    private final boolean isCompacted;
    private final boolean hasGroup;
    private final Counts counts;
    private final ClientHistory history = new ClientHistory();
    private final KafkaNetwork clients;
    private final ClusterWrites writes;
    private final Source source;
    private final Link link;
    private final LinkOperator operator;
    private final List<MovingProducer> producers = new ArrayList<>();
    private final List<Runnable> readerStops = new ArrayList<>();

    private Optional<MovingGroup> group = Optional.empty();
    private Optional<UncopiedSetting> uncopied = Optional.empty();

    /** Where the producers write. */
    private Supplier<Writable> target;

    private boolean hasWrongOffsets;
    private boolean isHistoryJudged;

    /** For a cluster whose brokers have not started yet. */
    public MirrorWorkload(SimCluster cluster, SimPlan whole, Optional<TierWorkload> tiers) {
        this.cluster = cluster;
        this.plan = whole.mirroring().orElseThrow();
        this.tiers = tiers;
        this.counts = new Counts(cluster.checks().excuses());
        this.isCompacted = whole.shape().logs().cleanup().compacts();
        this.hasGroup = MirrorFault.Action.MOVE_GROUP.isIn(whole);
        this.clients = ClusterPeer.networkTo(cluster, cluster.world().part("clients"));
        this.writes = new ClusterWrites(cluster, isCompacted, counts);
        SimWorld there = cluster.world().part("source");
        this.source = plan.origin() == MirrorPlan.Origin.TIDEMARK ? secondCluster(there) : new KafkaModel(there, plan);
        this.link = new Link(cluster, source, clients, isCompacted, counts, history);
        this.operator = new LinkOperator(link, plan.repairs());
        this.target = () -> link.wasSwitched() ? writes : source.writes();
        connect(cluster, source.network());
        if (source instanceof KafkaModel model) {
            cluster.world().afterEach(new LagCheck(link, model)::afterEvent);
        }
    }

    private ClusterSource secondCluster(SimWorld there) {
        SimCluster second = new SimCluster(there, SOURCE_BROKERS, cluster.settings());
        connect(second, clients);
        return new ClusterSource(
                second,
                ClusterPeer.linkTo(second, there.part("link")),
                new ClusterWrites(second, isCompacted, counts),
                isCompacted);
    }

    private void connect(SimCluster from, KafkaNetwork to) {
        from.useLinks(new SimLinks(
                to::sourcesOf, new MirrorSettings(2, plan.laneBytes(), plan.uncommittedBytes(), TIMES, GROUP_TIMES)));
        if (isCompacted) {
            from.expectCompacted(Source.TOPIC);
        }
    }

    /** Writes the source's backlog, and creates the link; lets time pass until the mirror has a leader. */
    public void prepare(SortedMap<String, String> configs) {
        counts.add(MirrorCoverage.RUNS);

        SortedMap<String, String> atSource = new TreeMap<>(configs);
        // A second cluster would apply it, and its checks know only records that stay.
        if (plan.retentionMs() > 0 && source instanceof KafkaModel) {
            atSource.put(isCompacted ? "delete.retention.ms" : "retention.ms", Integer.toString(plan.retentionMs()));
            link.expireTombstones();
        }
        source.create(PARTITIONS, atSource);
        produce("a", Kind.IDEMPOTENT, 0);
        produce("b", Kind.IDEMPOTENT, 1);
        produce(PLAIN, Kind.PLAIN, 0);
        // An open transaction holds a promotion back, and would hide what else it waits for.
        if (!cluster.world().fork("transactions").oneIn(3)) {
            produce("t", Kind.TRANSACTIONAL, 0);
            produce("u", Kind.TRANSACTIONAL, 0);
        }
        if (hasGroup && source instanceof KafkaModel model) {
            group = Optional.of(new MovingGroup(link, clients, model.group(), operator, counts));
        }
        group.ifPresent(MovingGroup::start);
        cluster.run(Duration.ofMillis(plan.backlogMs()));
        SortedMap<String, String> ofLink = new TreeMap<>(configs);
        ofLink.keySet().retainAll(List.of("min.insync.replicas"));
        operator.start(
                isCompacted || tiers.isEmpty()
                        ? ofLink
                        : tiers.get().tierMirror(Source.TOPIC, ofLink, this::releasedBelow),
                group.isPresent() ? List.of(SourceGroup.NAME) : List.of());
        cluster.await(
                "the mirror has a leader",
                () -> link.logs().size() == PARTITIONS && cluster.leader().isPresent(),
                STARTED);
    }

    private long releasedBelow(TopicPartition partition) {
        return partition.partition() < link.logs().size()
                ? link.logs().get(partition.partition()).releasedBelow()
                : 0;
    }

    private void produce(String name, Kind kind, int partition) {
        add(new MovingProducer(
                cluster.world(),
                new MovingProducer.Settings(name, kind, partition, isCompacted),
                () -> target.get(),
                id -> {},
                history));
    }

    private void add(MovingProducer producer) {
        producers.add(producer);
        producer.start();
    }

    /** Starts the mirror's consumers, and a producer that is pointed at it early. */
    public void start(ClientSite site) {
        add(new MovingProducer(
                cluster.world(),
                new MovingProducer.Settings("e", Kind.IDEMPOTENT, 0, false),
                () -> link.wasSwitched() ? target.get() : writes,
                this::checkNewId,
                history));
        CopiedLog first = link.logs().getFirst();
        for (Isolation isolation : Isolation.values()) {
            int id = FIRST_READER + readerStops.size();
            EpochReader reader = new EpochReader(
                    new ProcessThreads(cluster.world(), id, "client/" + id), clients, first, isolation, counts);
            reader.startJumping(() -> !first.excuses(Excuse.WRONG_OFFSET, hasWrongOffsets), history);
            readerStops.add(reader::stop);
        }
        NativeReader reader = new NativeReader(site, first, history);
        reader.start();
        readerStops.add(reader::stop);
    }

    private void checkNewId(long id) {
        if (!link.isOver()
                && source.histories().stream()
                        .flatMap(SourceHistory::all)
                        .anyMatch(batch -> batch.mark.details().producerId() == id)) {
            throw MirrorRule.M7.violation("the new producer id " + id + " is in a batch of the source");
        }
    }

    /** Returns the task that ends it. */
    public Runnable strike(MirrorFault fault) {
        if (fault instanceof MirrorFault.OfLink request) {
            return switch (request.action()) {
                case MOVE_GROUP -> group.map(MovingGroup::move).orElse(() -> {});
                case PROMOTE_UNPROTECTED -> promoteUnprotected();
                default -> operator.act(request.action());
            };
        }
        Trouble trouble = ((MirrorFault.AtSource) fault).trouble();
        KafkaNetwork network = source.network();
        if (trouble == Trouble.STALE || trouble == Trouble.DAMAGE_BATCHES || trouble == Trouble.DAMAGE_OFFSET) {
            link.misled();
            hasWrongOffsets |= trouble == Trouble.DAMAGE_OFFSET;
        }
        return switch (trouble) {
            case CUT -> network.cut();
            case SLOW -> network.slow();
            case DROP -> network.drop();
            case DAMAGE_BATCHES -> network.damage().damageBatches();
            case DAMAGE_OFFSET -> network.damage().damageOffset();
            case STALL -> {
                Runnable append = source.strike(trouble);
                yield () -> onceSwitched(append);
            }
            default -> source.strike(trouble);
        };
    }

    private Runnable promoteUnprotected() {
        if (source instanceof KafkaModel model && !isCompacted && !operator.cutsOver()) {
            uncopied = Optional.of(new UncopiedSetting(link, operator, model));
            uncopied.get().begin();
        }
        return () -> {};
    }

    /** A stalled write does harm only after the proof, so it waits for the switch. */
    private void onceSwitched(Runnable task) {
        if (link.wasSwitched()) {
            task.run();
        } else {
            var _ = cluster.world().scheduler().schedule(TIMES.tick(), () -> onceSwitched(task));
        }
    }

    /** To be called when no fault lasts any more. */
    public void stop() {
        source.network().damage().stop();
        group.ifPresent(MovingGroup::rest);
        producers.forEach(MovingProducer::stop);
        if (source instanceof ClusterSource second) {
            second.cluster().healAndStart(STARTED);
        }
    }

    /**
     * Waits until the link has settled, and compares the mirror with its source.
     *
     * @param needsOperator whether a disaster keeps the cluster from settling
     */
    public void finish(BooleanSupplier needsOperator) {
        settle(link, operator, needsOperator);
        if (uncopied.isPresent() && !needsOperator.getAsBoolean()) {
            uncopied.get().failOver();
            settle(link, operator, needsOperator);
        }
        readerStops.forEach(Runnable::run);
        counts.addIf(link.wasSwitched(), operator.hasPromoted() ? MirrorCoverage.PROMOTIONS : MirrorCoverage.FAILOVERS);
        counts.addIf(
                source instanceof KafkaModel model && model.withheldFetches() > 0, MirrorCoverage.WITHHELD_FETCHES);
        counts.addIf(source.network().damage().done() > 0, MirrorCoverage.DAMAGED_RESPONSES);
        if (!needsOperator.getAsBoolean()) {
            group.ifPresent(MovingGroup::finish);
            link.compare(operator.hasPromoted());
            isHistoryJudged = true;
            counts.excuses().useIf(Excuse.NO_SWITCH, operator.cutsOver() && !link.wasSwitched());
            playFinale();
            operator.stop();
            if (link.wasSwitched() && source instanceof ClusterSource second) {
                goBack(second);
            }
        }
    }

    /** Whether {@link #finish} has judged the clients' history of every partition. */
    public boolean isHistoryJudged() {
        return isHistoryJudged;
    }

    private void playFinale() {
        if (source instanceof KafkaModel model
                && !isCompacted
                && tiers.isEmpty()
                && !operator.cutsOver()
                && link.logs().stream()
                        .allMatch(log -> log.copies() && !log.history().isAmbiguous())) {
            new LinkFinale(link, operator, model, clients).play();
        }
    }

    private void settle(Link settling, LinkOperator by, BooleanSupplier needsOperator) {
        Supplier<Optional<String>> problem = () -> needsOperator.getAsBoolean()
                ? Optional.empty()
                : producers.stream().allMatch(MovingProducer::isIdle)
                        ? settling.unsettled().or(by::unfinished)
                        : Optional.of("a producer does not stop");
        MirrorRule.M8.await(cluster, problem);
        if (settling.wasSwitched()) {
            producers.forEach(MovingProducer::flush);
        }
        cluster.run(QUIET);
        MirrorRule.M8.await(cluster, problem);
    }

    /** The source becomes a mirror of this cluster while producers write here, loses a broker for a moment, and is promoted. */
    private void goBack(ClusterSource old) {
        ClusterSource taker = new ClusterSource(cluster, clients, writes, isCompacted);
        // A switch that is repeated after a restore of ZooKeeper no longer says where this cluster's own batches begin.
        boolean isReversible = link.logs().stream()
                .allMatch(log -> log.isIntact() && !log.isOwn(log.state().firstOwnEpoch() - 1));
        Optional<MirrorChange.Reverse> reverse =
                isReversible ? new WayBack(old, taker).plan(isCompacted) : Optional.empty();
        if (counts.excuses().useIf(Excuse.NO_WAY_BACK, reverse.isEmpty())) {
            return;
        }
        counts.add(MirrorCoverage.REVERSALS);
        link.end();
        old.end();
        taker.takeOver(link.logs());
        Link back = new Link(old.cluster(), taker, old.network(), isCompacted, counts, history);
        LinkOperator returning = new LinkOperator(back, false);
        target = () -> back.wasSwitched() ? old.writes() : writes;
        returning.startReversed(reverse.get(), new TreeMap<>());
        producers.forEach(MovingProducer::start);
        SeededRandomness random = cluster.world().fork("way back");
        cluster.run(Duration.ofMillis(random.nextInt(LONGEST_STEP_MS)));
        Runnable restart = old.strike(Trouble.CRASH);
        cluster.run(Duration.ofMillis(random.nextInt(LONGEST_STEP_MS)));
        restart.run();
        var _ = returning.act(MirrorFault.Action.PROMOTE);
        cluster.run(Duration.ofMillis(random.nextInt(LONGEST_STEP_MS)));
        producers.forEach(MovingProducer::stop);
        settle(back, returning, () -> false);
        back.compare(returning.hasPromoted());
        returning.stop();
        old.cluster().checks().compareReplicas();
    }

    /** Records, to the source and here. */
    public long sent() {
        return producers.stream().mapToLong(MovingProducer::sent).sum();
    }

    public long acknowledged() {
        return producers.stream().mapToLong(MovingProducer::acknowledged).sum();
    }

    /** What has happened so far. */
    public SortedMap<MirrorCoverage, Long> counts() {
        return counts.all();
    }
}
