package io.tidemark.server.kafka.groups;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import io.tidemark.core.testkit.ManualClock;
import io.tidemark.groups.GroupCoordinator;
import io.tidemark.groups.GroupError;
import io.tidemark.groups.GroupEvent;
import io.tidemark.groups.GroupEvent.GroupRequest;
import io.tidemark.groups.GroupRecord;
import io.tidemark.groups.Response;
import io.tidemark.kafka.wire.Api;
import io.tidemark.kafka.wire.KafkaError;
import io.tidemark.kafka.wire.WireReader;
import io.tidemark.kafka.wire.messages.Absent;
import io.tidemark.kafka.wire.messages.ConsumerGroupHeartbeatMessages;
import io.tidemark.kafka.wire.messages.DeleteGroupsMessages;
import io.tidemark.kafka.wire.messages.FindCoordinatorMessages;
import io.tidemark.kafka.wire.messages.JoinGroupMessages;
import io.tidemark.kafka.wire.messages.OffsetCommitMessages;
import io.tidemark.kafka.wire.messages.OffsetFetchMessages;
import io.tidemark.kafka.wire.messages.OffsetFetchMessages.GroupResult;
import io.tidemark.kafka.wire.messages.OffsetFetchMessages.PartitionResult;
import io.tidemark.kafka.wire.messages.OffsetFetchMessages.TopicResult;
import io.tidemark.model.Access;
import io.tidemark.model.Acl;
import io.tidemark.model.AclPolicy;
import io.tidemark.model.BrokerPolicy;
import io.tidemark.model.BrokerRegistration;
import io.tidemark.model.Endpoint;
import io.tidemark.model.ErrorCode;
import io.tidemark.model.Principal;
import io.tidemark.model.TopicId;
import io.tidemark.model.TopicPartition;
import io.tidemark.model.TopicState;
import io.tidemark.model.TxnMarker;
import io.tidemark.runtime.Cancellable;
import io.tidemark.server.api.BrokerApi;
import io.tidemark.server.api.Caller;
import io.tidemark.server.api.GroupApi;
import io.tidemark.server.api.MetadataApi;
import io.tidemark.server.kafka.ConnectionState;
import io.tidemark.server.kafka.Route;
import io.tidemark.server.kafka.common.RecordingExchange;
import io.tidemark.server.metadata.ClusterView;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** What the comparison with Kafka in kafka-tests cannot reach: a coordinator that is late, loading or elsewhere, and the bounds. */
final class GroupRoutesTest {
    private static final Response LOADING = new Response.Failed(GroupError.COORDINATOR_LOAD_IN_PROGRESS, "loading");
    private static final TopicId T = new TopicId(7, 7);
    private static final TopicId SECRET = new TopicId(8, 8);
    private static final TopicId DELETED = new TopicId(9, 9);
    private static final TopicPartition T0 = new TopicPartition("t", 0);

    private final List<GroupRequest> submitted = new ArrayList<>();
    private final List<Consumer<Response>> waiting = new ArrayList<>();
    private final List<GroupRequest> cancelled = new ArrayList<>();
    private final List<Route<?, ?>> routes = GroupRoutes.routes(
            new BrokerApi(
                    null,
                    null,
                    null,
                    new MetadataApi(GroupRoutesTest::view, "cluster", 1, Map.of(), null),
                    null,
                    null,
                    null,
                    null,
                    null,
                    new GroupApi(new WaitingCoordinator(), GroupRoutesTest::view, Runnable::run, null, () -> {}),
                    null,
                    null,
                    null),
            new ManualClock());
    private Caller caller = Caller.ANONYMOUS;
    private ConnectionState connection = new ConnectionState();

    @ParameterizedTest
    @EnumSource
    void shouldHaveACodeAndALabelForEveryError(GroupError error) {
        boolean isNormal = Set.of(GroupError.NONE, GroupError.MEMBER_ID_REQUIRED, GroupError.REBALANCE_IN_PROGRESS)
                .contains(error);

        assertThat(Codes.error(error)).hasToString(error.name());
        assertThat(Codes.outcome(error) == ErrorCode.NONE).isEqualTo(isNormal);
    }

    @ParameterizedTest
    @CsvSource({"1, NONE, 1, kafka1", "2, COORDINATOR_NOT_AVAILABLE, -1, ''", "3, COORDINATOR_NOT_AVAILABLE, -1, ''"})
    void shouldNameOnlyACoordinatorThatKafkaClientsCanReach(int broker, KafkaError error, int node, String host) {
        var exchange = send(FindCoordinatorMessages.API, 4, new FindCoordinatorMessages.Request(0, List.of("g")));
        waiting.get(0).accept(new Response.Located(broker));

        assertThat(exchange.response().coordinators().get(0))
                .extracting("errorCode", "nodeId", "host")
                .containsExactly(error, node, host);
    }

