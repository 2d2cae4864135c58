package io.tidemark.server.broker;

import io.tidemark.coordination.broker.PeerIdentifier;
import io.tidemark.coordination.broker.ProducerIds;
import io.tidemark.core.log.LogDirectories;
import io.tidemark.groups.shell.ShardLoop;
import io.tidemark.model.BrokerCapacity;
import io.tidemark.model.BrokerRegistration;
import io.tidemark.model.ClusterUpdate;
import io.tidemark.model.ProducerIdTag;
import io.tidemark.model.SafetyRule;
import io.tidemark.model.StorageFormat;
import io.tidemark.replication.ReplicationAssembly;
import io.tidemark.server.clock.ClockMonitor;
import io.tidemark.server.health.HealthChecks;
import io.tidemark.server.metadata.ClusterView;
import io.tidemark.server.metadata.MetadataCache;
import io.tidemark.server.restore.MissingTopics;
import io.tidemark.server.settings.GroupOverrides;
import io.tidemark.server.txn.TxnService;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * The components of one broker, started in the order of this file and stopped in reverse: it listens before it registers, and hands
 * over its leaderships before it closes anything. The process and the simulator run the same wiring. Accessors are thread-safe.
 */
public final class BrokerAssembly {
    /** The controller refuses a topic with more partitions. */
    public static final int MAX_PARTITIONS_PER_TOPIC = 10_000;

    private static final int MAX_PRODUCER_ID_WAITERS = 10_000;

    private final BrokerContext context;
    private final List<BrokerFeature> features;
    private final PeerIdentifier.Identity identity;
    private final BrokerEpoch epoch = new BrokerEpoch();
    private final LocalControllerHandle controller = new LocalControllerHandle();
    private final MissingTopics missingTopics = new MissingTopics();
    private final BrokerReadiness readiness;
    private final Logs logs;
    private final Transport.Peers peers;
    private final ClockMonitor clockMonitor;
    private final Replicas replicas;
    private final Groups groups;
    private final Transactions transactions;
    private final ControllerCommands commands;
    private final InternalTopics internalTopics;
    private final DiskSpaceMonitor diskSpace;
    private final HealthWatchdog watchdog;
    private final PeerFailureListener peerFailures;
    private final ProducerIds producerIds;

    /** Starts the components that serve requests. */
    BrokerAssembly(BrokerContext context, List<BrokerFeature> features, Steps steps, Storage storage, String clusterId)
            throws StartFailure, InterruptedException {
        BrokerEnvironment environment = context.environment();
        this.context = context;
        this.features = features;
        identity = new PeerIdentifier.Identity(
                clusterId,
                context.config().brokerId(),
                environment.randomness("process nonce").nextLong());
        readiness = new BrokerReadiness(context.observer());

        logs = steps.start(
                "log directories", () -> new Logs(context, storage, clusterId), open -> open.close(!steps.isAborted()));
        peers = steps.start(
                "peer connections", () -> context.transport().connect(epoch, controller), Transport.Peers::close);
        clockMonitor = steps.start("clock monitor", this::monitorClock, ClockMonitor::close);
        replicas = steps.start("replicas", () -> new Replicas(context, logs, epoch, peers), Replicas::close);
        startFeatures(steps);
        groups = steps.start(
                "group coordinator", () -> new Groups(context, replicas, peers, missingTopics), Groups::close);
        transactions = steps.start(
                "transaction coordinator",
                () -> new Transactions(context, replicas, groups, peers, missingTopics, this::producerIds),
                Transactions::close);
        commands = steps.start(
                "controller commands",
                () -> new ControllerCommands(
                        context, logs, replicas, groups, this::updateCoordinators, peers, epoch, readiness),
                ControllerCommands::close);
        internalTopics = new InternalTopics(
                context,
                commands.loop(),
                replicas,
                peers,
                missingTopics,
                List.of(groups.topic(), transactions.topic()));
        context.health().add(internalTopics::findings);
        steps.start("scrubber", () -> new Scrubber(context, logs, replicas), Scrubber::close);
        diskSpace = steps.start(
                "housekeeping", () -> DiskSpaceMonitor.start(context, logs, replicas), DiskSpaceMonitor::close);
        steps.startAsync("log cleaner", () -> new Cleaner(context, logs), Cleaner::stop);

        producerIds = newProducerIds();
        peerFailures = new PeerFailureListener(
                peers.probe(), environment.scheduler(), environment.clock(), context.metadata());
        watchdog = new HealthWatchdog(context, readiness);
    }

    private ProducerIds newProducerIds() {
        return new ProducerIds(
                commands.loop(),
                peers.controller(),
                epoch::current,
                MAX_PRODUCER_ID_WAITERS,
                logs.restores()::gotProducerIds,
                () -> ProducerIdTag.bits(
                        identity.clusterId(), context.metadata().view().format()));
    }

    private void startFeatures(Steps steps) throws StartFailure, InterruptedException {
        BrokerFeature.Parts parts = new BrokerFeature.Parts(identity.clusterId(), replication(), peers, controller);
        for (BrokerFeature feature : features) {
            feature.onReplicasStarted(parts, steps);
        }
    }

