package io.tidemark.server.plain;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.Any;
import com.google.protobuf.ByteString;
import com.google.rpc.ErrorInfo;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.protobuf.StatusProto;
import io.grpc.stub.StreamObserver;
import io.tidemark.wire.v1.PartitionStart;
import io.tidemark.wire.v1.PlainHeader;
import io.tidemark.wire.v1.PlainServiceGrpc;
import io.tidemark.wire.v1.PublishProgress;
import io.tidemark.wire.v1.PublishRequest;
import io.tidemark.wire.v1.PublishResponse;
import io.tidemark.wire.v1.PublishStreamResponse;
import io.tidemark.wire.v1.StartAt;
import io.tidemark.wire.v1.SubscribedRecord;
import io.tidemark.wire.v1.Subscription;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The plain API of a whole broker, as a program with generated stubs sees it. */
final class PlainApiIT {
    private static final Duration PATIENCE = Duration.ofSeconds(20);

    @TempDir
    private static Path directory;

    private static OneBroker broker;

    @BeforeAll
    static void start() throws Exception {
        broker = new OneBroker(directory);
        await().atMost(PATIENCE).until(broker::isReady);
    }

    @AfterAll
    static void stop() {
        broker.close();
    }

    private static PlainServiceGrpc.PlainServiceBlockingStub calls() {
        return PlainServiceGrpc.newBlockingStub(broker.channel()).withDeadlineAfter(15, TimeUnit.SECONDS);
    }

    private static PlainServiceGrpc.PlainServiceStub streams() {
        return PlainServiceGrpc.newStub(broker.channel());
    }

    private static PublishRequest.Builder record(String topic, String value) {
        return PublishRequest.newBuilder().setTopic(topic).setValue(ByteString.copyFromUtf8(value));
    }

    private static Subscription.Builder earliest(String topic) {
        return Subscription.newBuilder()
                .setTopic(topic)
                .setFrom(StartAt.newBuilder().setEdge(StartAt.Edge.EDGE_EARLIEST));
    }

    private static List<SubscribedRecord> all(String topic) {
        Reader reader = Reader.subscribe(streams(), earliest(topic).setStopAtEnd(true), Reader.Pace.EAGER);
        reader.halfClose();
        await().atMost(PATIENCE).until(() -> reader.end != null);
        assertThat(reader.end).isEqualTo(Status.OK);
        return reader.records();
    }

    private static StatusRuntimeException refusal(PublishRequest.Builder request) {
        return catchThrowableOfType(StatusRuntimeException.class, () -> calls().publish(request.build()));
    }

    private static ErrorInfo info(@Nullable Throwable failure) throws Exception {
        com.google.rpc.Status status = StatusProto.fromThrowable(failure);
        assertThat(status).as("%s", failure).isNotNull();
        return status.getDetails(0).unpack(ErrorInfo.class);
    }

    /** The two sides of a stream of records. */
    private static final class Upload implements StreamObserver<PublishStreamResponse> {
        private final CompletableFuture<PublishStreamResponse> answer = new CompletableFuture<>();
        private final StreamObserver<PublishRequest> records = streams().publishStream(this);

        @Override
        public void onNext(PublishStreamResponse response) {
            answer.complete(response);
        }

        @Override
        public void onError(Throwable failure) {
            answer.completeExceptionally(failure);
        }

        @Override
        public void onCompleted() {}
    }

    private static void fill(String topic, int records, int valueBytes) throws Exception {
        Upload upload = new Upload();
        ByteString value = ByteString.copyFrom(new byte[valueBytes]);
        for (int i = 0; i < records; i++) {
            upload.records.onNext(PublishRequest.newBuilder()
                    .setTopic(topic)
                    .setPartition(0)
                    .setValue(value)
                    .build());
        }
        upload.records.onCompleted();
        assertThat(upload.answer.get(60, TimeUnit.SECONDS).getAcknowledged()).isEqualTo(records);
    }

