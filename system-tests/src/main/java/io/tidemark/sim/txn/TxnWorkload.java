package io.tidemark.sim.txn;

import io.tidemark.groups.GroupRecord.PendingOffset;
import io.tidemark.model.ActiveProducer;
import io.tidemark.model.BrokerAction;
import io.tidemark.model.ErrorCode;
import io.tidemark.model.TopicPartition;
import io.tidemark.replication.partition.Partition;
import io.tidemark.replication.produce.MarkerHandler;
import io.tidemark.runtime.Cancellable;
import io.tidemark.server.broker.BrokerAssembly;
import io.tidemark.sim.MessageKind;
import io.tidemark.sim.Reassigner;
import io.tidemark.sim.SimCluster;
import io.tidemark.sim.SimHost;
import io.tidemark.sim.SimUpkeep;
import io.tidemark.sim.SimWorld;
import io.tidemark.sim.Topics;
import io.tidemark.sim.check.BatchMark;
import io.tidemark.sim.client.ClientSite;
import io.tidemark.sim.plan.DiskFault;
import io.tidemark.sim.plan.FleetFault;
import io.tidemark.sim.plan.SimPlan;
import io.tidemark.sim.plan.TimedFault;
import io.tidemark.sim.plan.TxnClientPlan;
import io.tidemark.txn.TxnResponse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** The transactions of a run: starts their clients, and checks T6 and all replicas at the end. Does nothing unless it was prepared. */
public final class TxnWorkload {
    /** Cleaning and retention within a run. */
    public static final SimUpkeep UPKEEP =
            SimUpkeep.DEFAULTS.withCleanerBackoff(Duration.ofMillis(200)).withRetentionCheck(Duration.ofMillis(300));

    /** It covers a transaction's timeout after the wall clock has jumped back twice. */
    private static final Duration SETTLED_WITHIN = Duration.ofSeconds(30);

    private static final Duration POLL_INTERVAL = Duration.ofMillis(50);
    private static final int LONGEST_RESTART_MS = 150;
    private static final int OPERATOR = 399;

    private final SimCluster cluster;
    private final SimWorld world;
    private final ClientSite site;
    private final Topics topics;
    private final Ledger ledger;
    private final SortedMap<TxnTopic, TxnLog> logs = new TreeMap<>();
    private final List<TxnClient> writers = new ArrayList<>();
    private final List<TxnReader> readers = new ArrayList<>();
    private final SortedSet<String> groups = new TreeSet<>();
    private boolean isStopping;

    /** With topics that are not tiered. */
    public TxnWorkload(SimCluster cluster, ClientSite site) {
        this(cluster, site, Topics.untiered(cluster));
    }

    public TxnWorkload(SimCluster cluster, ClientSite site, Topics topics) {
        this.topics = topics;
        this.cluster = cluster;
        this.world = cluster.world();
        this.site = site;
        this.ledger = new Ledger(world, cluster.checks(), cluster.transactionPartitions());
    }

    /**
     * Before the brokers start. Half of the plans without a power loss run with {@code transaction.flush.mode=async}: all rules but T8 hold
     * there too, and more transactions fit into a run.
     */
    public void configure(SimPlan plan) {
        boolean losesPower = plan.faults().stream()
                .map(TimedFault::fault)
                .anyMatch(fault -> fault instanceof DiskFault.PowerLoss || fault instanceof FleetFault.Lose);
        if (!plan.transactions().isEmpty() && !losesPower && plan.seed() % 2 != 0) {
            cluster.brokerIds().forEach(id -> cluster.machine(id).configure("transaction.flush.mode", "async"));
        }
    }

    /** Creates the clients' topics, unless that was done; before any backup of ZooKeeper, like the run's own topic. */
    public void createTopics() {
        if (!logs.isEmpty()) {
            return;
        }
        world.afterEach(ledger::afterEvent);
        for (TxnTopic topic : TxnTopic.values()) {
            topics.create(topic.spec(cluster.brokerIds().size()));
            TxnLog log = new TxnLog(topic, cluster.checks(), ledger, () -> topics.tierStart(topic.partition()));
            logs.put(topic, log);
            world.afterEach(log::afterEvent);
        }
    }

