package io.tidemark.server.boot;

import io.grpc.BindableService;
import io.tidemark.core.config.BrokerConfig;
import io.tidemark.model.Endpoint;
import io.tidemark.server.api.BrokerApi;
import io.tidemark.server.api.ClientBudgets;
import io.tidemark.server.api.InFlightBytes;
import io.tidemark.server.api.SharePort;
import io.tidemark.server.autopilot.AutopilotApi;
import io.tidemark.server.autopilot.AutopilotFeature;
import io.tidemark.server.broker.BrokerAssembly;
import io.tidemark.server.broker.RequestLayer;
import io.tidemark.server.grpc.ClientLimits;
import io.tidemark.server.grpc.GrpcListeners;
import io.tidemark.server.grpc.Health;
import io.tidemark.server.grpc.ListenerSettings;
import io.tidemark.server.grpc.MessageLimits;
import io.tidemark.server.grpc.OpenStreams;
import io.tidemark.server.grpc.StreamContext;
import io.tidemark.server.grpc.UnaryService;
import io.tidemark.server.grpc.control.AclService;
import io.tidemark.server.grpc.control.AdminService;
import io.tidemark.server.grpc.control.AutopilotService;
import io.tidemark.server.grpc.control.FindingService;
import io.tidemark.server.grpc.control.LagService;
import io.tidemark.server.grpc.control.MirrorService;
import io.tidemark.server.grpc.control.QuotaService;
import io.tidemark.server.grpc.control.SettingsService;
import io.tidemark.server.grpc.control.TierService;
import io.tidemark.server.grpc.control.UserService;
import io.tidemark.server.grpc.data.FetchService;
import io.tidemark.server.grpc.data.MetadataService;
import io.tidemark.server.grpc.data.ProduceService;
import io.tidemark.server.grpc.group.GroupMethods;
import io.tidemark.server.grpc.plain.LimitedSubscriptions;
import io.tidemark.server.grpc.plain.PlainService;
import io.tidemark.server.grpc.plain.StoppablePublishes;
import io.tidemark.server.grpc.queue.QueueService;
import io.tidemark.server.grpc.txn.TransactionMethods;
import io.tidemark.server.http.HttpEndpoint;
import io.tidemark.server.http.JvmMeters;
import io.tidemark.server.http.PageSource;
import io.tidemark.server.metadata.MetadataCache;
import io.tidemark.server.metadata.TopicSettings;
import io.tidemark.server.metrics.ClientMeters;
import io.tidemark.server.metrics.LoadMeters;
import io.tidemark.server.mirror.MirrorApis;
import io.tidemark.server.mirror.MirrorFeature;
import io.tidemark.server.plain.PlainAccess;
import io.tidemark.server.share.DeadLetterFeature;
import io.tidemark.server.share.ShareFeature;
import io.tidemark.server.tier.TierApi;
import io.tidemark.server.tier.TierFeature;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/** A broker's listeners: gRPC and Kafka's protocol for clients, gRPC for peers and the controller, and HTTP. */
final class Listeners {
    private static final Duration GRACE = Duration.ofSeconds(2);
    /** The memory for records of plain publishes, from their receipt to their response. */
    private static final long PLAIN_BUDGET_BYTES = 32L << 20;

    private final PlainAccess plainAccess;
    private final StoppablePublishes publishes;
    private final PlainService plain;
    private final ClientBudgets budgets;
    private final BrokerApi api;
    private final TierApi tiers;
    private final MirrorApis mirrors;
    private final AutopilotApi autopilot;
    private final GroupMethods groupMethods;
    private final QueueService queues;
    private final Health health;
    private final GrpcListeners listeners;
    private final KafkaEndpoint kafka;
    private final @Nullable HttpEndpoint http;
    private final @Nullable JvmMeters jvmMeters;

    /** What the listeners serve. */
    record Components(
            BrokerAssembly broker,
            RequestLayer requests,
            SaslUsers users,
            PeerServices peers,
            SortedMap<String, PageSource> pages) {}

    Listeners(GrpcTransport.Host host, Components components) throws IOException {
        BrokerConfig config = host.config();
        BrokerRuntime runtime = host.runtime();
        api = components.requests().api();
        tiers = components.broker().feature(TierFeature.class).api();
        mirrors = components.broker().feature(MirrorFeature.class).apis();
        autopilot = components.broker().feature(AutopilotFeature.class).api();
        budgets = components.requests().budgets();
        StreamContext clients = new StreamContext(
                new OpenStreams(budgets.responseBytes()::add),
                new InFlightBytes(config.requests().clientBudgetBytes()),
                components.requests().meters(),
                runtime.storageFailures()::isTripped);
        health = host.telemetry().health();
        components.broker().health().add(host.security().verifiers());
        components.broker().health().add(host.security().keytabs());
        plainAccess = plainAccess(host, components.broker().identity().clusterId());
        publishes = new StoppablePublishes(plainAccess.publishes(), plainAccess::stopPublishing);
        components.broker().feature(DeadLetterFeature.class).writeWith(new PublishedDeadLetters(publishes));
        plain = plainService(runtime, clients);
        groupMethods = new GroupMethods(api.groups(), api.metadata());
        SharePort shares = components.broker().feature(ShareFeature.class).api();
        queues = new QueueService(api.groups(), shares, clients, runtime.scheduler());
        listeners = GrpcListeners.start(
                ListenerSettings.of(
                                config.clientListener().bind(),
                                config.peerListener().bind(),
                                messageLimits(config))
                        .withThreads(runtime.threadCounts().network()),
                forClients(host, clients)
                        .auditedIn(host.security().audit())
                        .withTokens(host.security().clientTokens()),
                forPeers(host, components.peers(), clients)
                        .auditedIn(host.security().audit()),
                health,
                runtime.registry());
        listeners.collectIn(runtime.passes());
        plainAccess.listening(
                new Endpoint(config.clientListener().bind().host(), listeners.clientPort()),
                config.clientListener().advertisedWith(listeners.clientPort()));
        kafka = new KafkaEndpoint(host, components);
        jvmMeters = runtime.isEmbedded() ? null : new JvmMeters(runtime.registry());
        ClientMeters.register(runtime.registry(), runtime.scheduler(), budgets.throttling());
        sampleBackpressure(runtime, "clients", clients);
        sampleBackpressure(runtime, "peers", components.peers().context());
        http = runtime.isEmbedded()
                ? null
                : HttpEndpoint.start(config.httpListener().bind(), components.pages());
    }

