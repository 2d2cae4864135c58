package io.tidemark.server.kafka;

import static io.tidemark.server.kafka.Frames.FETCH;
import static io.tidemark.server.kafka.Frames.METADATA;
import static io.tidemark.server.kafka.Frames.PRODUCE;
import static io.tidemark.server.kafka.Frames.fake;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.core.buffer.ReadBufferPool;
import io.tidemark.core.buffer.ReadLease;
import io.tidemark.core.testkit.ManualEventLoops;
import io.tidemark.core.testkit.ManualScheduler;
import io.tidemark.kafka.wire.KafkaError;
import io.tidemark.kafka.wire.messages.HeartbeatMessages;
import io.tidemark.model.ClientQuota;
import io.tidemark.model.ErrorCode;
import io.tidemark.model.QuotaEntity;
import io.tidemark.model.QuotaKey;
import io.tidemark.model.StorageFormat;
import io.tidemark.model.TopicNames;
import io.tidemark.model.TopicPartition;
import io.tidemark.replication.fetch.ConsumerFetch;
import io.tidemark.runtime.Cancellable;
import io.tidemark.server.api.Caller;
import io.tidemark.server.api.ClientWarnings;
import io.tidemark.server.api.FakeQueuedAppends;
import io.tidemark.server.api.FetchPort;
import io.tidemark.server.api.Limit;
import io.tidemark.server.quota.Throttle.Kind;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class KafkaConnectionTest {
    private static final int THROWS = -1;
    private static final int LARGE = ListenerRig.BUDGET_BYTES;

    private final ListenerRig rig = new ListenerRig();
    private final ManualEventLoops loops = new ManualEventLoops(new ManualScheduler(rig.clock));
    private final Map<Integer, Exchange<ByteBuffer>> started = new LinkedHashMap<>();
    private final List<Integer> cancelled = new ArrayList<>();
    private final List<FakeClient> clients = new ArrayList<>();
    private KafkaContext context = rig.context(List.of(
            new Route<>(FakeApi.PRODUCE, Kind.PRODUCE, NeededLeaderships.none(), true, this::handle),
            Route.of(FakeApi.FETCH, Kind.FETCH, NeededLeaderships.none(), this::handle),
            Route.of(FakeApi.METADATA, Kind.OTHER, NeededLeaderships.none(), this::handle)));

    private void handle(FakeApi.Request request, Exchange<ByteBuffer> exchange) {
        if (request.id() == THROWS) {
            throw new AssertionError("a bug in a handler");
        }
        assertThat(started.put(request.id(), exchange)).isNull();
        exchange.cancelOnClose(() -> cancelled.add(request.id()));
    }

    private FakeClient open(Login login) {
        FakeClient client = new FakeClient(context, loops, login);
        clients.add(client);
        return client;
    }

    private FakeClient connect() {
        return open(Login.as(Caller.ANONYMOUS));
    }

    private FakeClient connectWithSasl() {
        return open(Login.bySasl(List.of(ListenerRig.MECHANISM), ListenerRig::caller));
    }

    private void respond(int id, int bytes) {
        started.get(id).respond(ByteBuffer.allocate(bytes), ErrorCode.NONE);
        loops.runAll();
    }

    private void assertClosesAfter(FakeClient client, Duration time, String disconnects) {
        loops.advance(time.minusMillis(1));
        assertThat(client.closed).isFalse();
        loops.advance(Duration.ofMillis(1));
        assertThat(client.closed).isTrue();
        assertThat(rig.disconnects()).isEqualTo(disconnects);
    }

    @AfterEach
    void shouldHaveReleasedEverything() {
        clients.forEach(client -> client.connection.close());
        loops.runAll();
        assertThat(rig.holdsNothing()).isTrue();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void shouldHoldBackOnlyWhatNeedsALeadershipThatIsBeingTakenOver(boolean endsInTime) {
        context = rig.context(List.of(
                Route.of(
                        HeartbeatMessages.API,
                        Kind.COORDINATION,
                        NeededLeaderships.ofGroups(),
                        (request, exchange) ->
                                exchange.respond(new HeartbeatMessages.Response(KafkaError.NONE), ErrorCode.NONE)),
                Route.of(FakeApi.METADATA, Kind.OTHER, NeededLeaderships.none(), this::handle)));
        rig.push = NeededLeadershipsTest.takeoverOf(TopicNames.OFFSETS);
        byte[] member = Frames.join(Frames.string("g"), new byte[4], Frames.string("m"));
        byte[] heartbeat = Frames.of(HeartbeatMessages.API.key(), 0, 1, member);

        FakeClient held = connect().send(heartbeat, heartbeat, fake(Frames.METADATA, 2));
        connect().send(fake(Frames.METADATA, 3));
        loops.advance(TakeoverWait.MAX_WAIT.minusMillis(1));
        assertThat(held.responses).isEmpty();
        assertThat(started).containsOnlyKeys(3);

        if (endsInTime) {
            rig.push.finish();
            loops.runAll();
        } else {
            loops.advance(Duration.ofMillis(1));
        }

        assertThat(held.correlationIds()).containsExactly(1, 1);
        assertThat(started).containsOnlyKeys(2, 3);
    }

    @Test
    void shouldPipelineProducesAndRespondInOrder() {
        FakeClient client =
                connect().send(fake(PRODUCE, 1), fake(PRODUCE, 2), fake(FETCH, 3), fake(FETCH, 4), fake(PRODUCE, 5));
        assertThat(started).containsOnlyKeys(1, 2);

        respond(2, 0);
        assertThat(client.responses).isEmpty();
        respond(1, 0);
        assertThat(started).containsOnlyKeys(1, 2, 3);
        respond(3, 0);
        respond(3, 0);
        assertThat(started).containsOnlyKeys(1, 2, 3, 4);
        respond(4, 0);
        respond(5, 0);

        assertThat(client.correlationIds()).containsExactly(1, 2, 3, 4, 5);
        assertThat(rig.registry
                        .get("tidemark.requests")
                        .tag("rpc", "KafkaFetch")
                        .counter()
                        .count())
                .isEqualTo(2);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldHoldTheMemoryOfAResponseUntilItIsWrittenOrTheConnectionCloses(boolean closes) {
        ReadBufferPool pool = new ReadBufferPool(1 << 20);
        ReadLease lease = pool.lease();
        FakeClient client = connect().send(fake(FETCH, 1));

        started.get(1).respond(lease.reserve(10, 0), ErrorCode.NONE, lease);
        lease.release();
        assertThat(pool.leasedBytes()).isPositive();
        if (closes) {
            client.connection.close();
        }
        loops.runAll();

        assertThat(client.responses).hasSize(closes ? 0 : 1);
        assertThat(pool.leasedBytes()).isZero();
    }

    @Test
    void shouldKeepAHandlersStateForLaterRequestsUntilTheConnectionCloses() {
        FakeClient client = connect().send(fake(FETCH, 1));
        Cancellable session = () -> cancelled.add(-1);
        started.get(1).connectionState().replace(session);
        started.get(1).respond(ByteBuffer.allocate(0), ErrorCode.NONE);
        loops.runAll();

        client.send(fake(FETCH, 2));
        connect().send(fake(FETCH, 3));
        assertThat(started.get(2).connectionState().get()).isSameAs(session);
        assertThat(started.get(3).connectionState().get()).isNull();
        client.connection.close();

        assertThat(cancelled).containsExactly(2, -1);
    }

    @Test
    void shouldTakeOverTheChargeOfAFetchSoThatItsResponseCountsOnce() {
        Limit limit = rig.shared.responseBytes();
        ReadLease lease = new ReadBufferPool(0).lease();
        FakeClient client = connect().send(fake(FETCH, 1));
        ConsumerFetch.Result read = new ConsumerFetch.Result(
                new TopicPartition("t", 0), ErrorCode.NONE, "", 1, 0, ByteBuffer.allocate(500), null, -1, -1);
        FetchPort handler = (request, callback) -> {
            callback.accept(List.of(read));
            return () -> {};
        };
        List<Long> used = new ArrayList<>();

        rig.shared.fetches(handler).fetch(new ConsumerFetch.Request(0, 1, 1, List.of(), true, lease), results -> {
            used.add(limit.used());
            started.get(1).respond(results.get(0).batches(), ErrorCode.NONE, lease);
            used.add(limit.used());
        });
        used.add(limit.used());
        loops.runAll();
        used.add(limit.used());

        long frameBytes = client.unreadBytes;
        assertThat(used).containsExactly(500L, frameBytes, frameBytes, frameBytes);
        client.read(client.unreadBytes);
        assertThat(limit.used()).isZero();
    }

    @Test
    void shouldWriteNothingForAcksZeroAndCloseOnItsError() {
        FakeClient client = connect().send(fake(PRODUCE, 1), fake(PRODUCE, 2), fake(PRODUCE, 3), fake(PRODUCE, 4));

        started.get(1).respondNothing();
        respond(2, 0);
        started.get(3).close("not the leader");
        loops.runAll();

        assertThat(client.correlationIds()).containsExactly(2);
        assertThat(rig.disconnects()).isEqualTo("request_failed=1");
        assertThat(cancelled).contains(4).doesNotContain(1, 2);
    }

    @Test
    void shouldBoundOpenRequestsAndStopReading() {
        FakeClient client = connect()
                .send(IntStream.range(0, 5_000)
                        .mapToObj(id -> fake(PRODUCE, id))
                        .toArray(byte[][]::new));
        assertThat(started).hasSize(1_000);
        assertThat(client.reading).isFalse();

        IntStream.range(0, 1_000).forEach(id -> respond(id, 0));

        assertThat(started).hasSize(2_000);
        assertThat(client.reading).isTrue();
    }

    @Test
    void shouldHoldBackAndKeepTheFramesOfAProducerWhoseBatchesWaitForADisk() {
        List<FakeQueuedAppends> queued = new ArrayList<>();
        context = rig.context(List.of(
                new Route<>(FakeApi.PRODUCE, Kind.PRODUCE, NeededLeaderships.none(), true, (request, exchange) -> {
                    queued.add(new FakeQueuedAppends());
                    exchange.cancelOnClose(queued.get(request.id()));
                })));
        FakeClient client = connect().send(fake(PRODUCE, 0), fake(PRODUCE, 1), fake(PRODUCE, 2));

        client.connection.onInputEnded();
        loops.advance(Duration.ofSeconds(5));
        assertThat(queued).hasSize(2);

        queued.get(0).append();
        loops.runAll();
        assertThat(queued).hasSize(3);
    }

    @Test
    void shouldStartNothingWhileResponsesAreUnreadAndCloseWithoutProgress() {
        FakeClient client = connect().send(fake(FETCH, 1), fake(FETCH, 2));
        respond(1, 2 << 20);
        assertThat(rig.shared.responseBytes().used()).isEqualTo(client.unreadBytes);

        loops.advance(Duration.ofSeconds(29));
        client.read(1_000);

        assertClosesAfter(client, KafkaLimits.TRANSFER_TIMEOUT, "unread_response=1");
        assertThat(started).containsOnlyKeys(1);
    }

    @Test
    void shouldFreeResponseMemoryWhenItIsFull() {
        FakeClient stalled = connect().send(fake(FETCH, 1));
        FakeClient small = connect().send(fake(METADATA, 2));
        FakeClient large = connect().send(fake(METADATA, 3));

        respond(1, ListenerRig.SHARED_BYTES / 4 * 5);
        respond(2, 100);
        small.read(small.unreadBytes);
        respond(3, 100_000);

        assertThat(large.closed).isTrue();
        assertClosesAfter(stalled, KafkaLimits.STALL_TIMEOUT, "limit=1 unread_response=1");
        assertThat(small.closed).isFalse();
    }

    @Test
    void shouldSendALargeResponseWhileFetchesFillTheMemory() {
        connect().send(fake(FETCH, 1));
        FakeClient joining = connect().send(fake(METADATA, 2));

        respond(1, ListenerRig.SHARED_BYTES);
        respond(2, 100_000);

        assertThat(joining.correlationIds()).containsExactly(2);
    }

    @Test
    void shouldCloseWhenReceivedBytesAreFullButAllowAWholeSmallFrame() {
        rig.shared.receivedBytes().add(ListenerRig.SHARED_BYTES);

        assertThat(connect().send(fake(FETCH, 1)).closed).isFalse();
        assertThat(connect().send(new byte[3]).closed).isTrue();

        assertThat(rig.disconnects()).isEqualTo("limit=1");
        rig.shared.receivedBytes().add(-ListenerRig.SHARED_BYTES);
    }

    @Test
    void shouldKeepTheLastQuarterOfRequestMemoryForConnectionsWithoutAnOpenRequest() {
        rig.shared.requestBytes().add(ListenerRig.SHARED_BYTES / 4 * 3);

        connect().send(fake(PRODUCE, 1), fake(PRODUCE, 2));
        connect().send(fake(FETCH, 3, 10_000));
        assertThat(started).containsOnlyKeys(1, 3);

        respond(1, 0);
        assertThat(started).containsOnlyKeys(1, 2, 3);
        rig.shared.requestBytes().add(-ListenerRig.SHARED_BYTES / 4 * 3);
    }

    @Test
    void shouldLetALargeRequestWaitForMemoryAndASmallOnePass() {
        rig.shared.requestBytes().add(ListenerRig.SHARED_BYTES);
        connect().send(fake(FETCH, 1));
        connect().send(fake(FETCH, 2, 10_000));
        loops.advance(Duration.ofSeconds(29));
        assertThat(started).containsOnlyKeys(1);

        rig.shared.requestBytes().add(-ListenerRig.SHARED_BYTES);
        loops.advance(Duration.ofSeconds(1));

        assertThat(started).containsOnlyKeys(1, 2);
        assertThat(rig.disconnects()).isEmpty();
    }

    @Test
    void shouldCloseAConnectionThatFindsNoRequestMemoryInTime() {
        rig.shared.requestBytes().add(ListenerRig.SHARED_BYTES);

        assertClosesAfter(connect().send(fake(FETCH, 1, 10_000)), KafkaLimits.TRANSFER_TIMEOUT, "limit=1");

        rig.shared.requestBytes().add(-ListenerRig.SHARED_BYTES);
    }

    @Test
    void shouldNotCountTheWaitForAPasswordCheckAgainstTheClient() {
        FakeClient client = connectWithSasl().send(Frames.handshake(1, "FAKE"), Frames.authenticate("queued"));
        client.read(client.unreadBytes);

        loops.advance(KafkaLimits.AUTHENTICATION_TIMEOUT.multipliedBy(2));

        assertThat(client.closed).isFalse();
    }

    @Test
    void shouldBeBusyUntilItsResponseIsRead() {
        FakeClient client = connect().send(fake(FETCH, 1));
        respond(1, 10);
        assertThat(client.busy).isTrue();

        client.read(client.unreadBytes);
        assertThat(client.busy).isFalse();
    }

    @Test
    void shouldMakeLargeFramesWaitForTheBudgetAndLetSmallOnesPass() {
        byte[] first = fake(PRODUCE, 1, LARGE);
        FakeClient slow = connect().send(Arrays.copyOf(first, 8));
        FakeClient waiting = connect().send(fake(PRODUCE, 2, LARGE));
        connect().send(fake(PRODUCE, 3, 60_000));
        waiting.connection.onInputEnded();
        loops.advance(Duration.ofSeconds(3));
        assertThat(started).containsOnlyKeys(3);
        assertThat(rig.budget.bytes()).isEqualTo(first.length);
        assertThat(waiting.reading).isFalse();

        slow.send(Arrays.copyOfRange(first, 8, first.length));

        assertThat(started.keySet()).containsExactly(3, 1, 2);
        assertThat(rig.budget.bytes()).isZero();
    }

    @Test
    void shouldCloseAStalledFrameThatFillsTheBudget() {
        FakeClient stalled = connect().send(Arrays.copyOf(fake(PRODUCE, 1, LARGE), 8));
        connect().send(fake(PRODUCE, 2, LARGE));

        assertClosesAfter(stalled, KafkaLimits.STALL_TIMEOUT, "incomplete_frame=1");
        assertThat(started).containsOnlyKeys(2);
        assertThat(rig.framesTaken).hasValue(1);
    }

    @Test
    void shouldCloseAFrameThatStandsStill() {
        FakeClient client = connect().send(new byte[1]);
        loops.advance(Duration.ofSeconds(20));
        client.send(new byte[1]);

        assertClosesAfter(client, KafkaLimits.TRANSFER_TIMEOUT, "incomplete_frame=1");
    }

    @Test
    void shouldGiveEachRequestTheStartOfItsOwnClientId() {
        byte[] header = ByteBuffer.allocate(8)
                .putShort((short) PRODUCE)
                .putShort((short) 1)
                .putInt(1)
                .array();
        byte[] id = ByteBuffer.allocate(4).putInt(1).array();
        connect().send(Frames.sized(Frames.join(header, Frames.string("x".repeat(300)), id)), fake(PRODUCE, 2));

        assertThat(started.values()).extracting(Exchange::clientId).containsExactly("x".repeat(255), "c");
    }

    @Test
    void shouldCountNeitherIdleTimeNorAFramesTimeWhileARequestWaits() {
        byte[] next = fake(FETCH, 2);
        FakeClient client = connect().send(fake(FETCH, 1), Arrays.copyOf(next, 5));
        loops.advance(Duration.ofMinutes(5));
        respond(1, 0);
        client.send(Arrays.copyOfRange(next, 5, next.length));
        respond(2, 0);
        client.read(client.unreadBytes);

        assertClosesAfter(client, ListenerRig.MAX_IDLE, "idle=1");
    }

    @Test
    void shouldCancelALongPollWhenTheClientDisconnects() {
        FakeClient client = connect().send(fake(FETCH, 1), fake(FETCH, 2));
        assertThat(client.reading).isTrue();

        client.connection.onInputEnded();

        assertClosesAfter(client, Duration.ofSeconds(1), "");
        assertThat(started.get(1).isWanted()).isFalse();
        started.get(1).cancelOnClose(() -> cancelled.add(-1));
        assertThat(cancelled).containsExactly(1, -1);
    }

    @Test
    void shouldHandleWhatAClientSentBeforeItDisconnected() {
        FakeClient client = connect()
                .send(IntStream.range(0, 1_500)
                        .mapToObj(id -> fake(PRODUCE, id))
                        .toArray(byte[][]::new));
        client.connection.onInputEnded();

        for (int id = 0; id < 1_500; id++) {
            started.get(id).respondNothing();
            loops.runAll();
        }

        assertThat(client.closed).isTrue();
        assertThat(cancelled).isEmpty();
    }

    @Test
    void shouldCloseOnlyTheConnectionWhoseHandlerThrows() {
        FakeClient other = connect().send(fake(FETCH, 1));

        FakeClient client = connect().send(fake(PRODUCE, 2), fake(PRODUCE, THROWS, LARGE), fake(PRODUCE, 3));
        respond(1, 0);

        assertThat(client.closed).isTrue();
        assertThat(started).containsOnlyKeys(1, 2);
        assertThat(cancelled).containsExactly(2);
        assertThat(other.correlationIds()).containsExactly(1);
        assertThat(rig.disconnects()).isEqualTo("internal_error=1");
    }

    @ParameterizedTest
    @CsvSource({
        "ffffffff, malformed",
        "00000002, malformed",
        "00000006 0003 0001 0000, malformed",
        "0000000a 0003 0001 00000001 ffff, malformed",
        "7fffffff, oversized",
        "00800001 0003 0001, oversized",
        "00900001, oversized",
        "00000100 0063 0000, unsupported",
        "00000100 0000 0000, unsupported",
        "00000100 0003 0003, unsupported",
        "00000100 0011 0002, unsupported",
        "16030100, wrong_protocol",
        "50524920, wrong_protocol",
        "47455420, wrong_protocol"
    })
    void shouldCloseOnABadFrameAsSoonAsItShows(String hex, String reason) {
        FakeClient client = connect().send(HexFormat.of().parseHex(hex.replace(" ", "")));

        assertThat(client.closed).isTrue();
        assertThat(rig.disconnects()).isEqualTo(reason + "=1");
    }

    @Test
    void shouldListItsRoutesAndRefuseATooNewApiVersionsInTheOldestLayout() {
        FakeClient client = connect().send(Frames.apiVersions(6, 7), Frames.apiVersions(0, 8));

        assertThat(client.responses)
                .map(response -> HexFormat.of().formatHex(response.array()))
                .containsExactly(
                        "00000010 00000007 0023 00000001 001200000005".replace(" ", ""),
                        ("0000002e 00000008 0000 00000006 000000010002 000100010002 000300010002"
                                        + " 001100000001 001200000005 002400000002")
                                .replace(" ", ""));
    }

    @Test
    void shouldAdvertiseTheSecondVersionOfTransactionsOnceTheClusterHasThem() {
        FakeClient client = connect().send(Frames.of(18, 3, 1, new byte[] {0, 1, 1, 0}));
        rig.format = StorageFormat.TRANSACTIONS;
        client.send(Frames.of(18, 3, 2, new byte[] {0, 1, 1, 0}));

        assertThat(client.responses)
                .map(response -> new String(response.array(), UTF_8).contains("transaction.version"))
                .containsExactly(false, true);
    }

    @Test
    void shouldServeNothingBeforeTheBrokerHasMetadata() {
        rig.ready = false;
        assertClosesAfter(connect().send(fake(METADATA, 1)), KafkaLimits.READY_TIMEOUT, "unavailable=1");
        connect().send(fake(METADATA, 2));
        assertThat(started).isEmpty();

        rig.ready = true;
        loops.advance(Duration.ofSeconds(1));

        assertThat(started).containsOnlyKeys(2);
    }

    /** A first request of 3,000 bytes at 1,000 a second, which leaves a wait of two seconds. */
    private FakeClient throttled() {
        rig.shared
                .throttling()
                .adopt(List.of(new ClientQuota(
                        QuotaEntity.ofClient(QuotaEntity.Part.ABSENT, QuotaEntity.Part.named("c")),
                        Map.of(QuotaKey.PRODUCER_BYTE_RATE, 1_000.0))));
        FakeClient client = connect().send(fake(PRODUCE, 1));
        started.get(1).caller().throttle().produced(3_000);
        return client;
    }

    /** librdkafka does not wait by itself (librdkafka#5592). */
    @Test
    void shouldRespondAtOnceAndHoldBackTheNextRequestOfAThrottledClient() {
        FakeClient client = throttled();
        respond(1, 0);

        client.send(fake(METADATA, 2));
        respond(2, 0);
        client.send(fake(PRODUCE, 3, LARGE));
        loops.advance(Duration.ofMillis(1_999));

        assertThat(client.correlationIds()).containsExactly(1, 2);
        assertThat(started).containsOnlyKeys(1, 2);
        assertThat(rig.budget.bytes()).isZero();
        loops.advance(Duration.ofMillis(1));
        assertThat(started).containsOnlyKeys(1, 2, 3);
    }

    @Test
    void shouldHoldBackTheFirstRequestOfAClientThatHasReconnected() {
        throttled();

        FakeClient again = connect().send(Frames.apiVersions(0, 7), fake(PRODUCE, 2, 3_000));

        assertThat(again.correlationIds()).containsExactly(7);
        assertThat(started).containsOnlyKeys(1);
        loops.advance(Duration.ofSeconds(2));
        assertThat(started).containsOnlyKeys(1, 2);
    }

    @Test
    void shouldNotHoldBackASmallFirstRequestForTheDebtOfLargeOnes() {
        throttled();

        connect().send(fake(PRODUCE, 2));

        assertThat(started).containsOnlyKeys(1, 2);
    }

    @Test
    void shouldKeepWhatAThrottledClientSentWithoutAcksBeforeItClosed() {
        FakeClient client = throttled();
        started.get(1).respondNothing();

        client.send(fake(PRODUCE, 2)).connection.onInputEnded();
        loops.advance(Duration.ofSeconds(2));

        assertThat(started).containsOnlyKeys(1, 2);
    }

    @Test
    void shouldNotRespondAfterAStorageFailure() {
        FakeClient client = connect().send(fake(PRODUCE, 1));
        rig.storageFailed = true;

        respond(1, 0);

        assertThat(client.responses).isEmpty();
        assertThat(client.closed).isTrue();
    }

    @Test
    void shouldSendOpenResponsesBeforeItStops() {
        FakeClient client = connect().send(fake(PRODUCE, 1));

        client.connection.stop();
        client.send(fake(PRODUCE, 2));
        respond(1, 0);
        assertThat(client.closed).isFalse();
        client.read(client.unreadBytes);

        assertThat(client.closed).isTrue();
        assertThat(client.correlationIds()).containsExactly(1);
        assertThat(started).containsOnlyKeys(1);
        assertThat(started.get(1).isStopping()).isTrue();
    }

    @Test
    void shouldAuthenticateInSeveralStepsAndOnlyOnce() {
        FakeClient client = connectWithSasl()
                .send(
                        Frames.apiVersions(0, 0),
                        Frames.handshake(1, "FAKE"),
                        Frames.authenticate("hello"),
                        Frames.authenticate("alice:secret"),
                        Frames.handshake(1, "FAKE"),
                        Frames.authenticate("bob:secret"),
                        fake(PRODUCE, 3, LARGE));

        assertThat(client.responses).map(response -> (int) response.getShort(8)).containsExactly(0, 0, 0, 0, 34, 34);
        assertThat(new String(client.responses.get(2).array(), ISO_8859_1)).endsWith("who?");
        assertThat(started.get(3).caller().principal().name()).isEqualTo("alice");
    }

    @Test
    void shouldCountResponsesBeforeTheLoopTakesThem() {
        FakeClient gone = connect().send(fake(FETCH, 1));
        FakeClient late = connect().send(fake(METADATA, 2));

        started.get(1).respond(ByteBuffer.allocate(ListenerRig.SHARED_BYTES / 4 * 5), ErrorCode.NONE);
        assertThat(rig.shared.responseBytes().isFull()).isTrue();
        started.get(2).respond(ByteBuffer.allocate(KafkaLimits.ALWAYS_ALLOWED_BYTES), ErrorCode.NONE);
        gone.connection.close();
        loops.runAll();

        assertThat(late.closed).isTrue();
        assertThat(rig.shared.responseBytes().used()).isZero();
    }

    @Test
    void shouldWarnOfANewProblemAndThenOnceAMinuteForEachApi() {
        connect().send(Frames.handshake(1, "FAKE"), Frames.handshake(1, "FAKE"), fake(FETCH, 1));
        started.get(1).warn("first\nline");
        loops.advance(ClientWarnings.PAUSE.minusMillis(1));
        started.get(1).warn("first\nline");
        started.get(1).warn("second");
        loops.advance(Duration.ofMillis(1));
        started.get(1).warn("second");

        assertThat(rig.warnings)
                .satisfiesExactly(
                        line -> assertThat(line)
                                .startsWith("SaslHandshake of the Kafka client test")
                                .contains("this listener's protocol is not SASL_SSL"),
                        line -> assertThat(line).endsWith("failed: first?line"),
                        line -> assertThat(line).endsWith("failed: second"),
                        line -> assertThat(line).endsWith("failed: second"));
    }

    @Test
    void shouldExchangeBareTokensAfterHandshakeVersionZero() {
        FakeClient client = connectWithSasl()
                .send(Frames.handshake(0, "FAKE"), Frames.token("hello"), Frames.token("alice:secret"), fake(FETCH, 3));
        FakeClient wrong = connectWithSasl().send(Frames.handshake(0, "FAKE"), Frames.token(""));
        wrong.read(wrong.unreadBytes);

        assertThat(client.responses.subList(1, 3))
                .map(ByteBuffer::array)
                .containsExactly(Frames.token("who?"), Frames.token(""));
        assertThat(started.get(3).caller().principal().name()).isEqualTo("alice");
        assertClosesAfter(wrong, Slot.FAILED_AUTHENTICATION_DELAY, "authentication=1");
        assertThat(wrong.responses).hasSize(1);
    }

    @ParameterizedTest
    @ValueSource(strings = {"alice:wrong", "broker-1:secret"})
    void shouldFailAfterADelayWithOneTextAndAllowNoSecondTry(String token) {
        FakeClient client = connectWithSasl()
                .send(
                        Frames.handshake(1, "FAKE"),
                        Frames.authenticate(token),
                        Frames.authenticate("alice:secret"),
                        fake(FETCH, 3));
        assertThat(client.responses).hasSize(1);

        loops.advance(Slot.FAILED_AUTHENTICATION_DELAY);
        client.read(client.unreadBytes);

        assertThat(client.responses).hasSize(2);
        assertThat((int) client.last().getShort(8)).isEqualTo(KafkaError.SASL_AUTHENTICATION_FAILED.code());
        assertThat(new String(client.last().array(), ISO_8859_1)).contains(Login.FAILURE_TEXT);
        assertThat(client.closed).isTrue();
        assertThat(started).isEmpty();
        assertThat(rig.registry
                        .get("tidemark.security.refusals")
                        .tag("reason", "authentication")
                        .counter()
                        .count())
                .isOne();
    }

    @Test
    void shouldRefuseAnUnknownMechanismAndStepsOutOfOrder() {
        List<FakeClient> refused = List.of(
                connectWithSasl().send(Frames.handshake(1, "GSSAPI")),
                connectWithSasl().send(Frames.authenticate("alice:secret")),
                connectWithSasl().send(Frames.handshake(1, "FAKE"), Frames.handshake(1, "FAKE")));

        loops.advance(Slot.FAILED_AUTHENTICATION_DELAY);
        refused.forEach(client -> client.read(client.unreadBytes));

        assertThat(refused).allMatch(client -> client.closed);
        assertThat(refused).map(client -> (int) client.last().getShort(8)).containsExactly(33, 34, 34);
        assertThat(new String(refused.get(0).last().array(), ISO_8859_1)).endsWith("FAKE");
    }

    @Test
    void shouldAllowLittleBeforeAuthentication() {
        connectWithSasl().send(fake(METADATA, 1));
        connectWithSasl().send(Frames.handshake(1, "FAKE"), Frames.authenticate("hello"), fake(PRODUCE, 2));
        connectWithSasl().send(Frames.handshake(1, "FAKE"), Frames.authenticate("x".repeat(20_000)));
        FakeClient slow = connectWithSasl().send(Frames.handshake(1, "FAKE"));

        assertClosesAfter(slow, KafkaLimits.AUTHENTICATION_TIMEOUT, "authentication=3 oversized=1");
        assertThat(started).isEmpty();
    }
}