    @Test
    void shouldGiveBackEveryFormOfARecord() {
        // given
        broker.createTopic("forms", 1, Map.of());

        // when
        calls().publish(PublishRequest.newBuilder()
                .setTopic("forms")
                .setTimestampMs(7)
                .build());
        calls().publish(PublishRequest.newBuilder()
                .setTopic("forms")
                .setKey(ByteString.EMPTY)
                .setValue(ByteString.EMPTY)
                .addHeaders(PlainHeader.newBuilder().setKey("null"))
                .addHeaders(PlainHeader.newBuilder().setKey("empty").setValue(ByteString.EMPTY))
                .addHeaders(PlainHeader.newBuilder().setKey("some").setValue(ByteString.copyFromUtf8("v")))
                .build());

        // then
        List<SubscribedRecord> records = all("forms");
        assertThat(records).hasSize(2);
        assertThat(records.get(0).hasKey()).isFalse();
        assertThat(records.get(0).hasValue()).isFalse();
        assertThat(records.get(0).getTimestampMs()).isEqualTo(7);
        assertThat(records.get(1).hasKey()).isTrue();
        assertThat(records.get(1).getKey()).isEmpty();
        assertThat(records.get(1).hasValue()).isTrue();
        assertThat(records.get(1).getHeadersList().get(0).hasValue()).isFalse();
        assertThat(records.get(1).getHeadersList().get(1).hasValue()).isTrue();
        assertThat(records.get(1).getHeaders(2).getValue().toStringUtf8()).isEqualTo("v");
    }

    @Test
    void shouldPlaceKeysAsKafkaDoes() {
        // given partitions that Kafka's murmur2 gives "a" to "e" among 10
        broker.createTopic("keys", 10, Map.of());
        List<Integer> chosen = new ArrayList<>();
        for (String key : List.of("21", "foobar", "a-little-bit-long-string")) {
            PublishResponse answer = calls().publish(record("keys", "v")
                    .setKey(ByteString.copyFromUtf8(key))
                    .build());
            chosen.add(answer.getPartition());
        }

        // then: Kafka's own vectors for the hash, -973932308, -790332482, -985981536, without their sign, modulo 10
        assertThat(chosen)
                .containsExactly(
                        (-973932308 & Integer.MAX_VALUE) % 10,
                        (-790332482 & Integer.MAX_VALUE) % 10,
                        (-985981536 & Integer.MAX_VALUE) % 10);
        assertThat(calls().publish(record("keys", "v").setPartition(4).build()).getPartition())
                .isEqualTo(4);
    }

    @Test
    void shouldAnswerWithEachKindOfAcks() {
        broker.createTopic("acks", 1, Map.of());
        assertThat(calls().publish(record("acks", "0").build()).getOffset()).isZero();
        PublishRequest.Builder leader = record("acks", "1").setAcks(io.tidemark.wire.v1.Acks.ACKS_LEADER);
        assertThat(calls().publish(leader.build()).getOffset()).isEqualTo(1);
        PublishRequest.Builder nobody = record("acks", "2").setAcks(io.tidemark.wire.v1.Acks.ACKS_NONE);
        assertThat(calls().publish(nobody.build()).getOffset()).isEqualTo(-1);
    }

    @Test
    void shouldTellAWrongTopicAndAWrongPartition() throws Exception {
        broker.createTopic("narrow", 2, Map.of());
        long beforeNs = System.nanoTime();
        StatusRuntimeException noTopic = refusal(record("no-such-topic", "v"));
        assertThat(Duration.ofNanos(System.nanoTime() - beforeNs)).isLessThan(Duration.ofSeconds(10));
        assertThat(noTopic.getStatus().getCode()).isEqualTo(Status.Code.NOT_FOUND);
        assertThat(info(noTopic).getMetadataMap())
                .containsEntry("outcome", "failed")
                .containsEntry("topic", "no-such-topic");
        StatusRuntimeException noPartition = refusal(record("narrow", "v").setPartition(2));
        assertThat(noPartition.getStatus().getCode()).isEqualTo(Status.Code.NOT_FOUND);
        assertThat(info(noPartition).getMetadataMap()).containsEntry("partition", "2");
    }

