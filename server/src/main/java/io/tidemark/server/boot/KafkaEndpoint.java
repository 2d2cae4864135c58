package io.tidemark.server.boot;

import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.Gauge;
import io.tidemark.core.config.BrokerConfig;
import io.tidemark.core.config.KafkaListenerConfig;
import io.tidemark.model.Endpoint;
import io.tidemark.server.api.BrokerApi;
import io.tidemark.server.api.ClientBudgets;
import io.tidemark.server.api.ClientWarnings;
import io.tidemark.server.api.InFlightBytes;
import io.tidemark.server.api.KafkaListenerId;
import io.tidemark.server.api.SlowTransfers;
import io.tidemark.server.broker.RequestLayer;
import io.tidemark.server.health.MissingListeners;
import io.tidemark.server.kafka.BrokerIdentity;
import io.tidemark.server.kafka.Disconnects;
import io.tidemark.server.kafka.KafkaContext;
import io.tidemark.server.kafka.KafkaLimits;
import io.tidemark.server.kafka.KafkaListener;
import io.tidemark.server.kafka.KafkaSecurity;
import io.tidemark.server.kafka.Route;
import io.tidemark.server.kafka.Routes;
import io.tidemark.server.kafka.admin.AdminRoutes;
import io.tidemark.server.kafka.data.ConsumerSessions;
import io.tidemark.server.kafka.data.DataRoutes;
import io.tidemark.server.kafka.groups.GroupRoutes;
import io.tidemark.server.kafka.quotas.QuotaRoutes;
import io.tidemark.server.kafka.share.ShareRoutes;
import io.tidemark.server.kafka.txn.TxnRoutes;
import io.tidemark.server.kafka.users.UserRoutes;
import io.tidemark.server.metrics.LoadMeters;
import io.tidemark.server.security.Refusals;
import io.tidemark.server.share.ShareFeature;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The Kafka listeners of this broker. They share threads, routes and memory budgets. */
final class KafkaEndpoint {
    private static final Logger LOG = LoggerFactory.getLogger(KafkaEndpoint.class);
    private static final String LABEL = "kafka";

    private final BrokerConfig config;
    private final BrokerRuntime runtime;
    private final Security security;
    private final Listeners.Components components;
    private final List<Open> open = new ArrayList<>();

    private record Open(KafkaListenerId id, Endpoint advertised, KafkaListener listener) {}

    KafkaEndpoint(GrpcTransport.Host host, Listeners.Components components) throws IOException {
        this.config = host.config();
        this.runtime = host.runtime();
        this.security = host.security();
        this.components = components;
        if (config.kafka().listeners().isEmpty()) {
            return;
        }
        Function<Refusals, KafkaContext> contexts = contexts(components.requests());
        KafkaLogins logins = new KafkaLogins(config.security(), security, components.users());
        try {
            for (KafkaListenerConfig listener : config.kafka().listeners()) {
                open.add(start(listener, contexts, logins));
            }
        } catch (IOException e) {
            stop(Duration.ZERO);
            throw e;
        }
        components
                .broker()
                .health()
                .add(new MissingListeners(
                        config.brokerId(),
                        open.stream().map(Open::id).toList(),
                        () -> components.broker().metadata().view().brokers()));
    }

    /** What metrics call a listener by its name. */
    static String label(String name) {
        return LABEL + "-" + name.toLowerCase(Locale.ROOT);
    }

    /** The APIs that are served and advertised, besides ApiVersions and those of SASL. */
    private List<Route<?, ?>> routes(RequestLayer requests) {
        BrokerApi api = requests.api();
        List<Route<?, ?>> routes = new ArrayList<>(DataRoutes.routes(
                api,
                new ConsumerSessions(
                        requests.budgets().requestBytes(),
                        requests::newFetchWatch,
                        runtime.randomness("fetch-sessions"),
                        runtime.registry()),
                runtime.scheduler(),
                runtime.clock(),
                config.kafka().autoCreateTopics(),
                components.broker().missingTopics()::isReserved));
        routes.addAll(GroupRoutes.routes(api, runtime.clock()));
        routes.addAll(ShareRoutes.routes(
                components.broker().feature(ShareFeature.class).api(), api.metadata(), runtime.scheduler()));
        routes.addAll(TxnRoutes.routes(api, runtime.scheduler(), runtime.clock()));
        routes.addAll(UserRoutes.routes(api.users()));
        routes.addAll(QuotaRoutes.routes(api.quotas()));
        routes.addAll(AdminRoutes.routes(
                api, config.brokerId(), runtime.scheduler(), runtime.clock(), runtime.randomness("kafka")));
        return routes;
    }

