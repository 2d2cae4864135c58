package io.tidemark.mirror.net;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.awaitility.Awaitility.await;

import io.grpc.netty.shaded.io.netty.buffer.PooledByteBufAllocator;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.tidemark.core.metrics.LoopMetrics;
import io.tidemark.core.runtime.SystemEventLoops;
import io.tidemark.kafka.wire.Api;
import io.tidemark.kafka.wire.KafkaError;
import io.tidemark.kafka.wire.RequestHeader;
import io.tidemark.kafka.wire.messages.Absent;
import io.tidemark.kafka.wire.messages.ApiVersionsMessages;
import io.tidemark.kafka.wire.messages.ApiVersionsMessages.ApiVersion;
import io.tidemark.kafka.wire.messages.FetchMessages;
import io.tidemark.kafka.wire.messages.ListGroupsMessages;
import io.tidemark.kafka.wire.messages.MetadataMessages;
import io.tidemark.kafka.wire.messages.SaslAuthenticateMessages;
import io.tidemark.kafka.wire.messages.SaslHandshakeMessages;
import io.tidemark.mirror.net.FakeBroker.Peer;
import io.tidemark.mirror.source.SourceConnection;
import io.tidemark.mirror.source.SourceException;
import io.tidemark.mirror.source.SourceException.Kind;
import io.tidemark.runtime.EventLoop;
import io.tidemark.runtime.SystemClock;
import io.tidemark.runtime.SystemRandomness;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Connections to a broker that misbehaves. The test kit's ListenersIT has those to a real one, with TLS. */
final class NettySourcesIT {
    private static final long SEED = Long.getLong("tidemark.seed", 1279);
    private static final int MIB = 1 << 20;
    private static final Duration PATIENCE = Duration.ofSeconds(30);
    private static final String LOGIN =
            "security.protocol=SASL_PLAINTEXT\nsasl.username=u\nsasl.password=hunter2\nsasl.mechanism=";
    private static final ListGroupsMessages.Request LIST = new ListGroupsMessages.Request(List.of(), List.of());
    private static final FetchMessages.Request FETCH =
            new FetchMessages.Request(-1, 0, 1, 1, 0, 0, -1, List.of(), List.of(), "");

    private final Random random = new Random(SEED);
    private final List<Throwable> thrownOnLoop = new CopyOnWriteArrayList<>();
    private final SystemEventLoops loops = new SystemEventLoops(
            new SystemClock(), (task, thrown) -> thrownOnLoop.add(thrown), new LoopMetrics(new SimpleMeterRegistry()));
    private final EventLoop loop = loops.open("caller");
    private final FrameMemory memory = new FrameMemory(3 * MIB);
    private final FakeBroker broker = new FakeBroker();
    private final List<Peer> peers = new ArrayList<>();
    private final List<SourceConnection> connections = new ArrayList<>();
    private Path file;
    private NettySources sources;

    private record Pair(SourceConnection connection, Peer peer) {}

    NettySourcesIT() throws IOException {}

    @BeforeEach
    void start(@TempDir Path directory) {
        file = directory.resolve("old.properties");
        sources = new NettySources(
                name -> SourceSettings.of(SourceFile.in(directory, name)), 1, new SystemRandomness(), memory);
    }

    @AfterEach
    void stop() throws Exception {
        // Fetched records outlive their socket, so only their connection frees them.
        onLoop(() -> connections.forEach(SourceConnection::close));
        sources.close();
        loops.close();
        broker.close();
        for (Peer peer : peers) {
            peer.close();
        }
        assertThat(thrownOnLoop).isEmpty();
        eventually(() -> memory.usedBytes() == 0);
    }