    @Test
    void shouldRefuseARecordThatIsTooLarge() throws Exception {
        // the default limit, and a topic's own
        broker.createTopic("small", 1, Map.of("max.message.bytes", "1000"));
        broker.createTopic("usual", 1, Map.of());
        assertThat(refusal(record("small", "x".repeat(1_000))).getStatus().getCode())
                .isEqualTo(Status.Code.FAILED_PRECONDITION);
        StatusRuntimeException tooLarge = refusal(record("usual", "x".repeat(5 << 20)));
        assertThat(tooLarge.getStatus().getCode()).isEqualTo(Status.Code.FAILED_PRECONDITION);
        assertThat(info(tooLarge).getReason()).isEqualTo("MESSAGE_TOO_LARGE");
        assertThat(calls().publish(record("small", "x".repeat(800)).build()).getOffset())
                .isZero();
    }

    @Test
    void shouldTellHowFarAStreamCameBeforeItsFailure() throws Exception {
        // given
        broker.createTopic("streamed", 1, Map.of());
        Upload upload = new Upload();
        for (int i = 0; i < 10; i++) {
            upload.records.onNext(record("streamed", "v" + i).build());
        }
        await().atMost(PATIENCE).until(() -> all("streamed").size() == 10);

        // when
        upload.records.onNext(record("no-such-topic", "v").build());

        // then
        Throwable failure = catchThrowableOfType(
                        java.util.concurrent.ExecutionException.class, () -> upload.answer.get(20, TimeUnit.SECONDS))
                .getCause();
        assertThat(Status.fromThrowable(failure).getCode()).isEqualTo(Status.Code.NOT_FOUND);
        List<Any> details = StatusProto.fromThrowable(failure).getDetailsList();
        PublishProgress progress = details.get(details.size() - 1).unpack(PublishProgress.class);
        assertThat(progress.getFirstUnacknowledged()).isEqualTo(10);
        assertThat(progress.getAcknowledged()).isEqualTo(10);
        await().atMost(PATIENCE).until(() -> broker.metric("tidemark_plain_inflight_bytes") == 0);
    }

    @Test
    void shouldKeepTheOrderOfAStream() throws Exception {
        // given
        broker.createTopic("order", 1, Map.of());
        Upload upload = new Upload();
        for (int i = 0; i < 5_000; i++) {
            upload.records.onNext(record("order", "v" + i).build());
        }
        upload.records.onCompleted();

        // when
        PublishStreamResponse answer = upload.answer.get(60, TimeUnit.SECONDS);

        // then
        assertThat(answer.getAcknowledged()).isEqualTo(5_000);
        assertThat(answer.getRanges(0).getFirstOffset()).isZero();
        assertThat(answer.getRanges(0).getLastOffset()).isEqualTo(4_999);
        List<SubscribedRecord> records = all("order");
        assertThat(records).hasSize(5_000);
        for (int i = 0; i < 5_000; i++) {
            assertThat(records.get(i).getValue().toStringUtf8()).isEqualTo("v" + i);
        }
    }

    @Test
    void shouldReadWhatIsWrittenFromNowOn() {
        // given
        broker.createTopic("latest", 1, Map.of());
        calls().publish(record("latest", "old").build());
        Reader reader = Reader.subscribe(streams(), Subscription.newBuilder().setTopic("latest"), Reader.Pace.EAGER);

        // when: what is published before the subscription is in place may be missed
        await().atMost(PATIENCE).until(() -> {
            calls().publish(record("latest", "new").build());
            return !reader.received.isEmpty();
        });

        // then
        assertThat(reader.records().get(0).getValue().toStringUtf8()).isEqualTo("new");
        reader.cancel();
    }