    /** Creates those, and the transaction topic by searches for a coordinator. */
    public void prepare() {
        ledger.count(TxnCoverage.RUNS, 1);
        createTopics();
        create(
                SimCluster.TRANSACTIONS,
                broker -> broker.transactions().coordinator().find("t", response -> {}));
    }

    /** The same for the offsets topic. */
    public void prepareOffsets() {
        create(SimCluster.offsetsOf("t"), broker -> broker.groups().find("t", response -> {}));
    }

    private void create(TopicPartition partition, Consumer<BrokerAssembly> search) {
        SimHost host = cluster.machine(1);
        Cancellable searching = Objects.requireNonNull(host.threads())
                .scheduleEvery(
                        Duration.ofMillis(20),
                        () -> search.accept(host.running().broker()));
        cluster.await(
                partition + " has a leader", () -> cluster.leader(partition).isPresent(), SETTLED_WITHIN);
        searching.cancel();
    }

    /** The client runs until the end. */
    public void start(TxnClientPlan plan) {
        if (plan instanceof TxnClientPlan.Writer writer) {
            if (writer.commitsOffsets()) {
                groups.add(writer.transactionalId());
            }
            start(writer, 1);
        } else if (plan instanceof TxnClientPlan.Reader reader) {
            TxnClient client = new TxnClient(cluster, site, ledger, reader.id(), 1);
            TxnReader started = reader.style() == TxnClientPlan.Style.KAFKA
                    ? new KafkaReader(client, reader, logs)
                    : new NativeReader(client, reader, logs);
            readers.add(started);
            started.next();
        }
    }

    private void start(TxnClientPlan.Writer plan, int number) {
        if (isStopping) {
            return;
        }
        TxnClient client = writer(plan, number);
        Application.Supervisor supervisor = new Application.Supervisor() {
            private boolean isReplaced;

            @Override
            public void replace() {
                if (!isReplaced) {
                    isReplaced = true;
                    var _ = world.scheduler()
                            .schedule(
                                    Duration.ofMillis(client.random.nextInt(LONGEST_RESTART_MS)),
                                    () -> start(plan, number + 1));
                }
            }

            @Override
            public boolean isStopping() {
                return isStopping;
            }
        };
        client.life.soon(new Application(client, ledger.open(plan), supervisor)::start);
    }

    /** Starts a producer that does only what a scenario says. */
    public ScriptedProducer script(TxnClientPlan.Writer plan) {
        return new ScriptedProducer(writer(plan, 1), ledger.open(plan));
    }

    private TxnClient writer(TxnClientPlan.Writer plan, int number) {
        TxnClient client = new TxnClient(cluster, site, ledger, plan.id(), number);
        writers.add(client);
        return client;
    }

    /** No transaction and no producer begins any more. */
    public void stop() {
        isStopping = true;
    }

    /** Kills the producers, checks T6, and reads everything. To be called when the cluster is healed; lets time pass. */
    public void finish() {
        if (logs.isEmpty()) {
            return;
        }
        stop();
        writers.forEach(writer -> writer.life.die());
        readers.forEach(TxnReader::drain);
        TxnClient operator = new TxnClient(cluster, site, ledger, OPERATOR, 1);
        for (TopicPartition partition : cluster.transactionPartitions()) {
            awaitOk(
                    operator,
                    "the coordinator has open transactions",
                    (client, done) -> listOpen(client, partition, done));
        }
        ledger.count(TxnCoverage.EXCUSED, ledger.hasLostState() ? 1 : 0);
        logs.forEach((topic, log) -> {
            if (ledger.hasLostState() || !cluster.checks().durability().isIntact(topic.partition())) {
                cluster.await("all replicas are at rest", cluster.checks()::isAtRest, SETTLED_WITHIN);
                replicas(topic)
                        .values()
                        .forEach(replica -> log.restsAt(replica.log().end().offset()));
                awaitOk(
                        operator,
                        "an operator cannot abort what hangs in " + topic.text(),
                        (client, done) -> abortHanging(client, topic, done));
            }
        });
        await(
                "last stable offsets stay behind",
                () -> cluster.checks().isAtRest() && unstable().isEmpty(),
                this::unstable);
        await("consumers stay behind", () -> behind().isEmpty(), this::behind);
        readers.forEach(reader -> reader.client.life.die());
        groups.forEach(group -> awaitOk(
                operator,
                "the offset of " + group + " stays unstable",
                (client, done) -> client.fetchOffset(
                        group, true, result -> done.accept(hangsByLoss(group) ? ErrorCode.NONE : result.error()))));
        operator.life.die();
        cluster.await("all replicas are at rest", cluster.checks()::isAtRest, SETTLED_WITHIN);
        logs.forEach((topic, log) -> replicas(topic).forEach(log::checkReplica));
        ledger.committed()
                .forEach(transaction -> transaction.writes.forEach(
                        write -> Objects.requireNonNull(logs.get(write.topic())).checkHolds(transaction, write)));
    }