    /** Gives each listener's context, which differs only in where refusals are counted. */
    private Function<Refusals, KafkaContext> contexts(RequestLayer requests) {
        ClientBudgets budgets = requests.budgets();
        InFlightBytes frames = new InFlightBytes(config.requests().clientBudgetBytes());
        Runnable onTaken = components
                .broker()
                .health()
                .budget(KafkaLimits.BUDGET_NAME, "look for producers on slow links, or raise queued.max.request.bytes");
        KafkaLimits limits = new KafkaLimits(
                (int) Math.min(Listeners.messageLimits(config).clientMaxBytes(), budgets.messageBytes()),
                config.kafka().maxIdle(),
                frames,
                new SlowTransfers(frames.budgetBytes(), frames::waiting, onTaken, runtime.clock()),
                budgets);
        meter(limits.budget());
        Routes routes = new Routes(
                routes(requests),
                new BrokerIdentity(components.broker().identity().clusterId(), config.brokerId()),
                () -> components.broker().metadata().view().format(),
                components.broker().metadata()::pendingPush);
        ClientWarnings warnings = new ClientWarnings(LOG::warn, runtime.clock());
        Counter sentFromFiles = Counter.builder("tidemark.kafka.sendfile")
                .description("bytes that went from segment files to sockets without a copy")
                .baseUnit("bytes")
                .register(runtime.registry());
        return refusals -> new KafkaContext(
                routes,
                limits,
                requests.meters(),
                sentFromFiles::increment,
                new Disconnects(runtime.registry(), refusals, runtime.clock()),
                warnings,
                runtime.clock(),
                // The first push that a broker accepts is a full one.
                () -> components.broker().metadata().view().controllerEpoch() >= 0,
                runtime.storageFailures()::isTripped);
    }

    private void meter(InFlightBytes budget) {
        Gauge.builder("tidemark.inflight", budget::bytes)
                .tag("listener", LABEL)
                .baseUnit("bytes")
                .register(runtime.registry());
        LoadMeters.sampleBackpressure(runtime.registry(), runtime.scheduler(), LABEL, budget::hasRoom);
    }

    private Open start(KafkaListenerConfig settings, Function<Refusals, KafkaContext> contexts, KafkaLogins logins)
            throws IOException {
        boolean isOnly = config.kafka().listeners().size() == 1;
        boolean isUnnamed = isOnly && settings.name().equals(KafkaListenerConfig.DEFAULT_NAME);
        KafkaListenerId id = new KafkaListenerId(isUnnamed ? "" : settings.name(), open.isEmpty(), isOnly);
        // The first keeps the label that it had while it was the only one.
        String label = id.isFirst() ? LABEL : label(settings.name());
        Refusals refusals = security.refusals(label);
        KafkaListener started =
                bind(settings.address().bind(), contexts.apply(refusals), logins.of(settings, id, refusals));
        Gauge.builder("tidemark.connections", started::connectionCount)
                .tag("listener", label)
                .register(runtime.registry());
        Endpoint advertised = settings.address().advertisedWith(started.port());
        LOG.info(
                "listening for Kafka clients on {} ({}), advertised as {}{}",
                new Endpoint(settings.address().bind().host(), started.port()),
                settings.protocol(),
                advertised,
                isUnnamed ? "" : ", with the name " + settings.name());
        return new Open(id, advertised, started);
    }

    private KafkaListener bind(Endpoint address, KafkaContext context, KafkaSecurity logins) throws IOException {
        if (!open.isEmpty()) {
            return open.getFirst().listener().another(address, context, logins);
        }
        KafkaListener first = new KafkaListener(
                address, context, logins, runtime.threadCounts().network());
        first.collectIn(runtime.passes());
        return first;
    }

    /** What the clients of the first listener connect to; empty if there is none. */
    Optional<Endpoint> firstAddress() {
        return open.stream().findFirst().map(Open::advertised);
    }

    /** The same of each listener that has a name. */
    Map<String, Endpoint> namedAddresses() {
        return open.stream()
                .filter(each -> !each.id().name().isEmpty())
                .collect(Collectors.toMap(each -> each.id().name(), Open::advertised));
    }

    void abort() {
        open.forEach(each -> each.listener().abort());
    }

    void beginStop() {
        open.forEach(each -> each.listener().beginStop());
    }

    /** The listeners share {@code grace}. The first is stopped last, because it has the threads. */
    void stop(Duration grace) {
        beginStop();
        long deadlineNs = runtime.clock().monotonicNs() + grace.toNanos();
        for (int i = open.size() - 1; i >= 0; i--) {
            open.get(i)
                    .listener()
                    .stop(Duration.ofNanos(
                            Math.max(0, deadlineNs - runtime.clock().monotonicNs())));
        }
    }
}
