package io.tidemark.server.kafka.share;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.core.buffer.ReadBufferPool;
import io.tidemark.core.buffer.ReadLease;
import io.tidemark.core.testkit.ManualClock;
import io.tidemark.core.testkit.ManualScheduler;
import io.tidemark.groups.PartitionId;
import io.tidemark.groups.share.Acknowledgement;
import io.tidemark.groups.share.Acknowledgement.Type;
import io.tidemark.groups.share.Acquired;
import io.tidemark.kafka.wire.KafkaError;
import io.tidemark.kafka.wire.messages.LeaderIdAndEpoch;
import io.tidemark.kafka.wire.messages.NodeEndpoint;
import io.tidemark.kafka.wire.messages.ShareAcknowledgeMessages.Batch;
import io.tidemark.kafka.wire.messages.ShareAcknowledgeMessages.Partition;
import io.tidemark.kafka.wire.messages.ShareAcknowledgeMessages.Topic;
import io.tidemark.kafka.wire.messages.ShareFetchMessages;
import io.tidemark.kafka.wire.messages.ShareFetchMessages.PartitionResult;
import io.tidemark.kafka.wire.messages.ShareFetchMessages.Response;
import io.tidemark.model.BrokerPolicy;
import io.tidemark.model.BrokerRegistration;
import io.tidemark.model.Endpoint;
import io.tidemark.model.ErrorCode;
import io.tidemark.model.Movement;
import io.tidemark.model.PartitionState;
import io.tidemark.model.TopicId;
import io.tidemark.model.TopicPartition;
import io.tidemark.model.TopicState;
import io.tidemark.runtime.Cancellable;
import io.tidemark.server.api.Caller;
import io.tidemark.server.api.MetadataApi;
import io.tidemark.server.api.PartError;
import io.tidemark.server.api.ShareApi;
import io.tidemark.server.api.SharePort;
import io.tidemark.server.kafka.Route;
import io.tidemark.server.kafka.common.RecordingExchange;
import io.tidemark.server.metadata.ClusterView;
import java.nio.ByteBuffer;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The routes of broker 1, over a port that records. Broker 2 leads the only partition. */
final class ShareRoutesTest {
    private static final TopicId TOPIC = new TopicId(7, 7);
    private static final PartitionId FIRST = new PartitionId(TOPIC, 0);

    private final ManualScheduler scheduler = new ManualScheduler(new ManualClock());
    private final Port port = new Port();
    private final List<Route<?, ?>> routes = ShareRoutes.routes(
            new ShareApi(port), new MetadataApi(ShareRoutesTest::view, "cluster", 1, Map.of(), null), scheduler);

    private static final class Port implements SharePort {
        final ReadLease lease = new ReadBufferPool(0).lease();
        List<Part> parts = List.of();
        ErrorCode error = ErrorCode.NONE;
        Request last;
        Object closed;
        int releases;

        @Override
        public Cancellable exchange(Caller caller, Request request, Consumer<Result> callback) {
            last = request;
            callback.accept(new Result(error, "why", 30_000, parts, lease, () -> releases++));
            return () -> {};
        }

        @Override
        public void onClosed(Object connection) {
            closed = connection;
        }
    }

    @Test
    void shouldJoinAdjacentOffsetsOfOneType() {
        fetch(true, acknowledging(0, new Batch(3, 8, List.of(1, 1, 0, 2, 3, 3)), new Batch(10, 99, List.of(4))));

        assertThat(port.last.acknowledgements().get(FIRST))
                .containsExactly(
                        new Acknowledgement(3, 4, Type.ACCEPT),
                        new Acknowledgement(5, 5, Type.GAP),
                        new Acknowledgement(6, 6, Type.RELEASE),
                        new Acknowledgement(7, 8, Type.REJECT),
                        new Acknowledgement(10, 99, Type.RENEW));
        assertThat(port.last.fetch().maxRecords())
                .as("a renewal fetches nothing")
                .isZero();
    }

    @Test
    void shouldApplyNothingOfAPartitionWithABadRangeAndAllOfAnother() {
        Batch good = new Batch(0, 0, List.of(1));
        int tooMany = Acknowledgements.MAX_RANGES;
        for (Batch bad : List.of(
                new Batch(1, 1, List.of()),
                new Batch(1, 3, List.of(1, 1)),
                new Batch(1, 1, List.of(-1)),
                new Batch(1, 1, List.of(4)),
                new Batch(1, 1, List.of(5)),
                new Batch(2, 1, List.of(1)),
                new Batch(0, 1, List.of(1)),
                new Batch(Long.MAX_VALUE, Long.MIN_VALUE, List.of(1, 2)),
                new Batch(
                        1,
                        tooMany,
                        IntStream.range(0, tooMany).mapToObj(i -> 1 + i % 2).toList()))) {
            var exchange = fetch(false, acknowledging(0, good), acknowledging(1, good, bad));

            assertThat(port.last.acknowledgements()).containsOnlyKeys(FIRST);
            assertThat(port.last.fetch().maxWaitMs()).isZero();
            assertThat(partitions(exchange))
                    .extracting(PartitionResult::acknowledgeErrorCode)
                    .containsExactly(KafkaError.NONE, KafkaError.INVALID_REQUEST);
        }
    }