    @Test
    void shouldRespondInTheRequestsOrderOnceEveryGroupHasAResult() {
        var exchange = send(DeleteGroupsMessages.API, 2, new DeleteGroupsMessages.Request(List.of("b", "a", "b")));
        waiting.get(1).accept(LOADING);
        assertThat(exchange.responses).isEmpty();
        waiting.get(0).accept(new Response.Done());

        assertThat(exchange.response().results())
                .containsExactly(
                        new DeleteGroupsMessages.Result("b", KafkaError.NONE),
                        new DeleteGroupsMessages.Result("a", KafkaError.COORDINATOR_LOAD_IN_PROGRESS));
        assertThat(exchange.outcome).isEqualTo(ErrorCode.COORDINATOR_LOAD_IN_PROGRESS);
    }

    // Fails if: ConsumerMembers.heartbeat() ignores the connection, or lets a refused heartbeat replace it
    @Test
    void shouldDropAHeartbeatOnAConnectionThatItsMemberHasReplaced() {
        ConnectionState older = new ConnectionState();
        ConnectionState newer = new ConnectionState();
        heartbeat("m", newer);
        waiting.get(0).accept(LOADING);
        assertThat(heartbeat("m", older).closeReason).isNull();

        heartbeat("m", newer);
        waiting.get(2).accept(new Response.Assigned("m", 1, 1, 1, new TreeSet<>()));

        assertThat(heartbeat("m", older).closeReason).contains("late heartbeat");
        assertThat(submitted).hasSize(3);
        assertThat(heartbeat("m", newer).closeReason).isNull();
        assertThat(heartbeat("other", older).closeReason).isNull();
    }

    @Test
    void shouldRememberTheConnectionsOfTheLastMembersOnly() {
        MemberConnections connections = new MemberConnections();
        for (int i = 0; i <= MemberConnections.MAX_MEMBERS; i++) {
            connections.onAssigned("g", "m" + i, 2);
        }

        assertThat(connections.isReplaced("g", "m0", 1)).isFalse();
        assertThat(connections.isReplaced("g", "m1", 1)).isTrue();
    }

    private RecordingExchange<?> heartbeat(String member, ConnectionState connection) {
        var leave = new ConsumerGroupHeartbeatMessages.Request("g", member, -1, null, null, -1, null, null, null, null);
        this.connection = connection;
        return send(ConsumerGroupHeartbeatMessages.API, 1, leave);
    }

    @Test
    void shouldCancelAJoinWhenItsConnectionCloses() {
        var exchange = join("consumer", 1, 1);
        assertThat(cancelled).isEmpty();

        exchange.disconnect();

        assertThat(cancelled).hasSize(1).isEqualTo(submitted);
    }

    @Test
    void shouldLogWhyAJoinIsRefusedBecauseTheResponseCannotSay() {
        var exchange = join("consumer", 1, 1);
        waiting.get(0).accept(new Response.Failed(GroupError.GROUP_MAX_SIZE_REACHED, "the limit is 3"));

        assertThat(exchange.response().errorCode()).isEqualTo(KafkaError.GROUP_MAX_SIZE_REACHED);
        assertThat(exchange.warnings).containsExactly("the limit is 3");
    }

    @Test
    void shouldReadOnlyConsumersSubscriptionsAndOnlyUpToALimit() {
        join("connect", 1, 1);
        join("consumer", 3, WireReader.MAX_ELEMENTS / 2);

        assertThat(submitted.stream().flatMap(each -> ((GroupEvent.Join) each).protocols().stream()))
                .<Set<String>>extracting(GroupRecord.Protocol::topics)
                .containsExactly(null, Set.of("t"), Set.of("t"), null);
    }

