package io.tidemark.server.kafka.common;

import static io.tidemark.kafka.wire.KafkaError.NONE;
import static io.tidemark.kafka.wire.KafkaError.REBALANCE_IN_PROGRESS;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.core.testkit.ManualClock;
import io.tidemark.core.testkit.ManualScheduler;
import io.tidemark.groups.GroupCoordinator;
import io.tidemark.groups.GroupError;
import io.tidemark.groups.Response;
import io.tidemark.kafka.wire.Api;
import io.tidemark.kafka.wire.KafkaError;
import io.tidemark.kafka.wire.messages.AddOffsetsToTxnMessages;
import io.tidemark.kafka.wire.messages.AddPartitionsToTxnMessages;
import io.tidemark.kafka.wire.messages.AlterShareGroupOffsetsMessages;
import io.tidemark.kafka.wire.messages.AlterUserScramCredentialsMessages;
import io.tidemark.kafka.wire.messages.ConsumerGroupDescribeMessages;
import io.tidemark.kafka.wire.messages.ConsumerGroupHeartbeatMessages;
import io.tidemark.kafka.wire.messages.DeleteGroupsMessages;
import io.tidemark.kafka.wire.messages.DeleteRecordsMessages;
import io.tidemark.kafka.wire.messages.DeleteShareGroupOffsetsMessages;
import io.tidemark.kafka.wire.messages.DescribeGroupsMessages;
import io.tidemark.kafka.wire.messages.DescribeShareGroupOffsetsMessages;
import io.tidemark.kafka.wire.messages.DescribeTransactionsMessages;
import io.tidemark.kafka.wire.messages.EndTxnMessages;
import io.tidemark.kafka.wire.messages.FindCoordinatorMessages;
import io.tidemark.kafka.wire.messages.HeartbeatMessages;
import io.tidemark.kafka.wire.messages.InitProducerIdMessages;
import io.tidemark.kafka.wire.messages.JoinGroupMessages;
import io.tidemark.kafka.wire.messages.LeaveGroupMessages;
import io.tidemark.kafka.wire.messages.ListGroupsMessages;
import io.tidemark.kafka.wire.messages.ListTransactionsMessages;
import io.tidemark.kafka.wire.messages.OffsetCommitMessages;
import io.tidemark.kafka.wire.messages.OffsetDeleteMessages;
import io.tidemark.kafka.wire.messages.OffsetFetchMessages;
import io.tidemark.kafka.wire.messages.ShareGroupDescribeMessages;
import io.tidemark.kafka.wire.messages.ShareGroupHeartbeatMessages;
import io.tidemark.kafka.wire.messages.SyncGroupMessages;
import io.tidemark.kafka.wire.messages.TxnOffsetCommitMessages;
import io.tidemark.model.ErrorCode;
import io.tidemark.model.StorageFormat;
import io.tidemark.runtime.Cancellable;
import io.tidemark.server.api.BrokerApi;
import io.tidemark.server.api.Caller;
import io.tidemark.server.api.GroupApi;
import io.tidemark.server.api.LagApi;
import io.tidemark.server.api.MetadataApi;
import io.tidemark.server.api.TransactionApi;
import io.tidemark.server.kafka.Route;
import io.tidemark.server.kafka.groups.GroupRoutes;
import io.tidemark.server.kafka.txn.TxnRoutes;
import io.tidemark.server.metadata.ClusterView;
import io.tidemark.server.txn.TxnService;
import io.tidemark.txn.TxnCoordinator;
import io.tidemark.txn.TxnResponse;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.FieldSource;

/** Sends each API of the coordinators through its route, to a coordinator that loads, is unavailable or is elsewhere. */
final class TransientErrorsTest {
    private static final KafkaError LOADING = KafkaError.COORDINATOR_LOAD_IN_PROGRESS;
    private static final KafkaError UNAVAILABLE = KafkaError.COORDINATOR_NOT_AVAILABLE;
    private static final KafkaError ELSEWHERE = KafkaError.NOT_COORDINATOR;
    private static final Pattern FIRST_CODE = Pattern.compile("[eE]rrorCode=(\\w+)");
    private static final ClusterView VIEW = ClusterView.EMPTY.withFormat(StorageFormat.LATEST);
    private static final List<String> G = List.of("g");
    private static final List<OffsetCommitMessages.Topic> OFFSETS =
            List.of(new OffsetCommitMessages.Topic("t", List.of(new OffsetCommitMessages.Partition(0, 1, -1, null))));

    private static final Row<?> ADD_OFFSETS =
            allRetried(AddOffsetsToTxnMessages.API, new AddOffsetsToTxnMessages.Request("id", 1, 0, "g"));