    /** Whether the group has pending offsets, and a loss has reached the transaction of each. */
    private boolean hangsByLoss(String group) {
        TopicPartition partition = SimCluster.offsetsOf(group);
        List<Transaction> pending = new ArrayList<>();
        cluster.leader(partition)
                .filter(cluster::isRunning)
                .flatMap(id -> cluster.machine(id).running().broker().groups().committedState(partition.partition()))
                .ifPresent(state -> state.forEach((key, value) -> {
                    if (key.group().equals(group) && value instanceof PendingOffset offset) {
                        pending.add(ledger.named(offset.offset().metadata()));
                    }
                }));
        return !pending.isEmpty() && pending.stream().noneMatch(Transaction::isOffsetJudged);
    }

    private void await(String problem, BooleanSupplier condition, Supplier<Object> found) {
        if (!world.runUntil(condition, SETTLED_WITHIN)) {
            throw TxnRule.T6.violation(problem + ": " + found.get());
        }
    }

    /** Repeats a request until it gives NONE. */
    private void awaitOk(TxnClient client, String problem, BiConsumer<TxnClient, Consumer<ErrorCode>> request) {
        AtomicReference<ErrorCode> last = new AtomicReference<>(ErrorCode.REQUEST_TIMED_OUT);
        repeat(client, request, last);
        await(problem, () -> last.get() == ErrorCode.NONE, last::toString);
    }

    private static void repeat(
            TxnClient client, BiConsumer<TxnClient, Consumer<ErrorCode>> request, AtomicReference<ErrorCode> last) {
        request.accept(client, error -> {
            last.set(error);
            if (error != ErrorCode.NONE) {
                client.after(POLL_INTERVAL, () -> repeat(client, request, last));
            }
        });
    }

    private void listOpen(TxnClient client, TopicPartition partition, Consumer<ErrorCode> done) {
        TxnClient.Server<TxnResponse> server = (host, reply) -> host.running()
                .broker()
                .transactions()
                .coordinator()
                .list(response -> reply.accept(
                        response instanceof TxnResponse.Listed listed
                                        && listed.transactions().stream()
                                                .noneMatch(each -> each.state().isOpen())
                                        && isLeader(host, partition)
                                ? TxnClient.Result.of(response)
                                : TxnClient.Result.failed(ErrorCode.CONCURRENT_TRANSACTIONS)));
        client.once(
                new TxnClient.Call<>(MessageKind.TXN, partition, server), null, result -> done.accept(result.error()));
    }

    /** Any other broker lists nothing of that partition. */
    private boolean isLeader(SimHost host, TopicPartition partition) {
        return cluster.leader(partition).equals(Optional.of(host.id()));
    }