    @Test
    void shouldResumeAtAnOffsetInOnePartitionOfSeveral() {
        // given
        broker.createTopic("several", 3, Map.of());
        for (int partition = 0; partition < 3; partition++) {
            for (int i = 0; i < 5; i++) {
                calls().publish(record("several", partition + "-" + i)
                        .setPartition(partition)
                        .build());
            }
        }

        // when
        Subscription.Builder what = Subscription.newBuilder()
                .setTopic("several")
                .setStopAtEnd(true)
                .setFrom(StartAt.newBuilder().setEdge(StartAt.Edge.EDGE_EARLIEST))
                .addPartitions(PartitionStart.newBuilder()
                        .setPartition(1)
                        .setFrom(StartAt.newBuilder().setOffset(3)))
                .addPartitions(PartitionStart.newBuilder().setPartition(2));
        Reader reader = Reader.subscribe(streams(), what, Reader.Pace.EAGER);
        await().atMost(PATIENCE).until(() -> reader.end != null);

        // then
        assertThat(reader.end).isEqualTo(Status.OK);
        assertThat(reader.records().stream()
                        .map(each -> each.getValue().toStringUtf8())
                        .toList())
                .containsExactlyInAnyOrder("1-3", "1-4", "2-0", "2-1", "2-2", "2-3", "2-4");
        assertThat(reader.received)
                .allSatisfy(response -> assertThat(response.getHighWatermark()).isEqualTo(5));
    }

    // Fails if: a time is taken for an end of the log, or for an offset.
    @Test
    void shouldBeginAtATime() {
        // given two partitions, of which one has nothing that young
        broker.createTopic("timed", 2, Map.of());
        long firstMs = System.currentTimeMillis() - 60_000;
        for (int i = 0; i < 5; i++) {
            publishAt("timed", 0, firstMs + 1_000 * i);
        }
        publishAt("timed", 1, firstMs);

        // when
        Subscription.Builder what = Subscription.newBuilder()
                .setTopic("timed")
                .setStopAtEnd(true)
                .setFrom(StartAt.newBuilder().setTimestampMs(firstMs + 1_500));
        Reader reader = Reader.subscribe(streams(), what, Reader.Pace.EAGER);
        await().atMost(PATIENCE).until(() -> reader.end != null);

        // then
        assertThat(reader.end).isEqualTo(Status.OK);
        assertThat(reader.offsets()).containsExactly(2L, 3L, 4L);
    }

    private static void publishAt(String topic, int partition, long timestampMs) {
        calls().publish(record(topic, "v")
                .setPartition(partition)
                .setTimestampMs(timestampMs)
                .build());
    }

    @Test
    void shouldTellTheValidRangeWithAnOffsetOutsideIt() throws Exception {
        // given
        broker.createTopic("range", 1, Map.of());
        calls().publish(record("range", "only").build());

        // when
        Reader reader = Reader.subscribe(
                streams(),
                Subscription.newBuilder()
                        .setTopic("range")
                        .setFrom(StartAt.newBuilder().setOffset(1_000)),
                Reader.Pace.EAGER);
        await().atMost(PATIENCE).until(() -> reader.end != null);

        // then
        assertThat(reader.end.getCode()).isEqualTo(Status.Code.OUT_OF_RANGE);
        assertThat(info(reader.failure).getMetadataMap())
                .containsEntry("earliest", "0")
                .containsEntry("latest", "1")
                .containsEntry("partition", "0");
    }

    @Test
    void shouldSendNoMoreThanTheCredit() throws Exception {
        // given
        broker.createTopic("credit", 1, Map.of());
        fill("credit", 1_000, 1_000);
        Reader reader = Reader.subscribe(streams(), earliest("credit").setCreditBytes(50_000), Reader.Pace.EAGER);

        // when
        await().atMost(PATIENCE).until(() -> reader.receivedBytes() > 48_000);
        calls().publish(record("credit", "time passes").build());

        // then
        assertThat(reader.receivedBytes()).isBetween(48_000L, 50_000L);
        for (int i = 0; i < 30; i++) {
            reader.credit(40_000);
        }
        await().atMost(PATIENCE).until(() -> reader.records().size() == 1_001);
        assertThat(reader.offsets())
                .isEqualTo(LongStream.range(0, 1_001).boxed().toList());
        reader.cancel();
    }

    @Test
    void shouldHoldOnlyASliceOfLargerRecordsForAReaderThatStalls() throws Exception {
        stallAndResume("stalled-large", 4_000, 10_000);
    }