    private ClockMonitor monitorClock() {
        BrokerEnvironment environment = context.environment();
        BrokerContext.ZooKeeper zooKeeper = context.zooKeeper();
        ClockMonitor monitor = ClockMonitor.start(
                new ClockMonitor.Ports(identity, zooKeeper.session(), zooKeeper.loop(), peers.clocks()),
                environment.clock(),
                environment.rules().keeps(SafetyRule.CLOCK_IS_CHECKED) ? environment.clockTick() : Duration.ZERO,
                environment.registry());
        context.health().add(monitor);
        return monitor;
    }

    /**
     * Runs the task once the clock has been compared with other machines'. Until then the broker must neither lead nor
     * be the controller.
     */
    void afterClockCheck(Runnable task) {
        clockMonitor.afterFirstCheck(task);
    }

    private void updateCoordinators(ClusterView before, ClusterUpdate update) {
        internalTopics.onApplied(update);
        groups.onApplied(before);
        transactions.onApplied(before);
        features.forEach(BrokerFeature::afterPush);
    }

    /** Listens, and joins the cluster. */
    void serve(Steps steps) throws StartFailure, InterruptedException {
        Transport.Inbound inbound = steps.start("request ports", () -> peers.inbound(this), Transport.Inbound::close);
        RequestPorts ports = inbound.ports();
        for (BrokerFeature feature : features) {
            feature.beforeRequestLayer(this, inbound, ports, steps);
        }
        RequestLayer requests =
                steps.start("request layer", () -> new RequestLayer(context, this, ports), RequestLayer::close);
        features.forEach(feature -> feature.beforeListening(this, requests));
        Transport.Listening listening =
                steps.start("listeners", () -> inbound.listen(requests), Transport.Listening::close);
        context.environment().storageHalt().announceBy(listening::announceStorageFailure);
        BrokerRegistration self = registration(listening.advertised());

        ControllerCandidate candidate = steps.start(
                "controller",
                () -> new ControllerCandidate(context, this, features, peers, self.peer()),
                ControllerCandidate::close);
        steps.start(
                "health watchdog",
                () -> watchdog.start(candidate.loop(), peers.pinger(), replication()),
                Runnable::run);
        steps.startAsync(
                "registration",
                () -> new Registration(context, this, logs, diskSpace, self, peers.commands()),
                Registration::stop);
        steps.start("client service", () -> listening, open -> {
            // This may wait for clients, and a killed broker must leave the cluster at once.
            if (!steps.isAborted()) {
                open.closeClients();
            }
        });
        steps.startAsync(
                "leaderships",
                () -> new ControlledShutdown(
                        context.config().controlledShutdown(), context.lifecycle(), peers.controller(), epoch),
                (shutdown, done) -> {
                    readiness.stopping();
                    if (steps.isAborted()) {
                        done.run();
                    } else {
                        shutdown.run(done);
                    }
                });
    }

    private BrokerRegistration registration(Transport.Endpoints advertised) {
        Storage storage = logs.storage();
        BrokerRegistration self = new BrokerRegistration(
                        identity.brokerId(),
                        -1,
                        identity.processNonce(),
                        advertised.client(),
                        advertised.peer(),
                        advertised.http(),
                        context.config().rack(),
                        storage.directoryIds(),
                        storage.continuedEpoch(),
                        new BrokerCapacity(context.environment().budget().maxReplicas(), false))
                .withMaxFormat(StorageFormat.LATEST)
                .withStore(context.environment().bucket().isPresent())
                .withSoftwareVersion(context.environment().softwareVersion())
                .withKafkaListeners(advertised.kafkaListeners());
        return advertised.kafka().map(self::withKafka).orElse(self);
    }

    /** The identity of the cluster, the broker and this process. */
    public PeerIdentifier.Identity identity() {
        return identity;
    }

    public MetadataCache metadata() {
        return context.metadata();
    }

    public HealthChecks health() {
        return context.health();
    }

    public Transport.Peers peers() {
        return peers;
    }

    public BrokerEpoch epoch() {
        return epoch;
    }

    public BrokerReadiness readiness() {
        return readiness;
    }

    HealthWatchdog watchdog() {
        return watchdog;
    }

    public LogDirectories logs() {
        return logs.directories();
    }

    public ReplicationAssembly replication() {
        return replicas.replication();
    }

    /** The feature of this class. Throws {@link IllegalArgumentException} if the broker was not given one. */
    public <F extends BrokerFeature> F feature(Class<F> type) {
        return features.stream()
                .filter(type::isInstance)
                .map(type::cast)
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException("the broker has no " + type.getSimpleName()));
    }

    public ProducerIds producerIds() {
        return producerIds;
    }

    public ShardLoop groups() {
        return groups.coordinator();
    }

    /** Whether the metadata names this broker as the group's coordinator. Asking starts the creation of a missing offsets topic. */
    public boolean coordinates(String group) {
        AtomicBoolean isHere = new AtomicBoolean();
        groups.topic()
                .find(group, state -> isHere.set(state.leader() == identity.brokerId()), reason -> isHere.set(false));
        return isHere.get();
    }

    public GroupOverrides groupOverrides() {
        return groups.overrides();
    }

    public MissingTopics missingTopics() {
        return missingTopics;
    }

    public TxnService transactions() {
        return transactions;
    }

    public ControllerCommands commands() {
        return commands;
    }

    public LocalControllerHandle controller() {
        return controller;
    }

    public PeerFailureListener peerFailures() {
        return peerFailures;
    }
}
