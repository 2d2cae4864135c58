package io.tidemark.server.plain;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Message;
import io.tidemark.client.net.AdminRequest;
import io.tidemark.client.net.BrokerConnection;
import io.tidemark.client.net.FetchLane;
import io.tidemark.client.net.Metadata;
import io.tidemark.client.net.Reply;
import io.tidemark.client.net.Wire;
import io.tidemark.core.testkit.ManualClock;
import io.tidemark.core.testkit.ManualEventLoops;
import io.tidemark.core.testkit.ManualScheduler;
import io.tidemark.model.Acks;
import io.tidemark.model.BrokerRegistration;
import io.tidemark.model.ClusterUpdate;
import io.tidemark.model.Endpoint;
import io.tidemark.model.ErrorCode;
import io.tidemark.runtime.Cancellable;
import io.tidemark.server.metadata.MetadataCache;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Which way broker 1 takes to broker 2. */
final class RoutedConnectionTest {
    private static final Endpoint CLIENT = new Endpoint("outside", 9092);
    private static final Endpoint PEER = new Endpoint("inside", 9093);

    private final ManualEventLoops loops = new ManualEventLoops(new ManualScheduler(new ManualClock()));
    private final MetadataCache view = new MetadataCache();
    private final ClusterRoutes routes = new ClusterRoutes(new PlainAccess.Cluster("ours", 1, view, Map.of()));
    private final Map<Endpoint, Listener> network =
            new HashMap<>(Map.of(CLIENT, Listener.BROKER, PEER, Listener.BROKER));
    private final List<Endpoint> produced = new ArrayList<>();
    private final List<Endpoint> open = new ArrayList<>();
    private final List<ErrorCode> errors = new ArrayList<>();
    private final List<Consumer<Reply<Metadata>>> late = new ArrayList<>();
    private final RoutedConnection connection =
            new RoutedConnection(2, routes, route -> new Dialed(route.dialed()), loops.open("plain"));

    /** What is found at an address. */
    enum Listener {
        BROKER,
        REFUSING,
        SILENT,
        ANOTHER_BROKER,
        ANOTHER_CLUSTER,
        /** The peer listener of the first release. */
        UNIMPLEMENTED
    }

    @BeforeEach
    void register() {
        BrokerRegistration broker = new BrokerRegistration(2, 1, 1, CLIENT, PEER, PEER, "", List.of(), -1);
        view.apply(new ClusterUpdate(true, new TreeMap<>(Map.of(2, broker)), 1, List.of(), List.of()), 1);
        routes.learn(metadata("ours", 1, CLIENT));
    }

    private static Metadata metadata(String cluster, int answeredBy, Endpoint advertised) {
        Map<Integer, Metadata.Broker> brokers = Map.of(2, new Metadata.Broker(2, advertised, null, ""));
        return new Metadata(cluster, 1, 1, answeredBy, new TreeMap<>(brokers), new TreeMap<>());
    }

    private void produce() {
        connection.produce(new Wire.ProduceCall(Acks.ALL, 1, List.of()), reply -> {
            if (reply instanceof Reply.Failure<?> failure) {
                errors.add(failure.error());
            }
        });
        loops.advance(RoutedConnection.HEAD_START.plus(Duration.ofMillis(1)));
    }

    @Test
    void shouldKeepOffThePeerListenerWhereItCan() {
        produce();

        assertThat(produced).containsExactly(CLIENT);
    }

    @ParameterizedTest
    @EnumSource(names = {"REFUSING", "SILENT", "ANOTHER_BROKER", "ANOTHER_CLUSTER"})
    void shouldTakeThePeerListenerIfTheClientAddressLeadsElsewhere(Listener atClientAddress) {
        network.put(CLIENT, atClientAddress);

        produce();

        assertThat(produced).containsExactly(PEER);
        assertThat(open).containsExactly(PEER);
        assertThat(errors).isEmpty();
    }