    private static void sampleBackpressure(BrokerRuntime runtime, String listener, StreamContext context) {
        LoadMeters.sampleBackpressure(runtime.registry(), runtime.scheduler(), listener, context.budget()::hasRoom);
    }

    private List<BindableService> dataPath(StreamContext clients) {
        return List.of(
                new ProduceService(api.produce(), clients),
                new FetchService(api.fetch(), api.offsets(), clients),
                new MetadataService(api.metadata(), clients),
                new UnaryService(groupMethods, clients),
                queues);
    }

    private GrpcListeners.Services forClients(GrpcTransport.Host host, StreamContext clients) {
        BrokerRuntime runtime = host.runtime();
        List<BindableService> services = new ArrayList<>(dataPath(clients));
        services.addAll(List.of(
                new AdminService(api.admin(), clients),
                new UnaryService(new TransactionMethods(api.transactions(), api.groups(), api.metadata()), clients),
                new SettingsService(api.settings(), clients),
                new LagService(api.lag(), clients),
                new FindingService(api.health(), clients),
                new AclService(api.acls(), clients),
                new UserService(api.users(), clients),
                new QuotaService(api.quotas(), clients),
                new TierService(tiers, clients),
                new MirrorService(mirrors, clients),
                new AutopilotService(autopilot, clients),
                plain));
        return new GrpcListeners.Services(
                services,
                clients,
                host.security().clientGuard(),
                Optional.of(new ClientLimits(budgets, runtime.registry(), runtime.clock())));
    }

    /**
     * The peer services. They include the data path, for the plain API of a broker that cannot reach the client
     * listener. The data path keeps the clients' context, so its requests count against the clients' budget and its
     * streams end with the clients'.
     */
    private GrpcListeners.Services forPeers(GrpcTransport.Host host, PeerServices peers, StreamContext clients) {
        List<BindableService> services = new ArrayList<>(dataPath(clients));
        services.addAll(peers.all());
        return new GrpcListeners.Services(
                services, peers.context(), host.security().peerGuard());
    }

    private static PlainAccess plainAccess(GrpcTransport.Host host, String clusterId) {
        BrokerConfig config = host.config();
        return new PlainAccess(
                plainLimits(config, host.runtime(), host.metadata()),
                new PlainAccess.Cluster(clusterId, config.brokerId(), host.metadata(), config.peerOverrides()),
                host.security().credentials(),
                host.runtime().clock(),
                host.runtime().registry());
    }

    private static PlainAccess.Limits plainLimits(BrokerConfig config, BrokerRuntime runtime, MetadataCache metadata) {
        TopicSettings topics = new TopicSettings(config.brokerId(), config.log(), metadata);
        return new PlainAccess.Limits(
                messageLimits(config).clientMaxBytes(),
                config.log().messages().maxBytes(),
                topic ->
                        topics.messages(topic).latestTimestampMs(runtime.clock().latestWallMs()),
                topic -> topics.messages(topic)
                        .earliestTimestampMs(runtime.clock().earliestWallMs()));
    }

    /** The plain API shares the clients' streams but has its own budget; see {@link PlainService}. */
    private PlainService plainService(BrokerRuntime runtime, StreamContext clients) {
        LimitedSubscriptions limited = new LimitedSubscriptions(plainAccess.subscriptions(), budgets.subscriberBytes());
        PlainService service = new PlainService(
                publishes,
                limited,
                limited.limit(plainAccess.groups()),
                plainAccess.queues(),
                new StreamContext(clients.streams(), new InFlightBytes(PLAIN_BUDGET_BYTES), clients.meters()),
                runtime.scheduler());
        service.meter(runtime.registry());
        return service;
    }

    /** The message size limits of this broker's listeners and of its calls to peers. */
    static MessageLimits messageLimits(BrokerConfig config) {
        return MessageLimits.fitting(
                config.log().messages().maxBytes(), config.requests().fetchMaxBytes());
    }

    int clientPort() {
        return listeners.clientPort();
    }

    int peerPort() {
        return listeners.peerPort();
    }

    KafkaEndpoint kafka() {
        return kafka;
    }

    /** 0 if there is no HTTP port. */
    int httpPort() {
        return http == null ? 0 : http.port();
    }

    /** Closes the ports of clients and peers, and their connections, without responding to open requests. */
    void abort() {
        kafka.abort();
        listeners.abort();
    }

    /**
     * Stops serving clients. Plain publishes end first, while the listener still accepts their produces. Subscribers
     * are notified that the broker is stopping.
     */
    void closeClients() {
        health.stopping();
        kafka.beginStop();
        plain.leaveGroups(GRACE);
        plain.stopPublishing(GRACE);
        publishes.stop();
        listeners.stopClients(GRACE);
        kafka.stop(GRACE);
        plainAccess.close();
    }

    void close() {
        closeClients();
        listeners.stopPeers(GRACE);
        if (http != null && jvmMeters != null) {
            http.close();
            jvmMeters.close();
        }
    }
}
