package io.tidemark.server.bounds;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import io.grpc.ManagedChannel;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import io.tidemark.record.ProducedLimits;
import io.tidemark.record.ProducerStamp;
import io.tidemark.record.RecordBatch;
import io.tidemark.wire.v1.AdminServiceGrpc;
import io.tidemark.wire.v1.AlterTopicRequest;
import io.tidemark.wire.v1.CreateTopicRequest;
import io.tidemark.wire.v1.CreateTopicResponse;
import io.tidemark.wire.v1.FetchRequest;
import io.tidemark.wire.v1.FetchResponse;
import io.tidemark.wire.v1.FetchServiceGrpc;
import io.tidemark.wire.v1.PartitionProduce;
import io.tidemark.wire.v1.PlainServiceGrpc;
import io.tidemark.wire.v1.ProduceRequest;
import io.tidemark.wire.v1.ProduceResponse;
import io.tidemark.wire.v1.ProduceServiceGrpc;
import io.tidemark.wire.v1.SubscribeRequest;
import io.tidemark.wire.v1.SubscribeResponse;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Clients ask one small broker for more than it has. Each is refused, and the broker goes on serving and keeps nothing of it. */
final class SmallBrokerIT {
    private static final Duration PATIENCE = Duration.ofSeconds(30);
    private static final Map<String, String> LARGE_BATCHES =
            Map.of("max.message.bytes", Integer.toString(ProducedLimits.MAX_BATCH_BYTES));

    private static SmallBroker broker;
    private static ManagedChannel bystander;

    private final List<ManagedChannel> clients = new ArrayList<>();
    private final ManagedChannel client = newClient();

    private ManagedChannel newClient() {
        ManagedChannel channel = connect().flowControlWindow(64 << 10).build();
        clients.add(channel);
        return channel;
    }

    private static NettyChannelBuilder connect() {
        return NettyChannelBuilder.forAddress("127.0.0.1", broker.clientPort)
                .usePlaintext()
                .proxyDetector(address -> null)
                .maxInboundMessageSize(64 << 20);
    }

    @BeforeAll
    static void start(@TempDir Path directory) throws Exception {
        broker = new SmallBroker(directory);
        await().atMost(Duration.ofSeconds(90))
                .ignoreExceptions()
                .until(() -> !broker.page("/readyz").isEmpty());
        bystander = connect().build();
        createTopic("rolling", Map.of("segment.bytes", "1024"));
        createTopic("empty", Map.of());
        createTopic("large", LARGE_BATCHES);
        int[] sizes = new int[160];
        Arrays.fill(sizes, 100_000);
        write("large", sizes);
    }

    @AfterEach
    void shouldStillServeAndHoldNothing() throws Exception {
        clients.forEach(ManagedChannel::shutdownNow);
        broker.assertUnharmed();
        for (String resource :
                List.of("received_bytes", "response_bytes", "subscriber_bytes", "request_bytes", "read_buffer_bytes")) {
            await(resource).atMost(PATIENCE).until(() -> broker.metric("tidemark_limit_used", resource) == 0);
        }
        // The largest batch takes the other half while a subscriber's broker sends it to itself.
        await("direct memory")
                .atMost(PATIENCE)
                .until(broker::directBytes, bytes -> bytes < SmallBroker.DIRECT_BYTES / 2);
        write("rolling", 1_000);
    }

    @AfterAll
    static void stop() {
        if (bystander != null) {
            bystander.shutdownNow();
        }
        broker.close();
    }

    private static CreateTopicResponse tryCreate(String name, Map<String, String> configs) {
        return AdminServiceGrpc.newBlockingStub(bystander)
                .withDeadlineAfter(PATIENCE)
                .createTopic(CreateTopicRequest.newBuilder()
                        .setName(name)
                        .setPartitions(1)
                        .setReplicationFactor(1)
                        .putAllConfigs(configs)
                        .build());
    }

    private static void createTopic(String name, Map<String, String> configs) {
        assertThat(tryCreate(name, configs).getErrorMessage()).isEmpty();
    }

    /** Repeats until a new topic has reached its leader. */
    private static void write(String topic, int... valueBytes) {
        ProduceRequest request = Requests.produce(topic, Requests.batch(ProducerStamp.NONE, valueBytes));
        try (Victim leader = new Victim(bystander)) {
            await().atMost(PATIENCE)
                    .pollDelay(Duration.ZERO)
                    .until(() -> leader.produce(request.toBuilder()).get(), "NONE"::equals);
        }
    }