    @ParameterizedTest
    @CsvSource({
        "1, COORDINATOR_NOT_AVAILABLE, COORDINATOR_LOAD_IN_PROGRESS, COORDINATOR_LOAD_IN_PROGRESS",
        "1, GROUP_AUTHORIZATION_FAILED, GROUP_AUTHORIZATION_FAILED, GROUP_AUTHORIZATION_FAILED",
        "2, GROUP_AUTHORIZATION_FAILED, GROUP_AUTHORIZATION_FAILED, ",
        "9, COORDINATOR_NOT_AVAILABLE, COORDINATOR_LOAD_IN_PROGRESS, COORDINATOR_LOAD_IN_PROGRESS",
        "6, NOT_COORDINATOR, NOT_COORDINATOR, NOT_COORDINATOR",
        "7, NOT_COORDINATOR, NOT_COORDINATOR, UNSTABLE_OFFSET_COMMIT"
    })
    void shouldPutTheErrorOfAFetchIntoItsPartitionsForClientsThatNeedItThere(
            int version, GroupError error, KafkaError ofGroup, KafkaError ofPartition) {
        var exchange = fetch(version, 1, "t");
        waiting.get(0).accept(new Response.Failed(error, ""));

        assertThat(exchange.response().groups())
                .containsExactly(new GroupResult(
                        "g", ofPartition == null ? List.of() : List.of(noOffset("t", ofPartition)), ofGroup));
    }

    @Test
    void shouldFetchEachGroupAndPartitionOnceAndRefuseTopicsOneByOne() {
        allowOnlyGAndT();
        TopicPartition partition = new TopicPartition("t", 0);

        var exchange = fetch(9, 2, "t", "secret", "t");
        waiting.get(0)
                .accept(new Response.Fetched(
                        new TreeMap<>(Map.of(partition, new GroupRecord.Offset(7, 3, "note", 0, new TopicId(7, 7))))));

        assertThat(((GroupEvent.FetchOffsets) submitted.get(0)).partitions()).containsExactly(partition);
        TopicResult found =
                new TopicResult("t", Absent.TOPIC_ID, List.of(new PartitionResult(0, 7, 3, "note", KafkaError.NONE)));
        assertThat(exchange.response().groups())
                .containsExactly(new GroupResult(
                        "g",
                        List.of(noOffset("secret", KafkaError.TOPIC_AUTHORIZATION_FAILED), found),
                        KafkaError.NONE));
    }

    @Test
    void shouldCommitByIdOnlyWhatTheCallerMaySeeAndLeaveTheCheckOfTheIdToTheCoordinator() {
        allowOnlyGAndT();
        var topics = Stream.of(DELETED, SECRET, T)
                .map(id -> new OffsetCommitMessages.Topic(
                        "", id.toUuid(), List.of(new OffsetCommitMessages.Partition(0, 7, 3, "note"))))
                .toList();

        var exchange =
                send(OffsetCommitMessages.API, 10, new OffsetCommitMessages.Request("g", -1, "", null, -1, topics));
        waiting.get(0).accept(new Response.PartitionResults(new TreeMap<>(Map.of(T0, GroupError.NONE))));

        assertThat(((GroupEvent.CommitOffsets) submitted.get(0)).offsets())
                .isEqualTo(Map.of(T0, new GroupEvent.Commit(7, 3, "note", T)));
        assertThat(exchange.response().topics())
                .extracting(
                        OffsetCommitMessages.TopicResult::topicId,
                        topic -> topic.partitions().get(0).errorCode())
                .containsExactly(
                        tuple(DELETED.toUuid(), KafkaError.UNKNOWN_TOPIC_ID),
                        tuple(SECRET.toUuid(), KafkaError.TOPIC_AUTHORIZATION_FAILED),
                        tuple(T.toUuid(), KafkaError.NONE));
    }

    @Test
    void shouldFetchByIdNoOffsetOfAHiddenTopicOrOfANamesake() {
        allowOnlyGAndT();
        var topics = Stream.of(DELETED, SECRET, T)
                .map(id -> new OffsetFetchMessages.Topic("", id.toUuid(), List.of(0)))
                .toList();
        var group = new OffsetFetchMessages.Group("g", null, -1, topics);

        var exchange = send(OffsetFetchMessages.API, 10, new OffsetFetchMessages.Request(List.of(group), false));
        waiting.get(0)
                .accept(new Response.Fetched(
                        new TreeMap<>(Map.of(T0, new GroupRecord.Offset(7, 3, "", 0, new TopicId(1, 1))))));

        assertThat(((GroupEvent.FetchOffsets) submitted.get(0)).partitions()).containsExactly(T0);
        assertThat(exchange.response().groups().get(0).topics())
                .extracting(TopicResult::topicId, topic -> topic.partitions().get(0))
                .containsExactlyInAnyOrder(
                        tuple(DELETED.toUuid(), new PartitionResult(0, -1, -1, "", KafkaError.UNKNOWN_TOPIC_ID)),
                        tuple(
                                SECRET.toUuid(),
                                new PartitionResult(0, -1, -1, "", KafkaError.TOPIC_AUTHORIZATION_FAILED)),
                        tuple(T.toUuid(), new PartitionResult(0, -1, -1, "", KafkaError.NONE)));
    }