    @Test
    void shouldHandTheBatchesToTheConnectionAndEndItsSessionsWhenItCloses() {
        port.parts =
                List.of(new SharePort.Part(FIRST, null, null, ByteBuffer.allocate(9), List.of(new Acquired(1, 2, 3))));

        var exchange = fetch(false);

        assertThat(partitions(exchange).get(0).acquiredRecords())
                .containsExactly(new ShareFetchMessages.AcquiredRecords(1, 2, 3));
        assertThat(exchange.lease).isSameAs(port.lease);
        assertThat(port.releases).isOne();
        assertThat(port.closed).isNull();
        exchange.disconnect();
        assertThat(port.closed).isSameAs(port.last.member().connection());
    }

    @Test
    void shouldNameTheNewLeaderAtOnce() {
        fail(FIRST, ErrorCode.NOT_LEADER_OR_FOLLOWER);

        var exchange = fetch(false);

        assertThat(partitions(exchange).get(0).currentLeader()).isEqualTo(new LeaderIdAndEpoch(2, 5));
        assertThat(exchange.response().nodeEndpoints()).containsExactly(new NodeEndpoint(2, "kafka2", 9092, null));
    }

    @Test
    void shouldPauseBeforeAnErrorThatWouldRecur() {
        fail(new PartitionId(new TopicId(8, 8), 0), ErrorCode.UNKNOWN_TOPIC_OR_PARTITION);
        var unknown = fetch(false);
        port.error = ErrorCode.THROTTLED;
        var full = fetch(false);
        port.error = ErrorCode.FETCH_SESSION_ID_NOT_FOUND;
        assertThat(fetch(false).response().errorCode()).isEqualTo(KafkaError.SHARE_SESSION_NOT_FOUND);
        assertThat(unknown.responses).isEmpty();
        assertThat(full.responses).isEmpty();

        scheduler.advance(ShareRoutes.RETRY_PAUSE);

        assertThat(partitions(unknown).get(0).errorCode()).isEqualTo(KafkaError.UNKNOWN_TOPIC_ID);
        assertThat(full.response().errorCode()).isEqualTo(KafkaError.SHARE_SESSION_LIMIT_REACHED);
        assertThat(full.warnings).containsExactly("why");
    }

    /** The codes are those that Java's ShareFetchCollector only logs. */
    @Test
    void shouldMakeJavasPollThrowOnlyForAMissingRightOrDamagedData() {
        Set<KafkaError> logged = EnumSet.of(
                KafkaError.NONE,
                KafkaError.NOT_LEADER_OR_FOLLOWER,
                KafkaError.KAFKA_STORAGE_ERROR,
                KafkaError.UNKNOWN_TOPIC_OR_PARTITION,
                KafkaError.UNKNOWN_SERVER_ERROR);

        assertThat(Stream.of(ErrorCode.values()).filter(error -> !logged.contains(ShareErrors.ofFetch(error))))
                .containsExactlyInAnyOrder(ErrorCode.AUTHORIZATION_FAILED, ErrorCode.CORRUPT_MESSAGE);
    }

    private void fail(PartitionId partition, ErrorCode error) {
        port.parts = List.of(
                new SharePort.Part(partition, new PartError(error, ""), null, ByteBuffer.allocate(0), List.of()));
    }

    private static Topic acknowledging(int index, Batch... batches) {
        return new Topic(TOPIC.toUuid(), List.of(new Partition(index, List.of(batches))));
    }

    private static List<PartitionResult> partitions(RecordingExchange<Response> exchange) {
        return exchange.response().responses().get(0).partitions();
    }

    @SuppressWarnings("unchecked") // A route has the types of its API.
    private RecordingExchange<Response> fetch(boolean renews, Topic... topics) {
        var request =
                new ShareFetchMessages.Request("g", "m", 1, 500, 1, 999, 9, 9, 0, renews, List.of(topics), List.of());
        RecordingExchange<Response> exchange = new RecordingExchange<>(2, Caller.ANONYMOUS);
        ((Route<ShareFetchMessages.Request, Response>) routes.get(0)).handler().handle(request, exchange);
        return exchange;
    }

    private static ClusterView view() {
        Endpoint address = new Endpoint("kafka2", 9092);
        var broker = new BrokerRegistration(2, 2, 2, address, address, address, "", List.of(), -1).withKafka(address);
        var partition = new PartitionState(
                TOPIC, new TopicPartition("t", 0), 2, 5, 0, List.of(1, 2), List.of(), List.of(), 1, 1, Movement.NONE);
        var topic = new TopicState("t", TOPIC, new TreeMap<>(), new TreeMap<>(Map.of(0, partition)));
        return new ClusterView(
                2, 1, new TreeMap<>(Map.of(2, broker)), new TreeMap<>(Map.of("t", topic)), BrokerPolicy.NONE);
    }
}
