package io.tidemark.server.kafka.data;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.core.buffer.internal.FileRanges;
import io.tidemark.core.log.LeaderEpochs;
import io.tidemark.kafka.wire.KafkaError;
import io.tidemark.kafka.wire.messages.Absent;
import io.tidemark.kafka.wire.messages.FetchMessages;
import io.tidemark.kafka.wire.messages.FetchMessages.ForgottenTopic;
import io.tidemark.kafka.wire.messages.FetchMessages.Partition;
import io.tidemark.kafka.wire.messages.FetchMessages.PartitionResult;
import io.tidemark.kafka.wire.messages.FetchMessages.Request;
import io.tidemark.kafka.wire.messages.FetchMessages.Response;
import io.tidemark.kafka.wire.messages.FetchMessages.Topic;
import io.tidemark.model.Access;
import io.tidemark.model.ErrorCode;
import io.tidemark.model.Isolation;
import io.tidemark.model.TopicId;
import io.tidemark.model.TopicPartition;
import io.tidemark.replication.fetch.ConsumerFetch;
import io.tidemark.replication.partition.OffsetLookup;
import io.tidemark.server.api.FetchPort;
import io.tidemark.server.kafka.ConnectionState;
import io.tidemark.server.kafka.common.RecordingExchange;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The protocol of sessions, over partitions whose state the test sets. A response has room for the records of one partition. */
final class SessionFetchesTest {
    private static final int BY_NAME = 12;
    private static final int BY_ID = 13;

    private final DataRig rig = new DataRig(false);
    private final Map<Integer, Replica> replicas = new HashMap<>();
    private final List<ConsumerFetch.Request> reads = new ArrayList<>();

    private static final class Replica {
        long highWatermark;
        long lastStableOffset;
        long logStartOffset;
        int leaderEpoch = DataRig.EPOCH;
        ErrorCode error = ErrorCode.NONE;
        LeaderEpochs.EpochEnd diverging;
    }

    /** One connection, whose client counts epochs as it should. */
    private final class Client {
        final ConnectionState connection = new ConnectionState();
        int version;
        int id;
        int epoch;
        int isolationLevel;

        Client(int version) {
            this.version = version;
        }

        Response open(int... indexes) {
            epoch = 0;
            Response response = fetch(topic(0, indexes));
            id = response.sessionId();
            return response;
        }

        Response fetch(Topic... topics) {
            return send(id, epoch++, List.of(topics), List.of());
        }

        Response forget(Integer... indexes) {
            Topic topic = topic(0);
            return send(
                    id,
                    epoch++,
                    List.of(),
                    List.of(new ForgottenTopic(topic.topic(), topic.topicId(), List.of(indexes))));
        }

        Response send(int sessionId, int sessionEpoch, List<Topic> topics, List<ForgottenTopic> forgotten) {
            RecordingExchange<Response> exchange = start(sessionId, sessionEpoch, topics, forgotten);
            rig.scheduler.advance(Duration.ofSeconds(1));
            return exchange.response();
        }

        RecordingExchange<Response> startWaiting() {
            RecordingExchange<Response> exchange = start(id, epoch++, List.of(), List.of());
            rig.scheduler.advance(Duration.ofMillis(499));
            assertThat(exchange.responses).isEmpty();
            return exchange;
        }

        RecordingExchange<Response> start(
                int sessionId, int sessionEpoch, List<Topic> topics, List<ForgottenTopic> forgotten) {
            rig.connection = connection;
            return rig.send(
                    FetchMessages.API,
                    version,
                    new Request(-1, 500, 1, 100, isolationLevel, sessionId, sessionEpoch, topics, forgotten, ""));
        }

        Topic topic(long offset, int... indexes) {
            return new Topic(
                    version == BY_ID ? "" : "t",
                    version == BY_ID ? DataRig.ID.toUuid() : Absent.TOPIC_ID,
                    IntStream.of(indexes)
                            .mapToObj(index -> new Partition(index, DataRig.EPOCH, offset, -1, -1, 50))
                            .toList());
        }
    }

    @BeforeEach
    void playTheHandler() {
        rig.fetches = (request, done) -> {
            reads.add(request);
            List<ConsumerFetch.Result> results = new ArrayList<>();
            boolean hasRoom = true;
            for (ConsumerFetch.Entry entry : request.entries()) {
                ConsumerFetch.Result result = read(entry, request.isolation(), hasRoom);
                hasRoom &= !result.batches().hasRemaining();
                results.add(result);
            }
            done.accept(results);
            return () -> {};
        };
    }

