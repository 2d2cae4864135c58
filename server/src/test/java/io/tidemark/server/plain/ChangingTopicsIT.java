package io.tidemark.server.plain;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import io.grpc.ManagedChannel;
import io.grpc.Status;
import io.tidemark.record.Codec;
import io.tidemark.record.ProducerStamp;
import io.tidemark.record.RecordBatchBuilder;
import io.tidemark.server.Received;
import io.tidemark.wire.v1.Acks;
import io.tidemark.wire.v1.AddPartitionsRequest;
import io.tidemark.wire.v1.AlterTopicRequest;
import io.tidemark.wire.v1.DeleteRecordsRequest;
import io.tidemark.wire.v1.ErrorCode;
import io.tidemark.wire.v1.FetchPartition;
import io.tidemark.wire.v1.FetchRequest;
import io.tidemark.wire.v1.FetchResponse;
import io.tidemark.wire.v1.FetchServiceGrpc;
import io.tidemark.wire.v1.ListOffsetsPartition;
import io.tidemark.wire.v1.ListOffsetsRequest;
import io.tidemark.wire.v1.MetadataRequest;
import io.tidemark.wire.v1.MetadataServiceGrpc;
import io.tidemark.wire.v1.PartitionProduce;
import io.tidemark.wire.v1.PartitionStart;
import io.tidemark.wire.v1.PlainServiceGrpc;
import io.tidemark.wire.v1.ProduceRequest;
import io.tidemark.wire.v1.ProduceResponse;
import io.tidemark.wire.v1.ProduceServiceGrpc;
import io.tidemark.wire.v1.PublishRequest;
import io.tidemark.wire.v1.PublishResponse;
import io.tidemark.wire.v1.StartAt;
import io.tidemark.wire.v1.SubscribeResponse;
import io.tidemark.wire.v1.Subscription;
import io.tidemark.wire.v1.TopicMetadata;
import io.tidemark.wire.v1.TopicPartition;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/** Topics that change under their clients, on brokers behind NAT: all three advertise one client address, where nobody listens. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class ChangingTopicsIT {
    private static final Duration PATIENCE = Duration.ofSeconds(60);
    private static final String OTHER_ID = "0123456789abcdef0123456789abcdef";
    private static final StartAt EARLIEST =
            StartAt.newBuilder().setEdge(StartAt.Edge.EDGE_EARLIEST).build();

    /** Bound and not listening: it refuses connections, and nobody else can take the port. */
    private final Socket unreachable = new Socket();

    private ThreeBrokers brokers;

    @BeforeAll
    void start(@TempDir Path directory) throws Exception {
        unreachable.bind(new InetSocketAddress("127.0.0.1", 0));
        brokers = new ThreeBrokers(
                directory, Map.of("advertised.listeners", "client://127.0.0.1:" + unreachable.getLocalPort()));
    }

    @AfterAll
    void stop() throws Exception {
        brokers.close();
        unreachable.close();
    }

    private static void until(Callable<Boolean> condition) {
        await().atMost(PATIENCE).pollInterval(Duration.ofMillis(20)).until(condition);
    }

    private TopicMetadata describe(int broker, String topic) {
        return MetadataServiceGrpc.newBlockingStub(brokers.channel(broker))
                .metadata(MetadataRequest.newBuilder().addTopics(topic).build())
                .getTopics(0);
    }

    private void awaitEverywhere(String topic, Predicate<TopicMetadata> condition) {
        until(() -> IntStream.rangeClosed(1, 3).allMatch(broker -> condition.test(describe(broker, topic))));
    }

    private void create(String topic, int partitions) {
        until(() -> brokers.createTopic(topic, partitions) == ErrorCode.ERROR_CODE_NONE);
        awaitEverywhere(topic, known -> known.getPartitionsCount() == partitions);
    }

    private void grow(String topic, int partitions) {
        brokers.admin()
                .addPartitions(AddPartitionsRequest.newBuilder()
                        .setName(topic)
                        .setTotal(partitions)
                        .build());
        awaitEverywhere(topic, known -> known.getPartitionsCount() == partitions);
    }

    private PublishResponse publish(PublishRequest.Builder record) {
        return PlainServiceGrpc.newBlockingStub(brokers.channel(1))
                .withDeadlineAfter(PATIENCE.toSeconds(), TimeUnit.SECONDS)
                .publish(record.build());
    }

    private long publish(String topic, int partition) {
        return publish(PublishRequest.newBuilder().setTopic(topic).setPartition(partition))
                .getOffset();
    }

    private Reader subscribe(Subscription.Builder what) {
        return Reader.subscribe(PlainServiceGrpc.newStub(brokers.channel(1)), what, Reader.Pace.EAGER);
    }

    private static Subscription.Builder all(String topic) {
        return Subscription.newBuilder().setTopic(topic).setFrom(EARLIEST);
    }

    private static PartitionStart.Builder at(int partition, long offset) {
        return PartitionStart.newBuilder()
                .setPartition(partition)
                .setFrom(StartAt.newBuilder().setOffset(offset));
    }

    @Test
    void shouldReachEveryLeaderFromBehindNat() {
        create("nat", 3);
        assertThat(describe(1, "nat").getPartitionsList())
                .extracting(partition -> partition.getLeader())
                .containsExactlyInAnyOrder(1, 2, 3);

        IntStream.range(0, 3).forEach(partition -> publish("nat", partition));
        Reader reader = subscribe(all("nat").setStopAtEnd(true));

        until(() -> reader.end != null);
        assertThat(reader.end.getCode()).isEqualTo(Status.Code.OK);
        assertThat(reader.received).extracting(SubscribeResponse::getPartition).containsExactlyInAnyOrder(0, 1, 2);
    }

    @Test
    void shouldReadAddedPartitionsWhileSubscribedAndOnResume() {
        create("growing", 1);
        publish("growing", 0);
        Reader following = subscribe(all("growing"));
        until(() -> following.received.size() == 1);

        grow("growing", 2);
        publish("growing", 1);
        Reader resumed = subscribe(all("growing")
                .setTopicId(following.received.get(0).getTopicId())
                .setAllPartitions(true)
                .addPartitions(at(0, 1))
                .setStopAtEnd(true));

        until(() -> resumed.end != null && following.received.size() == 2);
        following.cancel();
        assertThat(following.received)
                .extracting(SubscribeResponse::getPartition)
                .containsExactly(0, 1);
        assertThat(resumed.received).extracting(SubscribeResponse::getPartition).containsExactly(1);
    }

    @Test
    void shouldServeTheNewTopicAtOnceButNotResumeInIt() {
        create("again", 3);
        publish("again", 0);
        Reader before = subscribe(all("again").setStopAtEnd(true));
        until(() -> before.end != null);

        brokers.deleteTopic("again");
        create("again", 1);
        for (int key = 0; key < 10; key++) {
            PublishRequest.Builder record =
                    PublishRequest.newBuilder().setTopic("again").setKey(ByteString.copyFromUtf8("key-" + key));
            assertThat(publish(record).getOffset()).isEqualTo(key);
        }
        Reader fresh = subscribe(all("again").setStopAtEnd(true));
        Reader resumed = subscribe(
                all("again").setTopicId(before.received.get(0).getTopicId()).addPartitions(at(0, 1)));

        until(() -> fresh.end != null && resumed.end != null);
        assertThat(fresh.records()).hasSize(10);
        assertThat(resumed.records()).isEmpty();
        assertThat(resumed.end.getCode()).isEqualTo(Status.Code.NOT_FOUND);
        assertThat(resumed.end.getDescription()).contains("deleted and created again");
    }

    @Test
    void shouldTakeALargerRecordAsSoonAsTheTopicAllowsIt() {
        create("limited", 1);
        limit("1000");
        publish("limited", 0);

        limit("9000");

        PublishRequest.Builder large =
                PublishRequest.newBuilder().setTopic("limited").setValue(ByteString.copyFrom(new byte[5_000]));
        assertThat(publish(large).getOffset()).isEqualTo(1);
    }

    private void limit(String bytes) {
        brokers.admin()
                .alterTopic(AlterTopicRequest.newBuilder()
                        .setName("limited")
                        .putSet("max.message.bytes", bytes)
                        .build());
        awaitEverywhere("limited", known -> bytes.equals(known.getConfigsMap().get("max.message.bytes")));
    }

    @Test
    void shouldCheckTheTopicIdOfEveryRequestForAPartition() {
        create("checked", 1);
        publish("checked", 0);
        TopicMetadata topic = describe(1, "checked");
        ManagedChannel leader = brokers.channel(topic.getPartitions(0).getLeader());

        assertThat(errors(leader, OTHER_ID)).containsOnly(ErrorCode.ERROR_CODE_INCONSISTENT_TOPIC_ID);
        assertThat(errors(leader, "not an id")).containsOnly(ErrorCode.ERROR_CODE_INVALID_REQUEST);
        assertThat(publish("checked", 0)).as("nothing was written").isEqualTo(1);
        assertThat(errors(leader, topic.getTopicId())).containsOnly(ErrorCode.ERROR_CODE_NONE);
        assertThat(errors(leader, "")).containsOnly(ErrorCode.ERROR_CODE_NONE);
    }

    private List<ErrorCode> errors(ManagedChannel leader, String topicId) {
        return List.of(
                produce(leader, topicId),
                fetch(leader, topicId),
                lookUp(leader, topicId, ListOffsetsPartition.Position.POSITION_LATEST),
                lookUp(leader, topicId, ListOffsetsPartition.Position.POSITION_TIMESTAMP),
                brokers.admin()
                        .deleteRecords(DeleteRecordsRequest.newBuilder()
                                .setPartition(TopicPartition.newBuilder().setTopic("checked"))
                                .setTopicId(topicId)
                                .build())
                        .getError());
    }

    private static ErrorCode produce(ManagedChannel leader, String topicId) {
        RecordBatchBuilder batch = new RecordBatchBuilder(Codec.NONE, 1 << 10, 1 << 10);
        batch.tryAppend(System.currentTimeMillis(), null, ByteBuffer.allocate(1), List.of());
        Received<ProduceResponse> received = new Received<>();
        var requests = ProduceServiceGrpc.newStub(leader).produce(received);
        requests.onNext(ProduceRequest.newBuilder()
                .setAcks(Acks.ACKS_LEADER)
                .addPartitions(PartitionProduce.newBuilder()
                        .setTopic("checked")
                        .setTopicId(topicId)
                        .setLeaderEpoch(-1)
                        .setBatches(ByteString.copyFrom(batch.build(ProducerStamp.NONE))))
                .build());
        requests.onCompleted();
        received.awaitEnd();
        return received.messages().get(0).getResults(0).getError();
    }

    private static ErrorCode fetch(ManagedChannel leader, String topicId) {
        Received<FetchResponse> received = new Received<>();
        var requests = FetchServiceGrpc.newStub(leader).fetch(received);
        requests.onNext(FetchRequest.newBuilder()
                .addPartitions(FetchPartition.newBuilder()
                        .setTopic("checked")
                        .setTopicId(topicId)
                        .setCurrentLeaderEpoch(-1)
                        .setLastFetchedEpoch(-1))
                .build());
        requests.onCompleted();
        received.awaitEnd();
        return received.messages().get(0).getResults(0).getError();
    }

    private static ErrorCode lookUp(ManagedChannel leader, String topicId, ListOffsetsPartition.Position position) {
        return FetchServiceGrpc.newBlockingStub(leader)
                .listOffsets(ListOffsetsRequest.newBuilder()
                        .addPartitions(ListOffsetsPartition.newBuilder()
                                .setTopic("checked")
                                .setTopicId(topicId)
                                .setCurrentLeaderEpoch(-1)
                                .setPosition(position))
                        .build())
                .getResults(0)
                .getError();
    }
}