    private void allowOnlyGAndT() {
        List<Acl> acls = Stream.of(
                        Access.toGroup(Access.Operation.READ, "g"), Access.toTopic(Access.Operation.READ, "t"))
                .map(right -> new Acl(Acl.Permission.ALLOW, "eve", right))
                .toList();
        caller = Caller.of(new Principal("eve"), () -> new AclPolicy(true, List.of(), acls), why -> {});
    }

    private static TopicResult noOffset(String topic, KafkaError error) {
        return new TopicResult(topic, Absent.TOPIC_ID, List.of(new PartitionResult(0, -1, -1, "", error)));
    }

    private RecordingExchange<OffsetFetchMessages.Response> fetch(int version, int copies, String... topics) {
        var group = new OffsetFetchMessages.Group(
                "g",
                null,
                -1,
                Stream.of(topics)
                        .map(name -> new OffsetFetchMessages.Topic(name, List.of(0)))
                        .toList());
        return send(
                OffsetFetchMessages.API,
                version,
                new OffsetFetchMessages.Request(Collections.nCopies(copies, group), false));
    }

    /** Each protocol's subscription names the topic "t" that many times. */
    private RecordingExchange<JoinGroupMessages.Response> join(String type, int protocols, int names) {
        ByteBuffer subscription =
                ByteBuffer.allocate(6 + 3 * names).putShort((short) 0).putInt(names);
        while (subscription.hasRemaining()) {
            subscription.putShort((short) 1).put((byte) 't');
        }
        var listed = Collections.nCopies(protocols, new JoinGroupMessages.Protocol("range", subscription.array()));
        return send(
                JoinGroupMessages.API, 9, new JoinGroupMessages.Request("g", 6000, 6000, "", null, type, listed, null));
    }

    @SuppressWarnings("unchecked") // A route has the types of its API.
    private <Q, R> RecordingExchange<R> send(Api<Q, R> api, int version, Q request) {
        Route<Q, R> route = (Route<Q, R>)
                routes.stream().filter(each -> each.api() == api).findFirst().orElseThrow();
        RecordingExchange<R> exchange = new RecordingExchange<>(version, caller);
        exchange.connection = connection;
        route.handler().handle(request, exchange);
        return exchange;
    }

    /** Broker 1 has a Kafka listener, 2 has none and 3 is down. */
    private static ClusterView view() {
        Endpoint grpc = new Endpoint("grpc", 1);
        SortedMap<Integer, BrokerRegistration> brokers = new TreeMap<>();
        for (int id = 1; id <= 2; id++) {
            var broker = new BrokerRegistration(id, id, id, grpc, grpc, grpc, "", List.of(), -1);
            brokers.put(id, id == 1 ? broker.withKafka(new Endpoint("kafka1", 9092)) : broker);
        }
        SortedMap<String, TopicState> topics = new TreeMap<>();
        Map.of("t", T, "secret", SECRET)
                .forEach((name, id) -> topics.put(name, new TopicState(name, id, new TreeMap<>(), new TreeMap<>())));
        return new ClusterView(1, 1, brokers, topics, BrokerPolicy.NONE);
    }

    private final class WaitingCoordinator implements GroupCoordinator {
        @Override
        public long newToken() {
            return submitted.size();
        }

        @Override
        public void find(String group, Consumer<Response> callback) {
            waiting.add(callback);
        }

        @Override
        public Cancellable submit(GroupRequest request, Consumer<Response> callback) {
            submitted.add(request);
            waiting.add(callback);
            return () -> cancelled.add(request);
        }

        @Override
        public void endTransaction(int partition, TxnMarker marker, Consumer<Response> callback) {
            waiting.add(callback);
        }

        @Override
        public void list(Consumer<Response> callback) {
            waiting.add(callback);
        }

        @Override
        public void delete(String group, Consumer<Response> callback) {
            waiting.add(callback);
        }

        @Override
        public void pattern(String group, String memberId, Consumer<GroupRecord.ResolvedPattern> callback) {
            callback.accept(GroupRecord.ResolvedPattern.NONE);
        }

        @Override
        public void patterns(String group, Consumer<List<GroupRecord.ResolvedPattern>> callback) {
            callback.accept(List.of());
        }

        @Override
        public void survey(Consumer<SortedMap<String, Summary>> callback) {
            callback.accept(new TreeMap<>());
        }
    }
}
