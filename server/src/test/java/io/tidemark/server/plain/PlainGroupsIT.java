package io.tidemark.server.plain;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import io.tidemark.server.Received;
import io.tidemark.wire.v1.DescribeGroupRequest;
import io.tidemark.wire.v1.DescribeGroupResponse;
import io.tidemark.wire.v1.ErrorCode;
import io.tidemark.wire.v1.FindCoordinatorRequest;
import io.tidemark.wire.v1.GroupServiceGrpc;
import io.tidemark.wire.v1.GroupSubscription;
import io.tidemark.wire.v1.PlainServiceGrpc;
import io.tidemark.wire.v1.PublishRequest;
import io.tidemark.wire.v1.QueueAck;
import io.tidemark.wire.v1.QueueSubscription;
import io.tidemark.wire.v1.StartAt;
import io.tidemark.wire.v1.SubscribeGroupRequest;
import io.tidemark.wire.v1.SubscribeGroupResponse;
import io.tidemark.wire.v1.SubscribeQueueRequest;
import io.tidemark.wire.v1.SubscribeQueueResponse;
import io.tidemark.wire.v1.SubscribeResponse;
import io.tidemark.wire.v1.TopicPartition;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;

/** {@code SubscribeGroup} and {@code SubscribeQueue} on three brokers. A session outlasts the test's patience, so each handover is one by leaving. */
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
final class PlainGroupsIT {
    private static final Duration PATIENCE = Duration.ofSeconds(30);
    private static final int PARTITIONS = 4;

    private static ThreeBrokers brokers;

    @BeforeAll
    static void start(@TempDir Path directory) throws Exception {
        brokers = new ThreeBrokers(
                directory,
                Map.of(
                        "offsets.topic.num.partitions",
                        "3",
                        "transaction.state.log.num.partitions",
                        "3",
                        "group.consumer.heartbeat.interval.ms",
                        "100"));
    }

    @AfterAll
    static void stop() {
        brokers.close();
    }

    /** A caller that notes its partitions and values. */
    private static final class Caller implements StreamObserver<SubscribeGroupResponse> {
        private final Set<TopicPartition> owned = ConcurrentHashMap.newKeySet();
        private final List<String> values = new CopyOnWriteArrayList<>();
        private final Map<Integer, Long> committed = new ConcurrentHashMap<>();
        private final boolean acks;
        private final StreamObserver<SubscribeGroupRequest> requests;
        private volatile boolean lost;
        private volatile String memberId = "";
        private volatile @Nullable Status end;

        Caller(int broker, GroupSubscription.Builder start, boolean acks) {
            this.acks = acks;
            synchronized (this) {
                requests = PlainServiceGrpc.newStub(brokers.channel(broker)).subscribeGroup(this);
                requests.onNext(
                        SubscribeGroupRequest.newBuilder().setStart(start).build());
            }
        }

        @Override
        public synchronized void onNext(SubscribeGroupResponse response) {
            owned.addAll(response.getAssigned().getPartitionsList());
            response.getRevoked().getPartitionsList().forEach(owned::remove);
            response.getCommitted()
                    .getOffsetsList()
                    .forEach(each -> committed.put(each.getPartition(), each.getNextOffset()));
            if (response.getRevoked().getLost()) {
                lost = true;
            }
            if (response.hasAssigned()) {
                memberId = response.getAssigned().getMemberId();
            }
            SubscribeResponse records = response.getRecords();
            records.getRecordsList()
                    .forEach(record -> values.add(record.getValue().toStringUtf8()));
            if (acks && response.hasRecords()) {
                SubscribeGroupRequest.Builder ack = SubscribeGroupRequest.newBuilder();
                ack.getAckBuilder()
                        .setTopic(records.getTopic())
                        .setPartition(records.getPartition())
                        .setNextOffset(records.getNextOffset());
                requests.onNext(ack.build());
            }
        }

        @Override
        public void onError(Throwable cause) {
            end = Status.fromThrowable(cause);
        }

        @Override
        public void onCompleted() {
            end = Status.OK;
        }

        Status awaitEnd() {
            until(() -> end != null);
            return end;
        }

        void close() {
            synchronized (this) {
                requests.onCompleted();
            }
            assertThat(awaitEnd()).isEqualTo(Status.OK);
        }
    }

    private static void until(Callable<Boolean> condition) {
        await().atMost(PATIENCE).pollInterval(Duration.ofMillis(20)).until(condition);
    }