    private static final List<Row<?>> TABLE = List.of(
            new Row<>(
                    FindCoordinatorMessages.API,
                    new FindCoordinatorMessages.Request(0, G),
                    UNAVAILABLE,
                    UNAVAILABLE,
                    UNAVAILABLE),
            new Row<>(
                    FindCoordinatorMessages.API,
                    new FindCoordinatorMessages.Request(1, G),
                    UNAVAILABLE,
                    UNAVAILABLE,
                    UNAVAILABLE),
            new Row<>(
                    JoinGroupMessages.API,
                    new JoinGroupMessages.Request("g", 6000, 6000, "", null, "consumer", List.of(), null),
                    ELSEWHERE,
                    ELSEWHERE,
                    ELSEWHERE),
            new Row<>(
                    SyncGroupMessages.API,
                    new SyncGroupMessages.Request("g", 1, "m", null, null, null, List.of()),
                    REBALANCE_IN_PROGRESS,
                    ELSEWHERE,
                    ELSEWHERE),
            new Row<>(
                    HeartbeatMessages.API,
                    new HeartbeatMessages.Request("g", 1, "m", null),
                    NONE,
                    UNAVAILABLE,
                    ELSEWHERE),
            new Row<>(
                    OffsetFetchMessages.API,
                    new OffsetFetchMessages.Request(List.of(new OffsetFetchMessages.Group("g", null, -1, null)), true),
                    LOADING,
                    LOADING,
                    ELSEWHERE),
            new Row<>(
                    ListGroupsMessages.API,
                    new ListGroupsMessages.Request(List.of(), List.of()),
                    LOADING,
                    UNAVAILABLE,
                    LOADING),
            new Row<>(
                    ListTransactionsMessages.API,
                    new ListTransactionsMessages.Request(List.of(), List.of(), -1, null),
                    LOADING,
                    LOADING,
                    LOADING),
            new Row<>(
                    InitProducerIdMessages.API,
                    new InitProducerIdMessages.Request("id", 1000, -1, -1),
                    UNAVAILABLE,
                    UNAVAILABLE,
                    ELSEWHERE),
            allRetried(LeaveGroupMessages.API, new LeaveGroupMessages.Request("g", List.of())),
            allRetried(OffsetCommitMessages.API, new OffsetCommitMessages.Request("g", 1, "m", null, -1, OFFSETS)),
            allRetried(
                    TxnOffsetCommitMessages.API,
                    new TxnOffsetCommitMessages.Request("id", "g", 1, 0, 1, "m", null, OFFSETS)),
            allRetried(OffsetDeleteMessages.API, new OffsetDeleteMessages.Request("g", List.of())),
            allRetried(ShareGroupHeartbeatMessages.API, new ShareGroupHeartbeatMessages.Request("g", "m", 0, null, G)),
            allRetried(ShareGroupDescribeMessages.API, new ShareGroupDescribeMessages.Request(G, false)),
            allRetried(
                    DescribeShareGroupOffsetsMessages.API,
                    new DescribeShareGroupOffsetsMessages.Request(
                            List.of(new DescribeShareGroupOffsetsMessages.Group("g", null)))),
            allRetried(AlterShareGroupOffsetsMessages.API, new AlterShareGroupOffsetsMessages.Request("g", List.of())),
            allRetried(
                    DeleteShareGroupOffsetsMessages.API, new DeleteShareGroupOffsetsMessages.Request("g", List.of())),
            allRetried(DeleteGroupsMessages.API, new DeleteGroupsMessages.Request(G)),
            allRetried(DescribeGroupsMessages.API, new DescribeGroupsMessages.Request(G, false)),
            allRetried(ConsumerGroupDescribeMessages.API, new ConsumerGroupDescribeMessages.Request(G, false)),
            allRetried(
                    ConsumerGroupHeartbeatMessages.API,
                    new ConsumerGroupHeartbeatMessages.Request(
                            "g", "m", 0, null, null, 1000, G, null, null, List.of())),
            allRetried(
                    AddPartitionsToTxnMessages.API,
                    new AddPartitionsToTxnMessages.Request(
                            "id", 1, 0, List.of(new AddPartitionsToTxnMessages.Topic("t", List.of(0))))),
            ADD_OFFSETS,
            allRetried(EndTxnMessages.API, new EndTxnMessages.Request("id", 1, 0, true)),
            allRetried(DescribeTransactionsMessages.API, new DescribeTransactionsMessages.Request(G)));

    private final ManualScheduler scheduler = new ManualScheduler(new ManualClock());
    private KafkaError condition = NONE;

    /** A request, and the code that it gets in each condition. */
    record Row<Q>(Api<Q, ?> api, Q request, KafkaError loading, KafkaError unavailable, KafkaError elsewhere) {
        @Override
        public String toString() {
            return api.name();
        }
    }

    private static <Q> Row<Q> allRetried(Api<Q, ?> api, Q request) {
        return new Row<>(api, request, LOADING, UNAVAILABLE, ELSEWHERE);
    }

