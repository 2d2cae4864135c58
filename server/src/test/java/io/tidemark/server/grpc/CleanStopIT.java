package io.tidemark.server.grpc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.grpc.ManagedChannel;
import io.grpc.health.v1.HealthCheckRequest;
import io.grpc.health.v1.HealthCheckResponse;
import io.grpc.health.v1.HealthGrpc;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.ClientCallStreamObserver;
import io.grpc.stub.ClientResponseObserver;
import io.tidemark.model.Endpoint;
import io.tidemark.model.ErrorCode;
import io.tidemark.model.TopicPartition;
import io.tidemark.replication.fetch.ConsumerFetch;
import io.tidemark.runtime.Cancellable;
import io.tidemark.server.Ending;
import io.tidemark.server.FakeBroker;
import io.tidemark.wire.internal.v1.ReplicaFetchRequest;
import io.tidemark.wire.internal.v1.ReplicaFetchResponse;
import io.tidemark.wire.internal.v1.ReplicaFetchServiceGrpc;
import io.tidemark.wire.v1.Acks;
import io.tidemark.wire.v1.AdminServiceGrpc;
import io.tidemark.wire.v1.CreateTopicRequest;
import io.tidemark.wire.v1.CreateTopicResponse;
import io.tidemark.wire.v1.DeleteRecordsRequest;
import io.tidemark.wire.v1.DeleteRecordsResponse;
import io.tidemark.wire.v1.FetchPartition;
import io.tidemark.wire.v1.FetchRequest;
import io.tidemark.wire.v1.FetchResponse;
import io.tidemark.wire.v1.FetchServiceGrpc;
import io.tidemark.wire.v1.PartitionProduce;
import io.tidemark.wire.v1.ProduceRequest;
import io.tidemark.wire.v1.ProduceResponse;
import io.tidemark.wire.v1.ProduceServiceGrpc;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** How the calls that wait end when a listener stops. */
final class CleanStopIT {
    private static final String NOT_DONE = "UNAVAILABLE BROKER_SHUTTING_DOWN";
    private static final String IN_DOUBT = "UNAVAILABLE REQUEST_TIMED_OUT unknown";
    /** Longer than a test may take: what ends has not waited for it. */
    private static final Duration LONG_GRACE = Duration.ofMinutes(10);

    private static final FetchRequest FETCH = FetchRequest.newBuilder()
            .setMaxWaitMs(60_000)
            .setMinBytes(1)
            .setMaxBytes(1 << 20)
            .addPartitions(FetchPartition.newBuilder().setTopic("a").setMaxBytes(1 << 20))
            .build();
    private static final ProduceRequest PRODUCE = ProduceRequest.newBuilder()
            .setAcks(Acks.ACKS_ALL)
            .setTimeoutMs(60_000)
            .addPartitions(PartitionProduce.newBuilder().setTopic("a"))
            .build();
    private static final CreateTopicRequest CREATE =
            CreateTopicRequest.newBuilder().setName("a").build();

    private final AtomicInteger waiting = new AtomicInteger();
    private FakeBroker broker;
    private ManagedChannel client;
    private ManagedChannel peer;

    @BeforeEach
    void start() throws IOException {
        broker = new FakeBroker(1);
        broker.produce = (request, answer) -> park();
        broker.fetch = (request, answer) -> park();
        broker.replicaFetch = (request, answer) -> park();
        client = connect(broker.clientEndpoint());
        peer = connect(broker.peerEndpoint());
    }

    @AfterEach
    void stop() {
        client.shutdownNow();
        peer.shutdownNow();
        broker.close();
    }

    @Test
    void shouldEndLongPollsAtOnce() throws Exception {
        Ending<FetchResponse> fetch = new Ending<>();
        Ending<ReplicaFetchResponse> replicaFetch = new Ending<>();
        Ending<HealthCheckResponse> watch = new Ending<>();
        FetchServiceGrpc.newStub(client).fetch(fetch).onNext(FETCH);
        ReplicaFetchServiceGrpc.newStub(peer)
                .replicaFetch(replicaFetch)
                .onNext(ReplicaFetchRequest.getDefaultInstance());
        HealthGrpc.newStub(client).watch(HealthCheckRequest.getDefaultInstance(), watch);
        awaitReceipt(client);
        await().until(() -> waiting.get() == 2);

        broker.listeners.stopClients(LONG_GRACE);
        broker.listeners.stopPeers(LONG_GRACE);

        assertThat(List.of(fetch.await(), replicaFetch.await(), watch.await())).containsOnly(NOT_DONE);
        await().until(() -> waiting.get() == 0);
    }

