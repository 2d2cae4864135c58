package io.tidemark.server.peer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.tidemark.core.metrics.LoopMetrics;
import io.tidemark.model.Endpoint;
import io.tidemark.model.ErrorCode;
import io.tidemark.model.TopicId;
import io.tidemark.model.TopicPartition;
import io.tidemark.replication.LeaderChannel;
import io.tidemark.replication.fetch.ReplicaFetch;
import io.tidemark.replication.partition.Follower;
import io.tidemark.runtime.EventLoops;
import io.tidemark.server.FakeBroker;
import io.tidemark.server.grpc.MessageLimits;
import io.tidemark.server.lag.Lag;
import io.tidemark.server.lag.Position;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A fetcher's loop and connection in broker 1, with broker 2 as the leader. */
final class LeaderChannelIT extends TwoBrokers {
    private static final String NAME = "replica-fetcher-2-0";
    private static final TopicPartition PARTITION = new TopicPartition("a", 0);
    private static final MessageLimits LIMITS = new MessageLimits(8 << 20, 64 << 20);
    private static final ReplicaFetch.Request FETCH =
            new ReplicaFetch.Request(new Follower(1, 101), 0, 1, 100, 1, 1 << 20, List.of(), List.of());

    private final BlockingQueue<Throwable> failures = new LinkedBlockingQueue<>();
    private final BlockingQueue<ErrorCode> errors = new LinkedBlockingQueue<>();
    private final BlockingQueue<Consumer<ReplicaFetch.Answer>> held = new LinkedBlockingQueue<>();
    private final AtomicInteger cancelled = new AtomicInteger();
    private GrpcLeaderChannels channels;
    private EventLoops.Loop loop;
    private LeaderChannel channel;

    @BeforeEach
    void openFetcher() {
        channels = new GrpcLeaderChannels(
                one.connections,
                one.peerSettings,
                (name, failure) -> failures.add(failure),
                new LoopMetrics(one.registry));
        loop = channels.openLoop(NAME, name -> null);
        channel = onLoop(() -> channels.open(2, two.peerEndpoint()));
    }

    @AfterEach
    void closeFetcher() {
        channels.close();
        assertThat(failures).isEmpty();
    }

    // Fails if: the response is handed to another thread, or its batches are copied to the heap
    @Test
    void shouldDeliverBatchesOnTheFetchersThreadInDirectMemory() throws Exception {
        byte[] batches = new byte[1_000_000];
        new Random(1).nextBytes(batches);
        respondWith(batches);
        assertThat(fetch()).isEqualTo(ErrorCode.NONE);
        BlockingQueue<List<Object>> seen = new LinkedBlockingQueue<>();

        for (int i = 0; i < 3; i++) {
            loop.execute(() -> {
                Thread sender = Thread.currentThread();
                channel.fetch(FETCH, answer -> {
                    ByteBuffer received = answer.results().get(0).batches();
                    seen.add(List.of(
                            sender == Thread.currentThread(),
                            sender.getName(),
                            received.isDirect(),
                            received.equals(ByteBuffer.wrap(batches))));
                });
            });
            assertThat(next(seen)).containsExactly(true, NAME, true, true);
        }
    }

    @Test
    void shouldTimeOutAndReachTheLeaderAgain() throws Exception {
        useMargin(Duration.ofMillis(300));
        holdFetches();

        assertThat(fetch()).isEqualTo(ErrorCode.REQUEST_TIMED_OUT);

        await("the leader holds nothing for a stream that is gone").until(() -> cancelled.get() == held.size());
        respondWith(new byte[10]);
        await("on a busy machine more than one may be late").until(() -> fetch() == ErrorCode.NONE);
    }

    // Fails if: the timeout goes by the clock, or other connections share the fetcher's thread
    @Test
    void shouldNeitherTimeOutNorDelayOtherCallsWhileTheLoopIsBusy() throws Exception {
        useMargin(Duration.ofMillis(600));
        await().until(() -> fetch() == ErrorCode.NONE);
        holdFetches();
        send();
        Consumer<ReplicaFetch.Answer> leader = next(held);
        CompletableFuture<Void> disk = new CompletableFuture<>();
        CompletableFuture<Void> busy = new CompletableFuture<>();
        loop.execute(() -> {
            busy.complete(null);
            disk.join();
        });
        busy.get(20, TimeUnit.SECONDS);

        leader.accept(new ReplicaFetch.Answer(ErrorCode.NONE, 9, List.of()));
        BlockingQueue<List<Lag>> lags = new LinkedBlockingQueue<>();
        new GrpcLagRoute(1, null, one.connections)
                .measure(
                        two.registration(),
                        List.of(new Position(PARTITION, new TopicId(3, 4), 0)),
                        Duration.ZERO,
                        lags::add);
        assertThat(next(lags)).hasSize(1);
        one.loop.schedule(Duration.ofMillis(900), () -> disk.complete(null));

        assertThat(next(errors)).isEqualTo(ErrorCode.NONE);
    }

