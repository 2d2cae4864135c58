package io.tidemark.client.net;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Message;
import io.tidemark.client.admin.Admin;
import io.tidemark.client.producer.ManualLoop;
import io.tidemark.model.Endpoint;
import io.tidemark.model.ErrorCode;
import io.tidemark.runtime.Cancellable;
import java.time.Duration;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

/** Clients that live longer than the brokers that they began with. */
final class ReplacedBrokersTest {
    private static final List<Endpoint> BOOTSTRAP = List.of(address(1));
    private static final Duration STEP = Duration.ofSeconds(15);

    private final ManualLoop loop = new ManualLoop();
    private final ClientRuntime runtime = new ClientRuntime(loop, loop, new NoJitter());
    /** The cluster of the broker at each address. */
    private final SortedMap<Integer, String> running = new TreeMap<>();

    private final ClientTransport transport = new ClientTransport() {
        @Override
        public BrokerConnection connect(Endpoint broker) {
            return new MetadataOnly(broker.port());
        }

        @Override
        public void close() {}
    };

    private static Endpoint address(int id) {
        return new Endpoint("broker", id);
    }

    private void replaceBrokersOneByOne() {
        running.put(1, "ours");
        for (int id = 2; id <= 4; id++) {
            running.put(id, "ours");
            loop.advance(STEP);
            running.remove(id - 1);
        }
    }

    private ClusterClient cluster() {
        ClusterClient cluster = new ClusterClient(
                new ClusterClient.Settings(BOOTSTRAP, Duration.ofSeconds(5), RetryRules.DEFAULT), runtime, transport);
        cluster.refresh();
        return cluster;
    }

    private Admin admin() {
        return new Admin(new Admin.Settings(BOOTSTRAP, Duration.ofSeconds(5)), runtime, transport, () -> {});
    }

    @Test
    void shouldKeepAnIdleAdminWorkingWhenAllBrokersAreReplaced() {
        Admin admin = admin();
        replaceBrokersOneByOne();

        CompletableFuture<Metadata> described = admin.describeCluster();
        loop.advance(STEP);

        assertThat(described).isCompletedWithValueMatching(metadata -> metadata.answeredBy() == 4);
    }

    @Test
    void shouldKeepMetadataCurrentWhenAllBrokersAreReplaced() {
        ClusterClient cluster = cluster();

        replaceBrokersOneByOne();
        loop.advance(STEP);

        assertThat(cluster.metadata().brokers()).containsOnlyKeys(4);
    }

    @Test
    void shouldNotMoveToAnotherClusterThatTookOverABrokersAddress() {
        ClusterClient cluster = cluster();
        Admin admin = admin();
        replaceBrokersOneByOne();

        running.put(4, "theirs");
        loop.advance(STEP);
        CompletableFuture<Metadata> described = admin.describeCluster();
        loop.advance(STEP);

        assertThat(cluster.metadata().clusterId()).isEqualTo("ours");
        assertThat(described).isCompletedExceptionally();
    }

    private final class MetadataOnly implements BrokerConnection {
        private final int id;

        MetadataOnly(int id) {
            this.id = id;
        }

        @Override
        public void metadata(Wire.MetadataCall call, Consumer<Reply<Metadata>> answer) {
            String cluster = running.get(id);
            SortedMap<Integer, Metadata.Broker> brokers = new TreeMap<>();
            running.keySet().forEach(each -> brokers.put(each, new Metadata.Broker(each, address(each), null, "")));
            answer.accept(
                    cluster == null
                            ? Reply.failed(ErrorCode.BROKER_NOT_AVAILABLE, "connection refused")
                            : Reply.of(new Metadata(cluster, id, 1, id, brokers, new TreeMap<>())));
        }

        @Override
        public void produce(Wire.ProduceCall call, Consumer<Reply<List<Wire.ProduceResult>>> answer) {
            throw new UnsupportedOperationException();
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
        public void close() {}
    }
}
