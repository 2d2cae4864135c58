package io.tidemark.cli.console.sample;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.Message;
import io.tidemark.cli.console.Clusters;
import io.tidemark.client.admin.Admin;
import io.tidemark.client.net.AdminRequest;
import io.tidemark.client.net.BrokerConnection;
import io.tidemark.client.net.ClientThread;
import io.tidemark.client.net.ClientTransport;
import io.tidemark.client.net.FetchLane;
import io.tidemark.client.net.Metadata;
import io.tidemark.client.net.Reply;
import io.tidemark.client.net.Wire;
import io.tidemark.core.testkit.ManualClock;
import io.tidemark.model.Endpoint;
import io.tidemark.model.ErrorCode;
import io.tidemark.runtime.Cancellable;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

final class ClusterWatchTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    private final List<String> refused = new CopyOnWriteArrayList<>();
    private final Semaphore healthChecks = new Semaphore(0);

    // Fails if: the health, the sizes or the usage are asked for although the list of brokers was refused
    @Test
    void shouldCauseOneRefusalForAUserWithoutRightsOnTheCluster() throws InterruptedException {
        ClientThread thread = new ClientThread("admin");
        Admin.Settings settings = new Admin.Settings(List.of(new Endpoint("broker", 1)), TIMEOUT);
        try (Admin admin = new Admin(settings, thread.runtime(), new RefusingBroker(), thread::close);
                Sampling sampling = new Sampling(new ManualClock(), "broker:1")) {
            // A first read that is slowed by loading classes might be overtaken by those that wait for it.
            assertThatThrownBy(() -> admin.describeBrokers().join()).hasMessageContaining("no right");
            refused.clear();

            ClusterWatch watch = new ClusterWatch(admin, Clusters.live(1), TIMEOUT, sampling);

            assertThat(healthChecks.tryAcquire(2, TIMEOUT.toSeconds(), TimeUnit.SECONDS))
                    .isTrue();
            assertThat(refused).containsExactly("DescribeBrokers");
            assertThat(watch.health().value().isHealthy()).isTrue();
            assertThat(List.of(watch.known(), watch.storage(), watch.usage())).allMatch(Sample::isRefused);
        }
    }

    /** Gives its metadata, and refuses everything else. */
    private final class RefusingBroker implements ClientTransport, BrokerConnection {
        @Override
        public BrokerConnection connect(Endpoint broker) {
            return this;
        }

        @Override
        public void metadata(Wire.MetadataCall call, Consumer<Reply<Metadata>> answer) {
            answer.accept(Reply.of(Clusters.live(1)));
            if (call.scope() == Wire.MetadataCall.Scope.ALL) {
                healthChecks.release();
            }
        }

        @Override
        public <Q, A extends Message, T> void admin(AdminRequest<Q, A, T> request, Consumer<Reply<T>> answer) {
            refused.add(request.method().getBareMethodName());
            answer.accept(Reply.failed(ErrorCode.AUTHORIZATION_FAILED, "no right"));
        }

        @Override
        public void produce(Wire.ProduceCall call, Consumer<Reply<List<Wire.ProduceResult>>> answer) {
            throw new AssertionError("a watch writes nothing");
        }

        @Override
        public void initProducerId(Consumer<Reply<Wire.ProducerIdentity>> answer) {
            throw new AssertionError("a watch writes nothing");
        }

        @Override
        public FetchLane openFetches() {
            throw new AssertionError("a watch reads no records");
        }

        @Override
        public Cancellable listOffsets(
                List<Wire.OffsetQuery> queries, Consumer<Reply<List<Wire.OffsetResult>>> answer) {
            throw new AssertionError("a watch reads no records");
        }

        @Override
        public void reconnect() {}

        @Override
        public void close() {}
    }
}
