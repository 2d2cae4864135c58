package io.tidemark.server.plain;

import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.tidemark.client.net.BrokerConnection;
import io.tidemark.client.net.ClientRuntime;
import io.tidemark.client.net.ClientThread;
import io.tidemark.client.net.ClientTransport;
import io.tidemark.client.net.GrpcTransport;
import io.tidemark.client.tls.Credentials;
import io.tidemark.client.tls.TlsContext;
import io.tidemark.model.Endpoint;
import io.tidemark.runtime.Clock;
import io.tidemark.server.api.Caller;
import io.tidemark.server.grpc.plain.GroupPort;
import io.tidemark.server.grpc.plain.PublishPort;
import io.tidemark.server.grpc.plain.QueuePort;
import io.tidemark.server.grpc.plain.SubscribePort;
import io.tidemark.server.metadata.MetadataCache;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;

/**
 * This broker as a client of its cluster: one loop and one transport for all callers of the plain API, made once. Threads start
 * and connections open with the first call.
 *
 * <p>What its producers hold is bounded by {@link ClusterPublisher#BUFFER_BYTES} for each kind of acks; what readers hold, by
 * their demands.
 */
public final class PlainAccess implements AutoCloseable {
    private static final Duration CALL_TIMEOUT = Duration.ofSeconds(5);

    private final ClientThread thread = new ClientThread("tidemark-plain");
    private final GrpcTransport transport;
    private final int brokerId;
    private final ClusterRoutes routes;
    private final ClusterPublisher publisher;
    private final ClusterReader reader;

    /**
     * @param maxMessageBytes of one message of a listener for clients
     * @param maxBatchBytes largest batch that topics take by default ({@code max.message.bytes})
     * @param latestTimestampMs that a record of the topic may carry now, as far as this broker knows
     * @param earliestTimestampMs likewise
     */
    public record Limits(
            int maxMessageBytes,
            int maxBatchBytes,
            ToLongFunction<String> latestTimestampMs,
            ToLongFunction<String> earliestTimestampMs) {}

    /**
     * This broker's place in its cluster.
     *
     * @param id of the cluster
     * @param peerOverrides what to dial instead of a peer address
     */
    public record Cluster(String id, int brokerId, MetadataCache metadata, Map<Endpoint, Endpoint> peerOverrides) {}

    /**
     * @param own this broker's credentials; empty for plaintext
     * @param clock dates the records that come without a timestamp
     */
    public PlainAccess(
            Limits limits, Cluster cluster, Optional<Supplier<Credentials>> own, Clock clock, MeterRegistry registry) {
        ClientRuntime runtime =
                new ClientRuntime(thread, clock, thread.runtime().randomness());
        this.transport = new GrpcTransport(
                new GrpcTransport.Settings(CALL_TIMEOUT, limits.maxMessageBytes()),
                own.map(credentials -> TlsContext.toBroker(credentials, Optional.empty())),
                Caller.PLAIN_API_CLIENT_ID);
        // A broker's proxy is for its store and its issuers, not for its own cluster.
        transport.ignoreProxy();
        this.brokerId = cluster.brokerId();
        this.routes = new ClusterRoutes(cluster);
        this.publisher = new ClusterPublisher(runtime, new Routed(), limits, new TopicChanges(cluster.metadata()));
        this.reader = new ClusterReader(runtime, new Routed());
        Gauge.builder("tidemark.plain.buffered", publisher, ClusterPublisher::bufferedBytes)
                .baseUnit("bytes")
                .register(registry);
    }

    /** The client listener is bound from now on; calls before are refused as one that must be tried again. */
    public void listening(Endpoint bound, Endpoint advertised) {
        routes.listening(bound, advertised);
        publisher.bootstrap(ClusterRoutes.alias(brokerId));
        reader.bootstrap(ClusterRoutes.alias(brokerId));
    }

    public PublishPort publishes() {
        return publisher;
    }

    /** Fails the records that are not acknowledged, and all later ones. Idempotent. */
    public void stopPublishing() {
        publisher.close();
    }

    public SubscribePort subscriptions() {
        return reader;
    }

    public GroupPort groups() {
        return reader;
    }

    public QueuePort queues() {
        return reader::work;
    }

    /** Fails what is left and releases threads and connections. Idempotent. */
    @Override
    public void close() {
        publisher.close();
        reader.close();
        thread.close();
        transport.close();
    }

    /** Connects to brokers by their aliases. */
    private final class Routed implements ClientTransport {
        @Override
        public BrokerConnection connect(Endpoint alias) {
            return new RoutedConnection(
                    ClusterRoutes.brokerId(alias),
                    routes,
                    route -> transport.connect(route.dialed(), route.advertised()),
                    thread);
        }

        /** The shared transport ends with {@link PlainAccess#close}. */
        @Override
        public void close() {}
    }
}