    @Test
    void shouldFailRetriablyAndProbeAgainWhenThePeerIsRolledBack() {
        network.put(CLIENT, Listener.REFUSING);
        produce();

        network.put(PEER, Listener.UNIMPLEMENTED);
        produce();
        produce();
        network.put(CLIENT, Listener.BROKER);
        produce();

        assertThat(errors).containsExactly(ErrorCode.BROKER_NOT_AVAILABLE, ErrorCode.BROKER_NOT_AVAILABLE);
        assertThat(produced).containsExactly(PEER, CLIENT);
        assertThat(open).containsExactly(CLIENT);
    }

    @Test
    void shouldWaitForASlowClientListenerOfAnOlderBroker() {
        network.put(CLIENT, Listener.SILENT);
        network.put(PEER, Listener.UNIMPLEMENTED);
        produce();

        late.forEach(probe -> probe.accept(Reply.of(metadata("ours", 2, CLIENT))));
        loops.runAll();

        assertThat(produced).containsExactly(CLIENT);
    }

    @Test
    void shouldFollowABrokerToItsNewAddress() {
        Endpoint moved = new Endpoint("elsewhere", 9092);
        produce();

        network.put(moved, Listener.BROKER);
        routes.learn(metadata("ours", 1, moved));
        connection.reconnect();
        produce();

        assertThat(produced).containsExactly(CLIENT, moved);
        assertThat(open).containsExactly(moved);
    }

    @Test
    void shouldReachItselfOverLoopbackWhenBoundToEveryAddress() {
        routes.listening(new Endpoint("0.0.0.0", 9092), CLIENT);

        assertThat(routes.to(1)).containsExactly(new Route(new Endpoint("127.0.0.1", 9092), CLIENT));
    }

    private final class Dialed implements BrokerConnection {
        private final Endpoint address;

        Dialed(Endpoint address) {
            this.address = address;
            open.add(address);
        }

        @Override
        public void metadata(Wire.MetadataCall call, Consumer<Reply<Metadata>> answer) {
            switch (network.get(address)) {
                case BROKER -> answer.accept(Reply.of(RoutedConnectionTest.metadata("ours", 2, CLIENT)));
                case ANOTHER_BROKER -> answer.accept(Reply.of(RoutedConnectionTest.metadata("ours", 1, CLIENT)));
                case ANOTHER_CLUSTER -> answer.accept(Reply.of(RoutedConnectionTest.metadata("theirs", 2, CLIENT)));
                case REFUSING -> answer.accept(Reply.failed(ErrorCode.BROKER_NOT_AVAILABLE, "refused"));
                case UNIMPLEMENTED -> answer.accept(Reply.failed(ErrorCode.INVALID_REQUEST, "UNIMPLEMENTED"));
                case SILENT -> late.add(answer);
            }
        }

        @Override
        public void produce(Wire.ProduceCall call, Consumer<Reply<List<Wire.ProduceResult>>> answer) {
            if (network.get(address) == Listener.UNIMPLEMENTED) {
                answer.accept(Reply.failed(ErrorCode.INVALID_REQUEST, "UNIMPLEMENTED"));
            } else {
                produced.add(address);
                answer.accept(Reply.of(List.of()));
            }
        }

        @Override
        public FetchLane openFetches() {
            throw new UnsupportedOperationException();
        }

        @Override
        public void initProducerId(Consumer<Reply<Wire.ProducerIdentity>> answer) {
            throw new UnsupportedOperationException();
        }

        @Override
        public Cancellable listOffsets(
                List<Wire.OffsetQuery> queries, Consumer<Reply<List<Wire.OffsetResult>>> answer) {
            throw new UnsupportedOperationException();
        }

        @Override
        public <Q, A extends Message, T> void admin(AdminRequest<Q, A, T> request, Consumer<Reply<T>> answer) {
            throw new UnsupportedOperationException();
        }

        @Override
        public void reconnect() {}

        @Override
        public void close() {
            open.remove(address);
        }
    }
}