    private static void awaitRefusal(List<? extends Call<?, ?>> calls, String resource) throws IOException {
        await().atMost(PATIENCE).until(() -> calls.stream().anyMatch(call -> call.wasRefusedAt(resource)));
        assertThat(broker.metric("tidemark_limit_hits_total", resource)).isPositive();
    }

    @Test
    void shouldWriteGrpcsMessagesToItsLog() throws Exception {
        // Repeated, because at most one such message a second is logged.
        await().atMost(PATIENCE).until(() -> {
            try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), broker.clientPort)) {
                socket.getOutputStream().write("this is not the preface of HTTP/2".getBytes(StandardCharsets.UTF_8));
                socket.getInputStream().readAllBytes();
            }
            return broker.output().stream().anyMatch(line -> line.endsWith("Transport failed"));
        });

        assertThat(broker.output())
                .filteredOn(line -> line.endsWith("Transport failed"))
                .allMatch(line -> line.matches("[\\d:.]+ INFO +\\[.*"), "the format of the broker's log");
    }

    @Test
    void shouldRefuseASettingThatPromisesMoreThanClientsCanRead() {
        Map<String, String> tooLarge = Map.of("max.message.bytes", "100000000");

        assertThat(tryCreate("refused", tooLarge).getErrorMessage()).contains("66060288");
        assertThat(AdminServiceGrpc.newBlockingStub(bystander)
                        .alterTopic(AlterTopicRequest.newBuilder()
                                .setName("empty")
                                .putAllSet(tooLarge)
                                .build())
                        .getErrorMessage())
                .contains("66060288");
    }

    @Test
    void shouldCleanAndServeTheLargestBatch() {
        int valueBytes = ProducedLimits.MAX_BATCH_BYTES - 100;
        Map<String, String> configs = new TreeMap<>(LARGE_BATCHES);
        configs.putAll(Map.of("cleanup.policy", "compact", "segment.bytes", "1024"));
        createTopic("largest", configs);
        write("largest", 1, valueBytes);
        write("largest", 1);

        // The cleaner has rewritten the batch when its first record is gone. The client has the first release's limit
        // of 64 MiB.
        await().atMost(PATIENCE).until(() -> {
            Call<FetchRequest, FetchResponse> fetch = new Call<>(bystander, FetchServiceGrpc.getFetchMethod());
            fetch.read().send(Requests.fetch("largest", 1, 0));
            await().atMost(PATIENCE).until(() -> !fetch.responses.isEmpty());
            fetch.cancel();
            return RecordBatch.at(
                                    fetch.responses
                                            .get(0)
                                            .getResults(0)
                                            .getBatches()
                                            .asReadOnlyByteBuffer(),
                                    0)
                            .recordCount()
                    == 1;
        });
        Call<SubscribeRequest, SubscribeResponse> subscriber =
                new Call<>(bystander, PlainServiceGrpc.getSubscribeMethod());
        subscriber.read().send(Requests.subscribe("largest", 0));
        await().atMost(PATIENCE)
                .until(() ->
                        !subscriber.responses.isEmpty() || !subscriber.ending().isEmpty());

        assertThat(subscriber.ending()).isEmpty();
        assertThat(subscriber.responses.get(0).getRecords(0).getValue().size()).isEqualTo(valueBytes);
        subscriber.cancel();
    }

    @Test
    @Timeout(60)
    void shouldKeepDescriptorsForItsLogs() throws Exception {
        List<Socket> sockets = new ArrayList<>();
        try {
            for (int port : List.of(broker.clientPort, broker.httpPort)) {
                for (int i = 0; i < SmallBroker.DESCRIPTORS; i++) {
                    Socket socket = new Socket(InetAddress.getLoopbackAddress(), port);
                    sockets.add(socket);
                    if (i >= SmallBroker.DESCRIPTORS / 4) {
                        // Closed at once. A broker that waited for the handshake's timeout each time would exceed the
                        // test's.
                        socket.setSoTimeout((int) PATIENCE.toMillis());
                        assertThat(socket.getInputStream().read()).isEqualTo(-1);
                    }
                }
            }

            write("rolling", 1_000);
            write("rolling", 1_000);
        } finally {
            for (Socket socket : sockets) {
                socket.close();
            }
        }
        await().atMost(PATIENCE)
                .ignoreExceptions()
                .until(() -> broker.metric("tidemark_limit_used", "connections") < 10);
        assertThat(broker.metric("tidemark_limit_hits_total", "connections"))
                .isGreaterThan(SmallBroker.DESCRIPTORS / 2);
    }

    @Test
    void shouldRefuseSomeOfManyLargeRequestsThatArriveTogether() throws Exception {
        ProduceRequest request = Requests.produce("empty", ByteString.copyFrom(new byte[30 << 20]));
        List<Call<ProduceRequest, ProduceResponse>> calls = Stream.generate(
                        () -> new Call<>(client, ProduceServiceGrpc.getProduceMethod()).read())
                .limit(10)
                .toList();

        calls.forEach(call -> call.send(request));

        awaitRefusal(calls, "received_bytes");
        await().atMost(PATIENCE)
                .until(() -> calls.stream()
                        .allMatch(call -> call.wasRefusedAt("received_bytes") || !call.responses.isEmpty()));
        assertThat(calls).anyMatch(call -> !call.responses.isEmpty());
    }

    @Test
    void shouldBoundRequestsThatPileUpBehindWaitingOnes() throws Exception {
        List<Call<FetchRequest, FetchResponse>> calls = Stream.generate(
                        () -> new Call<>(client, FetchServiceGrpc.getFetchMethod()).read())
                .limit(40)
                .toList();
        FetchRequest padded = Requests.fetch("x".repeat(1 << 20), 1, 0);

        for (Call<FetchRequest, FetchResponse> call : calls) {
            Collections.nCopies(64, Requests.fetch("empty", 1, 60_000)).forEach(call::send);
            Collections.nCopies(7, padded).forEach(call::send);
        }

        awaitRefusal(calls, "received_bytes");
    }

    @Test
    void shouldRefuseMillionsOfEntriesBeforeParsingThem() {
        ProduceRequest request = ProduceRequest.newBuilder()
                .addAllPartitions(Collections.nCopies(5_000_000, PartitionProduce.getDefaultInstance()))
                .build();

        Call<?, ?> call =
                new Call<>(client, ProduceServiceGrpc.getProduceMethod()).read().send(request);

        await().atMost(PATIENCE).until(() -> !call.ending().isEmpty());
        assertThat(call.ending()).startsWith("INVALID_ARGUMENT").contains("100000");
    }

    @Test
    void shouldBoundWaitingFetches() throws Exception {
        FetchRequest request = Requests.fetch("empty", 20_000, 60_000);
        Call<FetchRequest, FetchResponse> call = new Call<>(client, FetchServiceGrpc.getFetchMethod()).read();

        Collections.nCopies(20, request).forEach(call::send);

        awaitRefusal(List.of(call), "request_bytes");
    }

    @Test
    void shouldThrottleConsumersThatDoNotRead() throws Exception {
        long hitsBefore = broker.metric("tidemark_limit_hits_total", "response_bytes");

        for (int i = 0; i < 30; i++) {
            new Call<>(client, FetchServiceGrpc.getFetchMethod()).send(Requests.fetch("large", 1, 0));
        }

        await().atMost(PATIENCE)
                .until(() -> broker.metric("tidemark_limit_hits_total", "response_bytes") - hitsBefore >= 20);
        assertThat(broker.metric("tidemark_limit_used", "response_bytes"))
                .isLessThan(broker.metric("tidemark_limit", "response_bytes") + (16 << 20));
        write("rolling", 1_000);
    }

    @Test
    void shouldThrottleAllButOneOfManyFetchesOfTheLargestBatch() throws Exception {
        // With two batches the first is far from the log's end, so several threads read it at once.
        createTopic("huge", LARGE_BATCHES);
        write("huge", ProducedLimits.MAX_BATCH_BYTES - 100);
        write("huge", ProducedLimits.MAX_BATCH_BYTES - 100);
        long hitsBefore = broker.metric("tidemark_limit_hits_total", "response_bytes");
        int fetches = 12;

        for (int i = 0; i < fetches; i++) {
            new Call<>(newClient(), FetchServiceGrpc.getFetchMethod()).send(Requests.fetch("huge", 1, 0));
        }

        await().atMost(PATIENCE)
                .until(() -> broker.metric("tidemark_limit_hits_total", "response_bytes") - hitsBefore == fetches - 1);
    }

    @Test
    void shouldEndSubscribersThatHoldLargeBatchesWithoutReadingOn() throws Exception {
        List<Call<SubscribeRequest, SubscribeResponse>> calls = new ArrayList<>();

        for (int i = 0; i < 12; i++) {
            Call<SubscribeRequest, SubscribeResponse> call = new Call<>(client, PlainServiceGrpc.getSubscribeMethod());
            calls.add(call.read().send(Requests.subscribe("large", 150_000)));
            // One at a time: fetches that arrive together would reach the limit of response_bytes first.
            await().atMost(PATIENCE)
                    .until(() -> !call.responses.isEmpty() || !call.ending().isEmpty());
        }

        awaitRefusal(calls, "subscriber_bytes");
    }
}