    /** Creates the topics; the group has the name of the first. */
    private static GroupSubscription.Builder groupOf(String... topics) {
        for (String topic : topics) {
            until(() -> brokers.createTopic(topic, PARTITIONS) == ErrorCode.ERROR_CODE_NONE);
        }
        return GroupSubscription.newBuilder().setGroup(topics[0]).addAllTopics(List.of(topics));
    }

    /** One record to each partition; returns their values. */
    private static List<String> publish(int broker, String topic, String label) {
        List<String> values = new CopyOnWriteArrayList<>();
        for (int partition = 0; partition < PARTITIONS; partition++) {
            values.add(label + partition);
            PlainServiceGrpc.newBlockingStub(brokers.channel(broker))
                    .withDeadlineAfter(PATIENCE.toSeconds(), TimeUnit.SECONDS)
                    .publish(PublishRequest.newBuilder()
                            .setTopic(topic)
                            .setPartition(partition)
                            .setValue(ByteString.copyFromUtf8(label + partition))
                            .build());
        }
        return values;
    }

    private static int coordinator(String group) {
        return GroupServiceGrpc.newBlockingStub(brokers.channel(1))
                .findCoordinator(
                        FindCoordinatorRequest.newBuilder().setGroup(group).build())
                .getCoordinator()
                .getId();
    }

    private static List<DescribeGroupResponse.Member> members(String group) {
        DescribeGroupResponse described = GroupServiceGrpc.newBlockingStub(brokers.channel(coordinator(group)))
                .describeGroup(DescribeGroupRequest.newBuilder().setGroup(group).build());
        assertThat(described.getError()).isEqualTo(ErrorCode.ERROR_CODE_NONE);
        return described.getMembersList();
    }

    @Test
    void shouldWorkOnAQueue() {
        groupOf("jobs");
        List<String> values = publish(1, "jobs", "job");
        Received<SubscribeQueueResponse> received = new Received<>();
        StreamObserver<SubscribeQueueRequest> requests = work("jobs", received);
        Supplier<List<SubscribeQueueResponse.Delivery>> deliveries = () -> received.messages().stream()
                .flatMap(each -> each.getDeliveriesList().stream())
                .toList();

        for (int i = 0; i <= PARTITIONS; i++) {
            int count = i + 1;
            until(() -> deliveries.get().size() == count);
            SubscribeQueueRequest.Builder ack = SubscribeQueueRequest.newBuilder();
            ack.getAckBuilder()
                    .setDeliveryId(deliveries.get().get(i).getDeliveryId())
                    .setOutcome(i == 0 ? QueueAck.Outcome.OUTCOME_RELEASE : QueueAck.Outcome.OUTCOME_ACCEPT);
            requests.onNext(ack.build());
        }
        requests.onCompleted();
        received.awaitEnd();

        assertThat(received.failure()).isNull();
        assertThat(deliveries.get())
                .map(each -> each.getRecord().getValue().toStringUtf8())
                .hasSameElementsAs(values);
        assertThat(deliveries.get())
                .map(SubscribeQueueResponse.Delivery::getDeliveryCount)
                .containsExactlyInAnyOrder(1, 1, 1, 1, 2);
        assertThat(received.messages().stream().flatMap(each -> each.getConfirmationsList().stream()))
                .hasSize(PARTITIONS + 1)
                .allMatch(each -> each.getError() == ErrorCode.ERROR_CODE_NONE);

        Received<SubscribeQueueResponse> refused = new Received<>();
        work("no-jobs", refused);
        refused.awaitEnd();
        assertThat(refused.failure()).hasMessageStartingWith("NOT_FOUND");
    }

    private static StreamObserver<SubscribeQueueRequest> work(String topic, Received<SubscribeQueueResponse> received) {
        var requests = PlainServiceGrpc.newStub(brokers.channel(2)).subscribeQueue(received);
        requests.onNext(SubscribeQueueRequest.newBuilder()
                .setStart(QueueSubscription.newBuilder().setGroup(topic).addTopics(topic))
                .build());
        return requests;
    }