    @Test
    void shouldLeaveOnlyAProduceThatWasTakenInDoubt() throws Exception {
        Ending<ProduceResponse> idle = new Ending<>();
        Ending<ProduceResponse> appended = new Ending<>();
        var unused = ProduceServiceGrpc.newStub(client).produce(idle);
        ProduceServiceGrpc.newStub(client).produce(appended).onNext(PRODUCE);
        await().until(() -> waiting.get() == 1);

        broker.listeners.stopClients(Duration.ofMillis(100));

        assertThat(idle.await()).isEqualTo(NOT_DONE);
        assertThat(appended.await()).isEqualTo(IN_DOUBT);
        await().until(() -> waiting.get() == 0);
    }

    @Test
    void shouldSayThatAdminCallsWhichReachedNobodyDidNothing() throws Exception {
        Ending<CreateTopicResponse> create = new Ending<>();
        Ending<DeleteRecordsResponse> delete = new Ending<>();
        AdminServiceGrpc.newStub(client).createTopic(CREATE, create);
        DeleteRecordsRequest.Builder request = DeleteRecordsRequest.newBuilder();
        request.getPartitionBuilder().setTopic("a");
        AdminServiceGrpc.newStub(client).deleteRecords(request.build(), delete);
        awaitReceipt(client);

        broker.listeners.stopClients(LONG_GRACE);

        assertThat(List.of(create.await(), delete.await())).containsOnly(NOT_DONE);
    }

    @Test
    void shouldLeaveAdminCallsThatTheControllerHasInDoubt() throws Exception {
        broker.controller = (request, answer) -> waiting.incrementAndGet();
        broker.controllerChannel.controllerIs(1, broker.peerEndpoint());
        Ending<CreateTopicResponse> direct = new Ending<>();
        Ending<CreateTopicResponse> passedOn = new Ending<>();
        AdminServiceGrpc.newStub(client).createTopic(CREATE, direct);
        AdminServiceGrpc.newStub(peer).createTopic(CREATE, passedOn);
        await().until(() -> waiting.get() == 2);

        broker.listeners.stopClients(Duration.ZERO);
        broker.listeners.stopPeers(Duration.ZERO);

        assertThat(List.of(direct.await(), passedOn.await())).containsOnly(IN_DOUBT);
    }

    @Test
    void shouldNeitherWaitForNorCancelACallerThatDoesNotRead() throws Exception {
        broker.fetch = (request, answer) -> {
            ByteBuffer beyondTheWindow = ByteBuffer.allocate(16 << 20);
            answer.accept(List.of(new ConsumerFetch.Result(
                    new TopicPartition("a", 0), ErrorCode.NONE, "", 1, 0, beyondTheWindow, null, -1, -1)));
            return park();
        };
        StalledReader reader = new StalledReader();
        FetchServiceGrpc.newStub(client).fetch(reader).onNext(FETCH);
        await().until(() -> waiting.get() == 1);

        broker.listeners.stopClients(Duration.ZERO);
        reader.stream.request(1);

        assertThat(reader.await()).startsWith("UNAVAILABLE");
    }

    private static final class StalledReader extends Ending<FetchResponse>
            implements ClientResponseObserver<FetchRequest, FetchResponse> {
        private ClientCallStreamObserver<FetchRequest> stream;

        @Override
        public void beforeStart(ClientCallStreamObserver<FetchRequest> requests) {
            requests.disableAutoRequestWithInitial(0);
            stream = requests;
        }
    }

    private Cancellable park() {
        waiting.incrementAndGet();
        return waiting::decrementAndGet;
    }

    private static ManagedChannel connect(Endpoint endpoint) {
        ManagedChannel channel = NettyChannelBuilder.forAddress(endpoint.host(), endpoint.port())
                .usePlaintext()
                .proxyDetector(address -> null)
                .flowControlWindow(1 << 20)
                .maxInboundMessageSize(64 << 20)
                .build();
        awaitReceipt(channel);
        return channel;
    }

    /** The calls of a connection arrive in order. */
    private static void awaitReceipt(ManagedChannel channel) {
        var unused = HealthGrpc.newBlockingStub(channel)
                .withDeadlineAfter(20, TimeUnit.SECONDS)
                .check(HealthCheckRequest.getDefaultInstance());
    }
}