    /** What the runbook says after a disaster has taken a marker or a coordinator's record. Gives NONE once nothing that it reached is open. */
    private void abortHanging(TxnClient client, TxnTopic topic, Consumer<ErrorCode> done) {
        TxnClient.Server<Boolean> server = (host, reply) -> {
            MarkerHandler markers = host.running().replication().markers();
            MarkerHandler.Producers found = markers.producers(topic.partition());
            OptionalLong first = found.producers().stream()
                    .filter(each -> Objects.requireNonNull(logs.get(topic)).mayHang(each.producer()))
                    .mapToLong(ActiveProducer::openTxnFirstOffset)
                    .filter(offset -> offset >= 0)
                    .min();
            if (first.isEmpty()) {
                reply.accept(new TxnClient.Result<>(found.error(), true));
                return;
            }
            markers.abortOpenAt(topic.partition(), first.getAsLong(), (int) TxnClient.TIMEOUT.toMillis(), error -> {
                ledger.count(TxnCoverage.OPERATOR_ABORTS, error == ErrorCode.NONE ? 1 : 0);
                reply.accept(
                        TxnClient.Result.failed(error == ErrorCode.NONE ? ErrorCode.CONCURRENT_TRANSACTIONS : error));
            });
        };
        client.once(
                new TxnClient.Call<>(MessageKind.TXN, topic.partition(), server),
                null,
                result -> done.accept(
                        result.error() == ErrorCode.NONE && (!cluster.checks().isAtRest() || electHanging(topic))
                                ? ErrorCode.CONCURRENT_TRANSACTIONS
                                : result.error()));
    }

    /**
     * A replica that was copied after retention or compaction had removed all records of a hanging transaction does not know of it. The
     * operator can abort it only while one of the others leads.
     *
     * @return whether such a follower was found, and asked to lead
     */
    private boolean electHanging(TxnTopic topic) {
        SortedMap<Integer, Partition> replicas = replicas(topic);
        Optional<Integer> leader = cluster.leader(topic.partition());
        Optional<Integer> hanging = replicas.entrySet().stream()
                .filter(replica -> replica.getValue().log().transactions().producers().stream()
                        .mapToLong(ActiveProducer::openTxnFirstOffset)
                        .anyMatch(first -> first >= 0
                                && leader.filter(id -> lacksRecord(topic, id, first))
                                        .isPresent()))
                .map(Map.Entry::getKey)
                .findFirst();
        hanging.ifPresent(id -> {
            // A plan can leave a broker drained, and such a broker may not lead.
            new Reassigner(cluster).alterBroker(id, BrokerAction.UNDRAIN);
            cluster.transferLeader(topic.partition(), id);
        });
        return hanging.isPresent();
    }

    private boolean lacksRecord(TxnTopic topic, int brokerId, long offset) {
        Partition replica = replicas(topic).get(brokerId);
        if (replica != null && offset < replica.log().startOffset()) {
            return true;
        }
        List<BatchMark> batches = cluster.checks().reread(topic.partition(), brokerId);
        return batches != null && batches.stream().allMatch(batch -> batch.recordAt(offset) == null);
    }

    private List<String> unstable() {
        List<String> found = new ArrayList<>();
        logs.keySet()
                .forEach(topic -> replicas(topic).forEach((id, replica) -> {
                    if (replica.view().lastStableOffset() != replica.log().end().offset()) {
                        found.add(topic.text() + " on broker " + id + " at "
                                + replica.view().lastStableOffset() + " of "
                                + replica.log().end().offset());
                    }
                }));
        return found;
    }

    private List<String> behind() {
        List<String> found = new ArrayList<>();
        for (TxnReader reader : readers) {
            for (TxnTopic topic : logs.keySet()) {
                if (reader.isBehind(topic)) {
                    found.add(reader.plan.id() + " at " + reader.position(topic) + " of " + topic.text());
                }
            }
        }
        return found;
    }

    private SortedMap<Integer, Partition> replicas(TxnTopic topic) {
        SortedMap<Integer, Partition> found = new TreeMap<>();
        for (int id : Objects.requireNonNull(cluster.checks().recorded(topic.partition()))
                .replicas()) {
            cluster.partitionOf(id, topic.partition()).ifPresent(replica -> found.put(id, replica));
        }
        return found;
    }

    /** What has happened so far. */
    public SortedMap<TxnCoverage, Long> counts() {
        return ledger.counts();
    }
}