    @Test
    void shouldSharePartitionsOfSeveralTopicsAndResumeAfterTheAcks() {
        GroupSubscription.Builder group = groupOf("orders", "refunds");
        Caller first = new Caller(1, group.setClientId("billing"), true);
        publish(1, "orders", "old");
        until(() -> first.values.size() == PARTITIONS);
        Caller second = new Caller(2, group.clearClientId(), true);
        until(() -> first.owned.size() == PARTITIONS && second.owned.size() == PARTITIONS);
        assertThat(members("orders"))
                .extracting(DescribeGroupResponse.Member::getClientId)
                .containsExactlyInAnyOrder("billing@127.0.0.1", "plain@127.0.0.1");

        publish(3, "orders", "order");
        publish(3, "refunds", "refund");
        until(() -> first.values.size() + second.values.size() >= 3 * PARTITIONS);
        first.close();
        second.close();
        assertThat(second.values).hasSize(PARTITIONS);
        assertThat(Stream.concat(first.values.stream(), second.values.stream())).doesNotHaveDuplicates();
        assertThat(members("orders")).isEmpty();

        List<String> later = publish(1, "orders", "later");
        Caller third = new Caller(3, group, true);
        until(() -> third.values.containsAll(later));
        third.close();
        assertThat(third.values).hasSize(PARTITIONS);
    }

    @Test
    void shouldGiveUnacknowledgedRecordsToTheNextOwnerEvenWhenItStartsAtTheEnd() {
        GroupSubscription.Builder group = groupOf("stuck")
                .setRevokeTimeoutMs(200)
                .setFrom(StartAt.newBuilder().setEdge(StartAt.Edge.EDGE_LATEST));
        publish(1, "stuck", "before");
        Caller silent = new Caller(1, group, false);
        until(() -> silent.committed.size() == PARTITIONS);
        List<String> values = publish(1, "stuck", "after");
        until(() -> silent.values.size() == PARTITIONS);

        Caller next = new Caller(2, group, true);
        until(() -> next.values.size() == PARTITIONS / 2);
        silent.requests.onError(Status.CANCELLED.asRuntimeException());

        until(() -> next.values.size() >= PARTITIONS);
        next.close();
        assertThat(next.values).containsExactlyInAnyOrderElementsOf(values);
    }

    @Test
    void shouldRemoveThePreviousMember() {
        GroupSubscription.Builder group = groupOf("replaced");
        Caller old = new Caller(1, group, false);
        List<String> values = publish(1, "replaced", "value");
        until(() -> old.values.size() == PARTITIONS);

        Caller next = new Caller(2, group.setPreviousMemberId(old.memberId), true);

        until(() -> old.lost);
        old.close();
        until(() -> next.values.containsAll(values));
        next.close();
    }

    @Test
    void shouldEndWithNotFoundForAMissingOrDeletedTopic() {
        GroupSubscription.Builder group = groupOf("doomed");
        Caller caller = new Caller(1, group, true);
        Caller typo = new Caller(1, group.addTopics("dommed"), true);
        assertThat(typo.awaitEnd().getCode()).isEqualTo(Status.Code.NOT_FOUND);
        assertThat(typo.awaitEnd().getDescription()).contains("dommed");
        until(() -> caller.committed.size() == PARTITIONS);

        brokers.deleteTopic("doomed");

        assertThat(caller.awaitEnd().getCode()).isEqualTo(Status.Code.NOT_FOUND);
        assertThat(members("doomed")).isEmpty();
    }

    /** The broker is the coordinator, serves one caller, and hands no leadership over. PythonExampleIT has a SIGKILL. */
    @Test
    @Order(Integer.MAX_VALUE)
    void shouldContinueWhenTheCoordinatorsBrokerGoes() {
        GroupSubscription.Builder group = groupOf("failover");
        until(() -> coordinator("failover") > 0);
        int victim = coordinator("failover");
        int other = brokers.otherThan(victim);
        Caller doomed = new Caller(victim, group, true);
        Caller survivor = new Caller(other, group, true);
        until(() -> doomed.owned.size() == PARTITIONS / 2 && survivor.owned.size() == PARTITIONS / 2);
        publish(other, "failover", "before");
        until(() -> doomed.values.size() + survivor.values.size() == PARTITIONS);
        until(() ->
                doomed.committed.values().stream().filter(offset -> offset == 1).count() == PARTITIONS / 2);

        brokers.stop(victim);
        List<String> after = publish(other, "failover", "after");

        until(() -> survivor.values.containsAll(after));
        survivor.close();
        assertThat(survivor.lost).isFalse();
        assertThat(survivor.values).doesNotHaveDuplicates().doesNotContainAnyElementsOf(doomed.values);
        assertThat(survivor.committed)
                .hasSize(PARTITIONS)
                .allSatisfy((partition, offset) -> assertThat(offset).isEqualTo(2));
    }
}