    @ParameterizedTest
    @ValueSource(ints = {7, BY_NAME, BY_ID})
    void shouldSendAllPartitionsOnceAndThenOnlyNews(int version) {
        Client client = new Client(version);

        assertThat(describe(client.open(0, 1, 2, 3, 4))).containsExactly("0", "1", "2", "3", "4");
        assertThat(client.id).isPositive();
        assertThat(client.fetch()).isEqualTo(new Response(KafkaError.NONE, client.id, List.of(), List.of()));

        change(0, replica -> replica.highWatermark = 1);
        change(1, replica -> replica.logStartOffset = 1);
        change(2, replica -> replica.lastStableOffset = 1);
        change(3, replica -> replica.diverging = new LeaderEpochs.EpochEnd(1, 0));
        assertThat(describe(client.fetch())).containsExactly("0 records", "1", "2", "3");
        assertThat(describe(client.fetch())).as("until the client moves on").containsExactly("3", "0 records");
        assertThat(describe(client.fetch(client.topic(1, 0)))).containsExactly("3");
    }

    @Test
    void shouldRepeatAnErrorAndReportItsEnd() {
        Client client = new Client(BY_NAME);
        client.open(0, 1);
        client.fetch();

        change(1, replica -> replica.error = ErrorCode.NOT_LEADER_OR_FOLLOWER);
        assertThat(client.fetch().nodeEndpoints()).containsExactly(DataRig.BROKER_2);
        assertThat(describe(client.fetch())).containsExactly("1 NOT_LEADER_OR_FOLLOWER");
        replica(1).error = ErrorCode.NONE;

        assertThat(describe(client.fetch())).containsExactly("1");
        assertThat(describe(client.fetch())).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(ints = {BY_NAME, BY_ID})
    void shouldAddAndForgetPartitionsAndEndWithTheLastOne(int version) {
        Client client = new Client(version);
        client.open(0);

        assertThat(describe(client.fetch(client.topic(0, 1, -1))))
                .containsExactly("1", "-1 UNKNOWN_TOPIC_OR_PARTITION");
        assertThat(gauge("session.partitions")).isEqualTo(3);
        change(0, replica -> replica.highWatermark = 1);
        assertThat(describe(client.forget(0, -1, 77))).isEmpty();
        assertThat(client.forget(1)).isEqualTo(new Response(KafkaError.NONE, 0, List.of(), List.of()));

        assertThat(client.fetch().errorCode()).isEqualTo(KafkaError.FETCH_SESSION_ID_NOT_FOUND);
        assertHoldsNothing();
    }

    @ParameterizedTest
    @CsvSource({
        "12, 1, 1, 12, FETCH_SESSION_ID_NOT_FOUND",
        "12, 0, 2, 12, INVALID_FETCH_SESSION_EPOCH",
        "12, 0, -2, 12, INVALID_FETCH_SESSION_EPOCH",
        "12, 0, 1, 13, FETCH_SESSION_TOPIC_ID_ERROR",
        "13, 0, 1, 12, FETCH_SESSION_TOPIC_ID_ERROR"
    })
    void shouldRefuseAWrongRequestAndKeepTheSession(int opened, int idError, int epoch, int version, KafkaError error) {
        Client client = new Client(opened);
        client.open(0);

        client.version = version;
        assertThat(client.send(client.id ^ idError, epoch, List.of(), List.of()))
                .isEqualTo(new Response(error, 0, List.of(), List.of()));

        client.version = opened;
        assertThat(client.fetch().sessionId()).isEqualTo(client.id);
    }

    @Test
    void shouldNotFindASessionFromAnotherConnection() {
        Client client = new Client(BY_NAME);
        client.open(0);

        assertThat(new Client(BY_NAME).send(client.id, 1, List.of(), List.of()).errorCode())
                .isEqualTo(KafkaError.FETCH_SESSION_ID_NOT_FOUND);
    }

    @Test
    void shouldCloseOnlyTheSessionThatARequestNames() {
        Client client = new Client(BY_NAME);
        client.open(0);
        List<Topic> other = List.of(client.topic(0, 1));

        assertThat(client.send(0, -1, other, List.of()).sessionId()).isZero();
        assertThat(gauge("sessions")).isEqualTo(1);
        Response last = client.send(client.id, -1, other, List.of());

        assertThat(describe(last)).containsExactly("1");
        assertThat(last.sessionId()).isZero();
        assertHoldsNothing();
    }

    @Test
    void shouldFollowTheGreatestEpochWithOne() {
        assertThat(ConsumerSession.epochAfter(Integer.MAX_VALUE - 1)).isEqualTo(Integer.MAX_VALUE);
        assertThat(ConsumerSession.epochAfter(Integer.MAX_VALUE)).isEqualTo(1);
    }

    /** sarama 1.26 asked for a new session with every fetch, and filled Kafka's cache. */
    @Test
    void shouldKeepOneSessionForAClientThatOpensOneWithEveryFetch() {
        Client client = new Client(BY_NAME);
        client.open(0, 1);
        long usedBytes = rig.requestBytes.used();

        for (int i = 0; i < 100; i++) {
            client.id = 0;
            client.open(0, 1);
        }

        assertThat(gauge("sessions")).isEqualTo(1);
        assertThat(rig.requestBytes.used()).isPositive().isEqualTo(usedBytes);
        client.connection.replace(null);
        assertHoldsNothing();
    }

    /** In KAFKA-9137 sessions that were in use were evicted for new ones. */
    @Test
    void shouldDeclineANewSessionWithoutRoomAndEvictNone() {
        int[] many = IntStream.range(0, DataRig.REQUEST_BYTES / 3 / 512).toArray();
        Client first = new Client(BY_NAME);
        Client second = new Client(BY_NAME);
        first.open(many);

        Response declined = second.open(many);

        assertThat(declined.sessionId()).isZero();
        assertThat(describe(declined)).hasSize(many.length);
        assertThat(first.fetch().sessionId()).isPositive().isEqualTo(first.id);
        assertThat(rig.registry
                        .get("tidemark.kafka.fetch.sessions.declined")
                        .counter()
                        .count())
                .isEqualTo(1);
        first.forget(IntStream.range(1, many.length).boxed().toArray(Integer[]::new));
        assertThat(second.open(many).sessionId()).isPositive();
    }

    @Test
    void shouldCloseASessionThatOutgrowsTheRoom() {
        Client client = new Client(BY_NAME);
        client.open(0);

        Response response = client.fetch(client.topic(
                0, IntStream.range(0, DataRig.REQUEST_BYTES / 1_024).toArray()));

        assertThat(response.errorCode()).isEqualTo(KafkaError.FETCH_SESSION_ID_NOT_FOUND);
        assertHoldsNothing();
    }

    /** In KAFKA-9401 all fetches waited for the lock of one cache. */
    @Test
    void shouldServeOtherSessionsWhileOneIsInTheMiddleOfARequest() {
        Client slow = new Client(BY_NAME);
        Client other = new Client(BY_NAME);
        slow.open(0);
        FetchPort handler = rig.fetches;
        rig.fetches = (request, done) -> {
            rig.fetches = handler;
            CompletableFuture<Response> served = new CompletableFuture<>();
            new Thread(() -> served.complete(other.open(1)), "other-connection").start();
            assertThat(served).succeedsWithin(Duration.ofSeconds(30));
            return handler.fetch(request, done);
        };

        assertThat(slow.fetch(slow.topic(0, 0)).sessionId()).isEqualTo(slow.id);
        assertThat(other.id).isPositive();
    }

    @Test
    void shouldSendAPartitionWhoseOnlyNewsIsAFileRange() {
        ByteBuffer standIn = ByteBuffer.allocate(0);
        rig.fetches = (request, done) -> {
            assertThat(request.lease().ranges()).isNotSameAs(FileRanges.REFUSED);
            TopicPartition partition = request.entries().get(0).partition();
            done.accept(List.of(new ConsumerFetch.Result(
                    partition, ErrorCode.NONE, "", 20, 0, standIn, null, -1, -1, 20, List.of(), 700)));
            return () -> {};
        };
        Client client = new Client(BY_NAME);
        client.open(0);

        FetchMessages.PartitionResult result =
                client.fetch(client.topic(5, 0)).responses().get(0).partitions().get(0);

        assertThat(result.records()).isSameAs(standIn);
        assertThat(result.fileBytes()).isEqualTo(700);
    }

    /** KAFKA-9338. */
    @Test
    void shouldCheckTheLeaderEpochOfAPartitionThatTheRequestDoesNotName() {
        Client client = new Client(BY_NAME);
        client.open(0, 1);
        client.fetch();

        change(0, replica -> replica.leaderEpoch++);

        assertThat(describe(client.fetch())).containsExactly("0 FENCED_LEADER_EPOCH");
    }

    /** KAFKA-13111. */
    @Test
    void shouldKeepThePartitionsOfADeletedTopicAndOfItsSuccessorApart() {
        Client client = new Client(BY_ID);
        Topic old = new Topic("", new TopicId(1, 2).toUuid(), client.topic(0, 0).partitions());
        client.id = client.fetch(old).sessionId();
        change(0, replica -> replica.highWatermark = 1);

        Response both = client.fetch(client.topic(0, 0));
        Response replaced = client.send(
                client.id, client.epoch, List.of(), List.of(new ForgottenTopic("", old.topicId(), List.of(0))));

        assertThat(describe(both)).containsExactly("0 UNKNOWN_TOPIC_ID", "0 records");
        assertThat(both.responses())
                .extracting(FetchMessages.TopicResult::topicId)
                .containsExactly(old.topicId(), DataRig.ID.toUuid());
        assertThat(describe(replaced)).containsExactly("0 records");
        assertThat(reads.get(reads.size() - 1).entries())
                .extracting(ConsumerFetch.Entry::topicId)
                .containsExactly(DataRig.ID);
    }

    /** KAFKA-12330. */
    @Test
    void shouldServePartitionsInTurnWhenEachFillsAResponse() {
        IntStream.range(0, 3).forEach(index -> change(index, replica -> replica.highWatermark = 100));
        Client client = new Client(BY_NAME);
        assertThat(describe(client.open(0, 1, 2))).containsExactly("0 records", "1", "2");

        for (int turn = 1; turn <= 6; turn++) {
            assertThat(describe(client.fetch(client.topic(turn, (turn - 1) % 3))))
                    .containsExactly(turn % 3 + " records");
        }
    }

    /** KAFKA-6946. */
    @Test
    void shouldKeepTheSessionAndTheRecordsOfAThrottledFetch() {
        Client client = new Client(BY_NAME);
        client.open(0, 1);
        rig.ends = (partition, id, which, epoch) -> new OffsetLookup.Found(1, 0);
        change(0, replica -> replica.highWatermark = 1);
        replica(0).error = ErrorCode.THROTTLED;

        Response throttled = client.fetch();
        replica(0).error = ErrorCode.NONE;

        assertThat(throttled.sessionId()).isEqualTo(client.id);
        assertThat(describe(throttled)).containsExactly("0");
        assertThat(describe(client.fetch())).containsExactly("0 records");
    }

    @ParameterizedTest
    @ValueSource(ints = {BY_NAME, BY_ID})
    void shouldReportARevokedRightForIdlePartitionsToo(int version) {
        Access read = Access.toTopic(Access.Operation.READ, "t");
        rig.restrictTo(read);
        Client client = new Client(version);
        client.open(0, 1);
        client.fetch();

        rig.restrictTo();
        change(0, replica -> replica.highWatermark = 1);
        assertThat(describe(client.fetch()))
                .containsExactly("0 TOPIC_AUTHORIZATION_FAILED", "1 TOPIC_AUTHORIZATION_FAILED");

        rig.restrictTo(read);
        assertThat(describe(client.fetch())).containsExactly("0 records", "1");
    }

    @ParameterizedTest
    @ValueSource(ints = {BY_NAME, BY_ID})
    void shouldNeitherReadNorAuthorizeIdlePartitions(int version) {
        rig.restrictTo(Access.toTopic(Access.Operation.READ, "t"));
        Client client = new Client(version);
        client.open(IntStream.range(0, 5_000).toArray());
        client.fetch();
        reads.clear();
        rig.policyReads = 0;

        RecordingExchange<Response> waiting = client.startWaiting();
        change(4_000, replica -> replica.highWatermark = 1);
        assertThat(describe(waiting.response())).containsExactly("4000 records");
        assertThat(describe(client.fetch(client.topic(1, 4_000)))).isEmpty();
        assertThat(describe(client.fetch())).isEmpty();

        assertThat(reads).extracting(read -> read.entries().size()).containsExactly(1, 1);
        assertThat(reads).extracting(ConsumerFetch.Request::minBytes).containsOnly(0);
        assertThat(rig.policyReads).isLessThan(20);
    }

    @Test
    void shouldWithholdRecordsIfTheRightIsRevokedDuringTheWait() {
        rig.restrictTo(Access.toTopic(Access.Operation.READ, "t"));
        Client client = new Client(BY_NAME);
        client.open(0);
        client.fetch();
        RecordingExchange<Response> waiting = client.startWaiting();

        rig.restrictTo();
        change(0, replica -> replica.highWatermark = 1);

        assertThat(describe(waiting.response())).containsExactly("0 TOPIC_AUTHORIZATION_FAILED");
        client.fetch();
        assertThat(rig.watches.size()).isZero();
    }

    @Test
    void shouldKeepWaitingBesideATopicThatDoesNotExist() {
        Client client = new Client(BY_ID);
        client.open(0);
        client.fetch(
                new Topic("", new TopicId(1, 2).toUuid(), client.topic(0, 7).partitions()));

        RecordingExchange<Response> waiting = client.startWaiting();
        change(0, replica -> replica.highWatermark = 1);

        assertThat(describe(waiting.response())).containsExactly("0 records", "7 UNKNOWN_TOPIC_ID");
    }

    // Fails if: a consumer that cannot pass the empty end of a log gets it again at once, for ever
    @Test
    void shouldLeaveTheWaitToAReadOfAllPartitionsIfTheConsumerDoesNotMoveOn() {
        Client client = new Client(BY_NAME);
        client.open(0, 1);
        client.fetch();
        change(0, replica -> replica.highWatermark = 1);
        reads.clear();

        client.fetch();
        client.fetch();
        client.fetch(client.topic(1, 0));

        assertThat(reads).extracting(read -> read.entries().size()).containsExactly(1, 2, 1);
        assertThat(reads).extracting(ConsumerFetch.Request::minBytes).containsExactly(0, 1, 0);
    }

    @Test
    void shouldFindRecordsThatAnotherIsolationLevelMayRead() {
        Client client = new Client(BY_NAME);
        client.isolationLevel = 1;
        client.open(0);
        change(0, replica -> replica.highWatermark = 1);
        assertThat(describe(client.fetch())).containsExactly("0");
        assertThat(describe(client.fetch())).isEmpty();

        client.isolationLevel = 0;

        assertThat(describe(client.fetch())).containsExactly("0 records");
    }

    @Test
    void shouldEndTheWaitAndTheWatchesWithTheConnection() {
        Client client = new Client(BY_NAME);
        client.open(0);
        client.fetch();
        RecordingExchange<Response> waiting = client.startWaiting();

        waiting.disconnect();
        rig.scheduler.advance(Duration.ofSeconds(1));

        assertThat(waiting.responses).isEmpty();
        assertHoldsNothing();
    }

    private Replica replica(int index) {
        return replicas.computeIfAbsent(index, missing -> new Replica());
    }

    private void change(int index, Consumer<Replica> change) {
        change.accept(replica(index));
        rig.watches.changed(new TopicPartition("t", index));
    }

    private ConsumerFetch.Result read(ConsumerFetch.Entry entry, Isolation isolation, boolean hasRoom) {
        TopicPartition partition = entry.partition();
        Replica replica = replica(partition.partition());
        boolean isFenced = entry.currentLeaderEpoch() >= 0 && entry.currentLeaderEpoch() < replica.leaderEpoch;
        ErrorCode error = isFenced ? ErrorCode.FENCED_LEADER_EPOCH : replica.error;
        long end = isolation == Isolation.READ_COMMITTED ? replica.lastStableOffset : replica.highWatermark;
        boolean hasRecords = hasRoom && error == ErrorCode.NONE && entry.fetchOffset() < end;
        return new ConsumerFetch.Result(
                partition,
                error,
                "",
                replica.highWatermark,
                replica.logStartOffset,
                ByteBuffer.allocate(hasRecords ? 9 : 0),
                replica.diverging,
                -1,
                -1,
                replica.lastStableOffset,
                List.of());
    }

    /** Each partition's index, with "records" or its error. */
    private static List<String> describe(Response response) {
        assertThat(response.errorCode()).isEqualTo(KafkaError.NONE);
        return response.responses().stream()
                .flatMap(topic -> topic.partitions().stream())
                .map(SessionFetchesTest::describe)
                .toList();
    }

    private static String describe(PartitionResult result) {
        return result.partitionIndex()
                + (result.errorCode() == KafkaError.NONE ? "" : " " + result.errorCode())
                + (result.records().hasRemaining() ? " records" : "");
    }

    private double gauge(String name) {
        return rig.registry.get("tidemark.kafka.fetch." + name).gauge().value();
    }

    private void assertHoldsNothing() {
        assertThat(gauge("sessions")).isZero();
        assertThat(gauge("session.partitions")).isZero();
        assertThat(rig.requestBytes.used()).isZero();
        assertThat(rig.watches.size()).isZero();
    }
}