    @Test
    @Tag("slow")
    void shouldHoldOnlyASliceForAReaderThatStalls() throws Exception {
        stallAndResume("stalled", 40_000, 1_000);
    }

    private void stallAndResume(String topic, int records, int valueBytes) throws Exception {
        // small: the large form is a system test's
        broker.createTopic(topic, 1, Map.of());
        fill(topic, records, valueBytes);
        Reader reader = Reader.subscribe(streams(), earliest(topic), Reader.Pace.STALLED);
        reader.halfClose();

        // when others go on
        for (int i = 0; i < 20; i++) {
            calls().publish(record(topic, "more").build());
        }
        assertThat(reader.received).isEmpty();
        reader.resume();

        // then
        await().atMost(Duration.ofSeconds(60)).until(() -> reader.records().size() == records + 20);
        assertThat(reader.offsets())
                .isEqualTo(LongStream.range(0, records + 20L).boxed().toList());
        reader.cancel();
    }

    @Test
    void shouldReleaseWhatACancelledSubscriberHolds() throws Exception {
        // given
        broker.createTopic("cancelled", 1, Map.of());
        double before = broker.metric("tidemark_plain_subscribers");
        List<Reader> readers = new ArrayList<>();
        for (int i = 0; i < 100; i++) {
            readers.add(Reader.subscribe(streams(), earliest("cancelled"), Reader.Pace.EAGER));
        }
        await().atMost(PATIENCE).until(() -> broker.metric("tidemark_plain_subscribers") == before + 100);

        // when
        readers.forEach(Reader::cancel);

        // then
        await().atMost(PATIENCE).until(() -> broker.metric("tidemark_plain_subscribers") <= before);
    }

    @Test
    void shouldServeMoreReadersThanOneStreamOfFetchesHolds() {
        // given more readers that wait than requests may be open on one stream of fetches
        broker.createTopic("many", 1, Map.of());
        List<Reader> readers = new ArrayList<>();
        for (int i = 0; i < 200; i++) {
            readers.add(Reader.subscribe(streams(), earliest("many"), Reader.Pace.EAGER));
        }

        // when
        calls().publish(record("many", "v").build());

        // then
        await().atMost(PATIENCE)
                .until(() ->
                        readers.stream().allMatch(reader -> !reader.records().isEmpty()));
        readers.forEach(Reader::cancel);
    }

    @Test
    void shouldFreeARecordWhoseCallerGivesUp() {
        // given a topic that does not exist: its records wait to be told so
        StatusRuntimeException late = catchThrowableOfType(
                StatusRuntimeException.class,
                () -> PlainServiceGrpc.newBlockingStub(broker.channel())
                        .withDeadlineAfter(20, TimeUnit.MILLISECONDS)
                        .publish(record("nowhere", "v").build()));

        // then
        assertThat(late.getStatus().getCode()).isEqualTo(Status.Code.DEADLINE_EXCEEDED);
        await().atMost(PATIENCE).until(() -> broker.metric("tidemark_plain_publishes") == 0);
        await().atMost(PATIENCE).until(() -> broker.metric("tidemark_plain_buffered_bytes") == 0);
    }

    @Test
    void shouldTellSubscribersThatTheBrokerStops(@TempDir Path other) throws Exception {
        try (OneBroker stopping = new OneBroker(other)) {
            // given
            await().atMost(PATIENCE).until(stopping::isReady);
            stopping.createTopic("a", 1, Map.of());
            PlainServiceGrpc.PlainServiceStub stub = PlainServiceGrpc.newStub(stopping.channel());
            Reader reader = Reader.subscribe(stub, earliest("a"), Reader.Pace.EAGER);
            await().atMost(PATIENCE).until(() -> stopping.metric("tidemark_plain_subscribers") == 1);

            // when
            stopping.stopBroker();

            // then
            await().atMost(PATIENCE).until(() -> reader.end != null);
            assertThat(reader.end.getCode()).isEqualTo(Status.Code.UNAVAILABLE);
            assertThat(info(reader.failure).getReason()).isEqualTo("BROKER_SHUTTING_DOWN");
        }
    }
}