    @Test
    void shouldFallBackToTheOldestApiVersionsAndUseWhatBothHave() throws Exception {
        var connecting = connect("");
        Peer peer = accept();
        peer.write(FakeBroker.join(
                ApiVersionsMessages.writeUnsupportedVersion(peer.read().correlationId())));
        RequestHeader second = peer.read();
        List<ApiVersion> ranges = List.of(new ApiVersion(1, 0, 11), new ApiVersion(3, 0, 6), new ApiVersion(16, 0, 99));
        peer.write(FakeBroker.join(ApiVersionsMessages.API.writeResponse(
                second.correlationId(), 0, ApiVersionsMessages.Response.of(KafkaError.NONE, ranges))));

        SourceConnection connection = get(connecting);

        assertThat(second.apiVersion()).isZero();
        assertThat(connection.version(FetchMessages.API)).isEqualTo(11);
        assertThat(connection.version(ListGroupsMessages.API)).isEqualTo(ListGroupsMessages.API.maxVersion());
        assertThat(connection.version(MetadataMessages.API))
                .as("without leader epochs")
                .isEqualTo(-1);
        assertThat(connection.version(SaslHandshakeMessages.API)).isEqualTo(-1);
    }

    @Test
    void shouldTryTheOtherBootstrapServers() throws Exception {
        try (Socket deaf = new Socket()) {
            deaf.bind(new InetSocketAddress("127.0.0.1", 0));
            String refusing = "127.0.0.1:" + deaf.getLocalPort();
            assertFails(connect("bootstrap.servers=" + refusing), Kind.UNREACHABLE, refusing + ": cannot connect");

            var connecting = connect("bootstrap.servers=" + (refusing + ",").repeat(50) + broker.address());
            accept().negotiate();

            assertThat(get(connecting).isOpen()).isTrue();
        }
    }

    @Test
    void shouldCompleteCallsInTheirOrderOnTheCallersLoop() throws Exception {
        Pair pair = open();
        List<CompletableFuture<String>> names = new ArrayList<>();
        onLoop(() -> {
            for (int i = 0; i < 20; i++) {
                names.add(pair.connection
                        .call(ListGroupsMessages.API, 4, LIST, PATIENCE)
                        .thenApply(response -> response.groups().get(0).groupId() + " " + loop.inLoop()));
            }
        });

        for (int i = 0; i < 20; i++) {
            pair.peer.respond(ListGroupsMessages.API, groups("g" + i));
            assertThat(get(names.get(i))).isEqualTo("g" + i + " true");
        }
    }

    @Test
    void shouldAssembleFramesOfAnySizeFromAnyPieces() throws Exception {
        System.out.println("-Dtidemark.seed=" + SEED);
        Pair pair = open();
        for (int size : List.of(0, 100, 200_000, 300_000, 5 * MIB, 4 * MIB, 9, 6 * MIB)) {
            ByteBuffer records = records(size);
            var fetched = call(pair, FetchMessages.API, FETCH);
            byte[] frame = pair.peer.prepare(FetchMessages.API, fetched(records));
            for (int at = 0, piece; at < frame.length; at += piece) {
                piece = Math.min(frame.length - at, at < 8 ? 1 : 1 + random.nextInt(MIB));
                pair.peer.socket().getOutputStream().write(frame, at, piece);
            }

            assertThat(recordsOf(get(fetched)).mismatch(records)).isEqualTo(-1);
        }
    }

