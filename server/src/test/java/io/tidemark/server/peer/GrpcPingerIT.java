package io.tidemark.server.peer;

import static org.awaitility.Awaitility.await;

import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.tidemark.coordination.broker.Pinger.Pong;
import io.tidemark.coordination.broker.Pinger.Port;
import io.tidemark.core.testkit.ManualClock;
import io.tidemark.core.testkit.ManualScheduler;
import io.tidemark.core.testkit.SeededRandomness;
import io.tidemark.model.BrokerRegistration;
import io.tidemark.model.Endpoint;
import io.tidemark.server.api.ClientBudgets;
import io.tidemark.server.api.InFlightBytes;
import io.tidemark.server.api.RequestMeters;
import io.tidemark.server.grpc.ClientLimits;
import io.tidemark.server.grpc.GrpcListeners;
import io.tidemark.server.grpc.Health;
import io.tidemark.server.grpc.ListenerSettings;
import io.tidemark.server.grpc.MessageLimits;
import io.tidemark.server.grpc.OpenStreams;
import io.tidemark.server.grpc.StreamContext;
import java.io.IOException;
import java.net.Socket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Pings of a broker that takes one client connection. Its client address is another listener's, which the test can close. */
final class GrpcPingerIT {
    private static final Duration PATIENCE = Duration.ofSeconds(20);
    private static final Duration QUIET = Duration.ofMillis(500);
    private static final Endpoint ANY_PORT = new Endpoint("127.0.0.1", 0);
    private static final MessageLimits MESSAGES = MessageLimits.fitting(1, 1);

    private final Health health = new Health();
    private final List<GrpcListeners> started = new ArrayList<>();
    private final PeerConnections connections = new PeerConnections(
            PeerSettings.of(MESSAGES), new ManualScheduler(new ManualClock()), new SeededRandomness(1));
    private final GrpcPinger pinger = new GrpcPinger(connections);
    private GrpcListeners broker;
    private GrpcListeners clientAddress;
    private BrokerRegistration registration;

    @BeforeEach
    void start() throws IOException {
        broker = listen(health);
        clientAddress = listen(new Health());
        registration = new BrokerRegistration(
                2,
                1,
                1,
                new Endpoint("127.0.0.1", clientAddress.clientPort()),
                new Endpoint("127.0.0.1", broker.peerPort()),
                ANY_PORT,
                "",
                List.of(),
                BrokerRegistration.PROVES_NOTHING);
        awaitPong(Port.PEER);
    }

    @AfterEach
    void stop() {
        pinger.close();
        connections.close();
        for (GrpcListeners listeners : started) {
            listeners.stopClients(Duration.ZERO);
            listeners.stopPeers(Duration.ZERO);
        }
    }

    @Test
    void shouldExcuseASilentClientAddressOnlyWhileTheBrokerIsAtItsLimit() throws IOException {
        // given
        awaitPong(Port.CLIENT);
        clientAddress.stopClients(Duration.ZERO);

        // when
        Socket client = fill();

        // then
        awaitPong(Port.CLIENT);

        // when
        client.close();
        await().atMost(PATIENCE).until(() -> health.isHolding(Health.Condition.ACCEPTING));

        // then
        expectSilence();
    }

    @Test
    void shouldNotTakeAnAddressBehindNatForReachableWhileTheBrokerIsAtItsLimit() throws IOException {
        // given
        clientAddress.stopClients(Duration.ZERO);

        // when
        Socket client = fill();

        // then
        expectSilence();
        client.close();
    }

    @Test
    void shouldPingSteadilyUntilThePeerListenerStops() {
        AtomicBoolean before = new AtomicBoolean();
        pinger.pingSteadily(registration, PATIENCE, () -> before.set(true));
        await().atMost(PATIENCE).untilTrue(before);

        broker.stopPeers(Duration.ZERO);

        AtomicBoolean after = new AtomicBoolean();
        await().during(QUIET).atMost(PATIENCE).until(() -> {
            pinger.pingSteadily(registration, PATIENCE, () -> after.set(true));
            return !after.getAndSet(false);
        });
    }

    @Test
    void shouldCloseItsConnectionsToABrokerThatHasLeft() {
        registration = registration.toBuilder()
                .client(new Endpoint("127.0.0.1", broker.clientPort()))
                .build();
        awaitPong(Port.CLIENT);
        pinger.retain(Set.of(registration.id()));
        await().during(QUIET).atMost(PATIENCE).until(() -> !health.isHolding(Health.Condition.ACCEPTING));

        pinger.retain(Set.of());

        await().atMost(PATIENCE).until(() -> health.isHolding(Health.Condition.ACCEPTING));
    }

    private Socket fill() throws IOException {
        Socket client = new Socket("127.0.0.1", broker.clientPort());
        await().atMost(PATIENCE).until(() -> !health.isHolding(Health.Condition.ACCEPTING));
        return client;
    }

    private void awaitPong(Port port) {
        AtomicBoolean responded = new AtomicBoolean();
        await().atMost(PATIENCE).until(() -> ping(port, responded));
    }

    private void expectSilence() {
        AtomicBoolean responded = new AtomicBoolean();
        await().during(QUIET).atMost(PATIENCE).until(() -> !ping(Port.CLIENT, responded));
    }

    /** Sends one more ping, and returns whether any has had a response. */
    private boolean ping(Port port, AtomicBoolean responded) {
        pinger.ping(registration, port, PATIENCE, pong -> responded.set(pong == Pong.OK));
        return responded.get();
    }

    private GrpcListeners listen(Health shown) throws IOException {
        MeterRegistry registry = new SimpleMeterRegistry();
        StreamContext clients = context(registry);
        ClientLimits limits = new ClientLimits(
                new ClientBudgets(
                        new ClientBudgets.Sizes(1, 100, 1 << 20, 1 << 20, 1 << 20, 1 << 20, 1),
                        new ManualScheduler(new ManualClock()),
                        new ManualClock()),
                registry,
                new ManualClock());
        shown.holds(Health.Condition.RESPONSIVE);
        GrpcListeners listeners = GrpcListeners.start(
                ListenerSettings.of(ANY_PORT, ANY_PORT, MESSAGES),
                new GrpcListeners.Services(List.of(), clients, Optional.empty(), Optional.of(limits)),
                new GrpcListeners.Services(List.of(), context(registry)),
                shown,
                registry);
        started.add(listeners);
        return listeners;
    }

    private static StreamContext context(MeterRegistry registry) {
        return new StreamContext(
                new OpenStreams(), InFlightBytes.unlimited(), new RequestMeters(registry, new ManualClock()));
    }
}