    @Test
    void shouldFailWhatIsOutstandingWhenTheChannelClosesAndKeepTheConnection() throws Exception {
        holdFetches();
        send();
        next(held);

        loop.execute(channel::close);

        assertThat(next(errors)).isEqualTo(ErrorCode.BROKER_NOT_AVAILABLE);
        assertThat(fetch()).isEqualTo(ErrorCode.BROKER_NOT_AVAILABLE);
        await().until(() -> cancelled.get() == 1);
        assertThat(errors).isEmpty();
        assertThat(connections()).isEqualTo(1);
        respondWith(new byte[10]);
        channel = onLoop(() -> channels.open(2, two.peerEndpoint()));
        assertThat(fetch()).isEqualTo(ErrorCode.NONE);
        assertThat(connections()).isEqualTo(1);
    }

    // Fails if: a failed connection is kept, with gRPC's backoff
    @Test
    void shouldReachARestartedLeaderWithTheNextFetch() throws Exception {
        Endpoint address = two.peerEndpoint();
        assertThat(fetch()).isEqualTo(ErrorCode.NONE);
        two.close();
        for (int i = 0; i < 20; i++) {
            assertThat(fetch()).isEqualTo(ErrorCode.BROKER_NOT_AVAILABLE);
        }

        two = new FakeBroker(2, address, LIMITS, Duration.ofSeconds(10));

        assertThat(fetch()).isEqualTo(ErrorCode.NONE);
    }

    // Fails if: gRPC catches what an append throws, so that the broker does not halt
    @Test
    void shouldReportAFailureOfTheCallback() throws Exception {
        RuntimeException broken = new IllegalStateException("broken");

        loop.execute(() -> channel.fetch(FETCH, answer -> {
            throw broken;
        }));

        assertThat(next(failures)).isSameAs(broken);
    }

    @Test
    void shouldReleaseThreadConnectionAndGaugeWithTheLoop() throws Exception {
        assertThat(fetch()).isEqualTo(ErrorCode.NONE);
        Thread thread = onLoop(Thread::currentThread);
        assertThat(one.registry
                        .find("tidemark.executor.queue.size")
                        .tag("pool", NAME)
                        .gauge())
                .isNotNull();

        loop.close();

        await().until(() -> !thread.isAlive() && connections() == 0);
        assertThat(one.registry
                        .find("tidemark.executor.queue.size")
                        .tag("pool", NAME)
                        .gauge())
                .isNull();
        loop.execute(() -> failures.add(new AssertionError("a closed loop ran a task")));
        loop.schedule(Duration.ZERO, () -> {}).cancel();
    }

    private void useMargin(Duration margin) throws IOException {
        channels.close();
        one.close();
        one = new FakeBroker(1, new Endpoint("127.0.0.1", 0), LIMITS, margin);
        openFetcher();
    }

    private void respondWith(byte[] batches) {
        two.replicaFetch = (request, answer) -> {
            answer.accept(new ReplicaFetch.Answer(
                    ErrorCode.NONE,
                    9,
                    List.of(new ReplicaFetch.Result(PARTITION, ErrorCode.NONE, 5, 0, ByteBuffer.wrap(batches), null))));
            return () -> {};
        };
    }

    private void holdFetches() {
        two.replicaFetch = (request, answer) -> {
            held.add(answer);
            return cancelled::incrementAndGet;
        };
    }

    private int connections() {
        return (int) two.registry
                .get("tidemark.connections")
                .tag("listener", "peers")
                .gauge()
                .value();
    }

    private void send() {
        loop.execute(() -> channel.fetch(FETCH, answer -> errors.add(answer.error())));
    }

    private ErrorCode fetch() throws InterruptedException {
        send();
        return next(errors);
    }

    private <T> T onLoop(Supplier<T> task) {
        return CompletableFuture.supplyAsync(task, loop).join();
    }
}