    // Fails if: BrokerChannel frees a response's frame when the socket breaks
    @Test
    void shouldKeepRecordsUntilTheCallerIsDoneAndLetOthersWaitForTheirMemory() throws Exception {
        Pair first = open();
        Pair second = open();
        ByteBuffer records = records(2 * MIB);
        var held = call(first, FetchMessages.API, FETCH);
        first.peer.respond(FetchMessages.API, fetched(records));
        get(held);
        first.peer.close();
        eventually(() -> !first.connection.isOpen());

        ByteBuffer others = records(2 * MIB);
        var waiting = call(second, FetchMessages.API, FETCH);
        byte[] frame = second.peer.prepare(FetchMessages.API, fetched(others));
        second.peer.write(Arrays.copyOf(frame, 20_000));
        eventually(memory::isContended);
        assertThat(recordsOf(get(held)).mismatch(records)).isEqualTo(-1);
        onLoop(first.connection::releaseRecords);
        second.peer.write(Arrays.copyOfRange(frame, 20_000, frame.length));

        assertThat(recordsOf(get(waiting)).mismatch(others)).isEqualTo(-1);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            15030300020250   | MISCONFIGURED | this port uses TLS
            485454502f312e31 | MISCONFIGURED | this port serves HTTP
            00080001         | MALFORMED     | a response of 524289 bytes; the limit is 524288
            ffffffff         | MALFORMED     | a response of 4294967295 bytes
            0000000400000009 | MALFORMED     | correlation id
            0000000400000001 | MALFORMED     | the frame ends before the response does
            0000ffff00       | UNREACHABLE   | does it match security.protocol=PLAINTEXT?
            """)
    void shouldExplainWhatIsNoResponse(String bytes, Kind kind, String cause) throws Exception {
        var connecting = connect("");
        try (Peer peer = accept()) {
            peer.read();
            peer.write(HexFormat.of().parseHex(bytes));
        }

        assertFails(connecting, kind, cause);
    }

    @Test
    void shouldRefuseAnOversizedFetchAndAllocateNoneThatIsOnlyAnnounced() throws Exception {
        Pair oversized = open();
        var refused = call(oversized, FetchMessages.API, FETCH);
        oversized.peer.read();
        oversized.peer.write(ByteBuffer.allocate(4).putInt(128 * MIB + 1).array());
        assertFails(refused, Kind.MALFORMED, "the limit is 134217728");

        Pair announced = open();
        long before = PooledByteBufAllocator.DEFAULT.metric().usedDirectMemory();
        var cut = call(announced, FetchMessages.API, FETCH);
        announced.peer.read();
        announced.peer.write(ByteBuffer.allocate(100).putInt(128 * MIB).array());
        eventually(() -> memory.usedBytes() > 0);
        // The one I/O thread has then finished that read.
        open();
        assertThat(PooledByteBufAllocator.DEFAULT.metric().usedDirectMemory() - before)
                .isLessThan(16 * MIB);
        announced.peer.close();
        assertFails(cut, Kind.UNREACHABLE, "closed the connection");
    }

    // Fails if: a timeout begins again only after some amount of bytes
    @Test
    void shouldWaitForAResponseForAsLongAsItMoves() throws Exception {
        Pair pair = open();
        ByteBuffer records = records(4_000);
        var slow = fetchWithin(pair, Duration.ofSeconds(2));
        byte[] frame = pair.peer.prepare(FetchMessages.API, fetched(records));

        for (int at = 0; at < frame.length; at += 100) {
            pair.peer.write(Arrays.copyOfRange(frame, at, Math.min(frame.length, at + 100)));
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(100));
        }

        assertThat(recordsOf(get(slow)).mismatch(records)).isEqualTo(-1);
    }

    @Test
    void shouldGiveTheMemoryOfASlowResponseToOneThatHasWaitedItsTimeout() throws Exception {
        Pair first = open();
        Pair second = open();
        var slow = call(first, FetchMessages.API, FETCH);
        first.peer.write(Arrays.copyOf(first.peer.prepare(FetchMessages.API, fetched(records(2 * MIB))), 20_000));
        eventually(() -> memory.usedBytes() > 0);

        ByteBuffer records = records(2 * MIB);
        var waiting = fetchWithin(second, Duration.ofSeconds(2));
        second.peer.respond(FetchMessages.API, fetched(records));

        assertFails(slow, Kind.UNREACHABLE, "its response was the slowest");
        assertThat(recordsOf(get(waiting)).mismatch(records)).isEqualTo(-1);
    }

    private CompletableFuture<FetchMessages.Response> fetchWithin(Pair pair, Duration timeout) throws Exception {
        return get(CompletableFuture.supplyAsync(
                () -> pair.connection.call(FetchMessages.API, FetchMessages.API.maxVersion(), FETCH, timeout), loop));
    }

    @Test
    void shouldFailAllCallsAndCloseWhenOneTimesOut() throws Exception {
        Pair pair = open();
        var patient = call(pair, ListGroupsMessages.API, LIST);
        var hasty = CompletableFuture.supplyAsync(
                        () -> pair.connection.call(ListGroupsMessages.API, 4, LIST, Duration.ofMillis(10)), loop)
                .thenCompose(call -> call);

        assertFails(hasty, Kind.UNREACHABLE, "no response to ListGroups within 10 ms");
        assertFails(patient, Kind.UNREACHABLE, "no response");
        assertFails(call(pair, ListGroupsMessages.API, LIST), Kind.UNREACHABLE, "no response");
        assertThat(pair.connection.isOpen()).isFalse();
        assertThat(pair.peer.socket().getInputStream().readAllBytes())
                .as("the requests, and then the end")
                .isNotEmpty();
    }

    @Test
    void shouldFailWhatIsOutstandingOrLateWhenAllIsClosed() throws Exception {
        Pair pair = open();
        var outstanding = call(pair, ListGroupsMessages.API, LIST);
        pair.peer.read();
        var connecting = connect("");
        accept().read();

        sources.close();

        assertFails(outstanding, Kind.UNREACHABLE, "closed");
        assertFails(connecting, Kind.UNREACHABLE, "closed");
        assertFails(call(pair, ListGroupsMessages.API, LIST), Kind.UNREACHABLE, "closed");
        assertFails(connect(""), Kind.UNREACHABLE, "closed");
    }

    @Test
    void shouldCloseItsSocketsIfItIsClosedWhileItsThreadRunsTasks() throws Exception {
        // The thread of the socket calls execute, in a task.
        EventLoop closing = (EventLoop) Proxy.newProxyInstance(
                EventLoop.class.getClassLoader(), new Class<?>[] {EventLoop.class}, (proxy, method, arguments) -> {
                    sources.close();
                    return method.invoke(loop, arguments);
                });
        Files.writeString(file, "bootstrap.servers=" + broker.address());
        var connecting = sources.connect("old", Optional.empty(), closing);
        Peer peer = accept();
        peer.negotiate();
        SourceConnection connection = get(connecting);

        eventually(() -> !connection.isOpen());
        assertThat(peer.socket().getInputStream().read()).isEqualTo(-1);
    }

    @Test
    void shouldLogInAgainBeforeItSendsInASessionThatEnds() throws Exception {
        var connecting = connect(LOGIN + "PLAIN");
        Peer peer = accept();
        peer.negotiate();
        acceptMechanism(peer);
        peer.respond(SaslAuthenticateMessages.API, token("", 1));
        Pair pair = new Pair(get(connecting), peer);
        // The session's timer has run once a later one of the same thread has.
        Pair other = open();
        assertFails(
                CompletableFuture.supplyAsync(
                                () -> other.connection.call(ListGroupsMessages.API, 4, LIST, Duration.ofMillis(2)),
                                loop)
                        .thenCompose(call -> call),
                Kind.UNREACHABLE,
                "no response");

        var listed = call(pair, ListGroupsMessages.API, LIST);
        acceptMechanism(peer);
        peer.respond(SaslAuthenticateMessages.API, token("", Long.MAX_VALUE));
        peer.respond(ListGroupsMessages.API, groups("g"));

        assertThat(get(listed)).isEqualTo(groups("g"));
    }

    // Fails if: PasswordLogin does not verify the server's signature
    @Test
    void shouldRefuseASourceThatDoesNotKnowThePassword() throws Exception {
        var connecting = connect(LOGIN + "SCRAM-SHA-256");
        Peer peer = accept();
        peer.negotiate();
        acceptMechanism(peer);
        ByteBuffer frame = peer.readFrame();
        RequestHeader header = RequestHeader.read(frame);
        String first = new String(
                SaslAuthenticateMessages.API
                        .readRequest(frame, header.apiVersion())
                        .authBytes(),
                UTF_8);
        peer.write(FakeBroker.join(SaslAuthenticateMessages.API.writeResponse(
                header.correlationId(),
                header.apiVersion(),
                token(first.substring(first.indexOf("r=")) + "x,s=c2FsdA==,i=4096", 0))));
        peer.respond(SaslAuthenticateMessages.API, token("v=AAAA", 0));

        assertFails(connecting, Kind.DENIED, "its SCRAM signature is wrong");
    }

    @ParameterizedTest
    @CsvSource({"hunter2 is wrong, check the user and the password", "no\u001b[2Jway, The source says: no?[2Jway"})
    void shouldRepeatNeitherThePasswordNorControlCharacters(String reason, String cause) throws Exception {
        var connecting = connect(LOGIN + "PLAIN");
        Peer peer = accept();
        peer.negotiate();
        acceptMechanism(peer);
        peer.respond(
                SaslAuthenticateMessages.API,
                new SaslAuthenticateMessages.Response(KafkaError.SASL_AUTHENTICATION_FAILED, reason, new byte[0], 0));

        assertFails(connecting, Kind.DENIED, cause);
    }

    @Test
    void shouldSayThatQuotesArePartOfAPasswordThatIsRefused() throws Exception {
        var connecting = connect(LOGIN.replace("hunter2", "\"hunter2\"") + "PLAIN");
        Peer peer = accept();
        peer.negotiate();
        acceptMechanism(peer);
        peer.respond(
                SaslAuthenticateMessages.API,
                new SaslAuthenticateMessages.Response(KafkaError.SASL_AUTHENTICATION_FAILED, null, new byte[0], 0));

        assertFails(connecting, Kind.DENIED, "line 4: the value of \"sasl.password\" includes its quotes");
    }

    @Test
    void shouldPointAtTypographicQuotesInALoginThatIsRefused() throws Exception {
        var connecting = connect(
                LOGIN + "PLAIN\nsasl.jaas.config=PlainLoginModule required username=\u201cme\u201d password=x;");
        Peer peer = accept();
        peer.negotiate();
        acceptMechanism(peer);
        peer.respond(
                SaslAuthenticateMessages.API,
                new SaslAuthenticateMessages.Response(KafkaError.SASL_AUTHENTICATION_FAILED, null, new byte[0], 0));

        assertFails(connecting, Kind.DENIED, "typographic quotes");
    }

    private static void acceptMechanism(Peer peer) throws IOException {
        peer.respond(SaslHandshakeMessages.API, new SaslHandshakeMessages.Response(KafkaError.NONE, List.of()));
    }

    private static SaslAuthenticateMessages.Response token(String text, long lifetimeMs) {
        return new SaslAuthenticateMessages.Response(KafkaError.NONE, null, text.getBytes(UTF_8), lifetimeMs);
    }

    private static ListGroupsMessages.Response groups(String id) {
        return new ListGroupsMessages.Response(KafkaError.NONE, List.of(new ListGroupsMessages.Group(id, "", "", "")));
    }

    private ByteBuffer records(int size) {
        byte[] bytes = new byte[size];
        random.nextBytes(bytes);
        return ByteBuffer.wrap(bytes);
    }

    private static FetchMessages.Response fetched(ByteBuffer records) {
        var partition = new FetchMessages.PartitionResult(0, KafkaError.NONE, 1, 1, 0, null, null, null, -1, records);
        return new FetchMessages.Response(
                KafkaError.NONE,
                0,
                List.of(new FetchMessages.TopicResult("", Absent.TOPIC_ID, List.of(partition))),
                List.of());
    }

    private static ByteBuffer recordsOf(FetchMessages.Response response) {
        return response.responses().get(0).partitions().get(0).records();
    }

    private CompletableFuture<SourceConnection> connect(String lines) throws IOException {
        Files.writeString(file, "bootstrap.servers=" + broker.address() + "\n" + lines);
        return sources.connect("old", Optional.empty(), loop);
    }

    private Peer accept() throws IOException {
        peers.add(broker.accept());
        return peers.get(peers.size() - 1);
    }

    private Pair open() throws Exception {
        var connecting = connect("");
        Peer peer = accept();
        peer.negotiate();
        SourceConnection connection = get(connecting);
        connections.add(connection);
        return new Pair(connection, peer);
    }

    private <Q, R> CompletableFuture<R> call(Pair pair, Api<Q, R> api, Q request) throws Exception {
        return get(CompletableFuture.supplyAsync(
                () -> pair.connection.call(api, api.maxVersion(), request, PATIENCE), loop));
    }

    private void onLoop(Runnable task) throws Exception {
        get(CompletableFuture.runAsync(task, loop));
    }

    private static <T> T get(CompletableFuture<T> future) throws Exception {
        return future.get(PATIENCE.toSeconds(), TimeUnit.SECONDS);
    }

    private static void eventually(BooleanSupplier condition) {
        await().pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofMillis(2))
                .atMost(PATIENCE)
                .until(condition::getAsBoolean);
    }

    private static void assertFails(CompletableFuture<?> future, Kind kind, String cause) {
        assertThat(catchThrowable(() -> get(future)))
                .cause()
                .hasMessageContaining(cause)
                .hasMessageNotContaining("hunter2")
                .isInstanceOfSatisfying(
                        SourceException.class,
                        failure -> assertThat(failure.kind()).isEqualTo(kind));
    }
}