    @ParameterizedTest
    @FieldSource("TABLE")
    void shouldSendWhatAllClientsRetry(Row<?> row) {
        assertThat(Stream.of(LOADING, UNAVAILABLE, ELSEWHERE).map(each -> sent(row, each)))
                .containsExactly(row.loading(), row.unavailable(), row.elsewhere());
    }

    @ParameterizedTest
    @FieldSource("TABLE")
    void shouldNotHideAFinalError(Row<?> row) {
        assertThat(sent(row, KafkaError.INVALID_REQUEST)).isEqualTo(KafkaError.INVALID_REQUEST);
    }

    @Test
    void shouldHaveARowForEachApiOfTheCoordinators() {
        assertThat(routes().map(route -> route.api().name()))
                .hasSameElementsAs(TABLE.stream().map(Row::toString).toList());
    }

    @Test
    void shouldLetANewProducerRetryWhileItsPredecessorIsBeingAborted() {
        assertThat(TransientErrors.toSend(InitProducerIdMessages.API, 4, KafkaError.CONCURRENT_TRANSACTIONS))
                .isEqualTo(UNAVAILABLE);
    }

    @ParameterizedTest
    @CsvSource({
        "BROKER_NOT_AVAILABLE, NOT_CONTROLLER",
        "THROTTLED, NOT_CONTROLLER",
        "REQUEST_TIMED_OUT, REQUEST_TIMED_OUT"
    })
    void shouldHaveAChangeOfUsersRepeatedOnlyIfNothingWasChanged(ErrorCode condition, KafkaError expected) {
        assertThat(TransientErrors.toSend(AlterUserScramCredentialsMessages.API, 0, AdminErrors.ofCluster(condition)))
                .isEqualTo(expected);
    }

    @ParameterizedTest
    @CsvSource({"BROKER_SHUTTING_DOWN", "THROTTLED", "FENCED_LEADER_EPOCH"})
    void shouldSendADeletionOfRecordsBackToTheLeader(ErrorCode condition) {
        assertThat(TransientErrors.toSend(DeleteRecordsMessages.API, 2, AdminErrors.ofTopic(condition)))
                .isEqualTo(KafkaError.NOT_LEADER_OR_FOLLOWER);
    }

    @Test
    void shouldLetAProducerWaitForTheOffsetsTopic() {
        var exchange = send(ADD_OFFSETS, LOADING);
        scheduler.advance(Duration.ofMillis(4_900));
        assertThat(exchange.responses).isEmpty();

        condition = NONE;
        scheduler.advance(Duration.ofMillis(100));

        assertThat(exchange.response()).isEqualTo(new AddOffsetsToTxnMessages.Response(NONE));
    }

    @SuppressWarnings("unchecked") // A route has the types of its API.
    private <Q, R> RecordingExchange<R> send(Row<Q> row, KafkaError first) {
        condition = first;
        Route<Q, R> route = (Route<Q, R>)
                routes().filter(each -> each.api() == row.api()).findFirst().orElseThrow();
        RecordingExchange<R> exchange = new RecordingExchange<>(row.api().maxVersion(), Caller.ANONYMOUS);
        route.handler().handle(row.request(), exchange);
        return exchange;
    }

    /** The code for a condition that outlasts every wait. */
    private KafkaError sent(Row<?> row, KafkaError lasting) {
        var exchange = send(row, lasting);
        scheduler.advance(Duration.ofSeconds(5));
        Matcher code = FIRST_CODE.matcher(exchange.response().toString());
        assertThat(code.find()).isTrue();
        return KafkaError.valueOf(code.group(1));
    }

    private Stream<Route<?, ?>> routes() {
        GroupApi groups = new GroupApi(failing(GroupCoordinator.class), () -> VIEW, Runnable::run, null, () -> {});
        TransactionApi transactions = new TransactionApi(failing(TxnService.class), () -> VIEW);
        BrokerApi api = new BrokerApi(
                null,
                null,
                null,
                new MetadataApi(() -> VIEW, "cluster", 1, Map.of(), null),
                null,
                null,
                null,
                null,
                null,
                groups,
                new LagApi(failing(GroupCoordinator.class), null),
                transactions,
                null);
        return Stream.concat(
                GroupRoutes.routes(api, new ManualClock()).stream(),
                TxnRoutes.routes(api, scheduler, scheduler.clock()).stream());
    }

    /** Each call gives the failure to its last argument. */
    @SuppressWarnings("unchecked") // That is the callback in all three interfaces.
    private <T> T failing(Class<T> type) {
        return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, (proxy, method, args) -> {
            if (args == null) {
                return method.getName().equals("coordinator") ? failing(TxnCoordinator.class) : 1L;
            }
            ((Consumer<Object>) args[args.length - 1])
                    .accept(
                            type == GroupCoordinator.class || method.getName().equals("commitOffsets")
                                    ? new Response.Failed(GroupError.valueOf(condition.name()), "")
                                    : new TxnResponse.Failed(ErrorCode.valueOf(condition.name()), ""));
            return (Cancellable) () -> {};
        }));
    }
}
