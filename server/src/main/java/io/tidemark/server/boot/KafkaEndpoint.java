package io.tidemark.server.boot;

import io.micrometer.core.instrument.Gauge;
import io.tidemark.client.tls.Credentials;
import io.tidemark.core.config.BrokerConfig;
import io.tidemark.core.config.KafkaConfig;
import io.tidemark.core.config.Listener;
import io.tidemark.model.Endpoint;
import io.tidemark.server.api.BrokerApi;
import io.tidemark.server.api.ClientBudgets;
import io.tidemark.server.api.ClientWarnings;
import io.tidemark.server.api.InFlightBytes;
import io.tidemark.server.audit.Auditor;
import io.tidemark.server.broker.RequestLayer;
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
import io.tidemark.server.kafka.sasl.SaslMechanism;
import io.tidemark.server.kafka.txn.TxnRoutes;
import io.tidemark.server.kafka.users.UserRoutes;
import io.tidemark.server.metrics.LoadMeters;
import io.tidemark.server.security.CertificateJudge;
import io.tidemark.server.security.Refusals;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The Kafka listener of this broker, if {@code kafka.listeners} is set. */
final class KafkaEndpoint {
    private static final Logger LOG = LoggerFactory.getLogger(KafkaEndpoint.class);
    private static final String LABEL = "kafka";

    private final BrokerConfig config;
    private final BrokerRuntime runtime;
    private final Security security;
    private final Listeners.Components components;
    private final @Nullable KafkaListener listener;

    KafkaEndpoint(GrpcTransport.Host host, Listeners.Components components) throws IOException {
        this.config = host.config();
        this.runtime = host.runtime();
        this.security = host.security();
        this.components = components;
        Optional<Listener> address = config.kafka().listener();
        this.listener = address.isEmpty() ? null : start(address.get(), context(components.requests()));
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
        routes.addAll(TxnRoutes.routes(api, runtime.scheduler(), runtime.clock()));
        routes.addAll(UserRoutes.routes(api.users()));
        routes.addAll(QuotaRoutes.routes(api.quotas()));
        routes.addAll(AdminRoutes.routes(
                api, config.brokerId(), runtime.scheduler(), runtime.clock(), runtime.randomness("kafka")));
        return routes;
    }

    /** The mechanisms of {@link KafkaConfig#saslMechanisms}. */
    private List<SaslMechanism> saslMechanisms() throws IOException {
        return components.users().mechanisms(config.kafka().saslMechanisms(), config.sasl(), security.verifiers());
    }

    private KafkaContext context(RequestLayer requests) {
        BrokerApi api = requests.api();
        ClientBudgets budgets = requests.budgets();
        KafkaLimits limits = new KafkaLimits(
                (int) Math.min(Listeners.messageLimits(config).clientMaxBytes(), budgets.messageBytes()),
                config.kafka().maxIdle(),
                new InFlightBytes(config.requests().clientBudgetBytes()),
                budgets);
        return new KafkaContext(
                new Routes(
                        routes(requests),
                        new BrokerIdentity(components.broker().identity().clusterId(), config.brokerId()),
                        api.transactions()::isEnabled,
                        components.broker().metadata()::pendingPush),
                limits,
                requests.meters(),
                new Disconnects(runtime.registry(), refusals(), runtime.clock()),
                new ClientWarnings(LOG::warn, runtime.clock()),
                runtime.clock(),
                // The first push that a broker accepts is a full one.
                () -> components.broker().metadata().view().controllerEpoch() >= 0,
                runtime.storageFailures()::isTripped);
    }

    private KafkaSecurity security() throws IOException {
        KafkaConfig.Protocol protocol = config.kafka().protocol();
        Refusals refusals = refusals();
        Optional<Supplier<Credentials>> own = protocol.usesTls() ? security.credentials() : Optional.empty();
        if (protocol.usesSasl()) {
            if (!config.security().mutual()) {
                LOG.warn("Kafka clients need a password, but gRPC clients need none: security.protocol is not mtls");
            }
            return KafkaSecurity.sasl(
                    own, saslMechanisms(), user -> CertificateJudge.client(user, security::policy, refusals));
        }
        return config.security().mutual()
                ? KafkaSecurity.mutualTls(
                        own.orElseThrow(),
                        CertificateJudge.ofClients(
                                own.orElseThrow(), config.security().certificateNames(), security::policy, refusals))
                : KafkaSecurity.anonymous(own);
    }

    private Refusals refusals() {
        return new Refusals(LABEL, runtime.registry(), runtime.clock(), Auditor.of(security.audit(), LABEL));
    }

    private KafkaListener start(Listener address, KafkaContext context) throws IOException {
        KafkaListener started = new KafkaListener(
                address.bind(), context, security(), runtime.threadCounts().network());
        started.collectIn(runtime.passes());
        InFlightBytes budget = context.limits().budget();
        Gauge.builder("tidemark.connections", started::connectionCount)
                .tag("listener", LABEL)
                .register(runtime.registry());
        Gauge.builder("tidemark.inflight", budget::bytes)
                .tag("listener", LABEL)
                .baseUnit("bytes")
                .register(runtime.registry());
        LoadMeters.sampleBackpressure(runtime.registry(), runtime.scheduler(), LABEL, budget::hasRoom);
        LOG.info(
                "listening for Kafka clients on {} ({}), advertised as {}",
                new Endpoint(address.bind().host(), started.port()),
                config.kafka().protocol(),
                address.advertisedWith(started.port()));
        return started;
    }

    /** What Kafka's clients connect to; empty if the listener is off. */
    Optional<Endpoint> advertised() {
        KafkaListener open = listener;
        return open == null
                ? Optional.empty()
                : config.kafka().listener().map(address -> address.advertisedWith(open.port()));
    }

    void abort() {
        if (listener != null) {
            listener.abort();
        }
    }

    void beginStop() {
        if (listener != null) {
            listener.beginStop();
        }
    }

    void stop(Duration grace) {
        if (listener != null) {
            listener.stop(grace);
        }
    }
}
