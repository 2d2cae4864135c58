package io.tidemark.server.api;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.core.buffer.ReadBufferPool;
import io.tidemark.core.buffer.ReadLease;
import io.tidemark.core.buffer.ReadRefusedException;
import io.tidemark.core.testkit.ManualClock;
import io.tidemark.core.testkit.ManualScheduler;
import io.tidemark.model.ErrorCode;
import io.tidemark.model.TopicPartition;
import io.tidemark.replication.fetch.ConsumerFetch;
import io.tidemark.runtime.Cancellable;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class LimitedFetchesTest {
    private static final int MAX_BYTES = 100;
    private static final int LARGE_BYTES = 2 * MAX_BYTES;
    private static final int WAIT_MS = 5_000;
    private static final TopicPartition PARTITION = new TopicPartition("t", 0);

    private final ManualScheduler scheduler = new ManualScheduler(new ManualClock());
    private final ClientBudgets budgets =
            new ClientBudgets(new ClientBudgets.Sizes(1, 1, 1, 1, 1, MAX_BYTES, 1), scheduler, scheduler.clock());
    private final Limit limit = budgets.responseBytes();
    private final ReadBufferPool pool = new ReadBufferPool(16 << 20);
    private final AtomicInteger reclaims = new AtomicInteger();

    /** A fetch that has reached the handler, whose part the test plays. */
    private final class Fetch {
        private final ReadLease lease = pool.lease();
        private final List<ConsumerFetch.Request> reads = new ArrayList<>();
        private final List<ErrorCode> outcomes = new ArrayList<>();
        private final Cancellable handle;
        private Consumer<List<ConsumerFetch.Result>> answer;
        private Runnable whileSending = () -> {};

        Fetch() {
            this(WAIT_MS);
        }

        Fetch(int maxWaitMs) {
            FetchPort handler = (request, callback) -> {
                reads.add(request);
                answer = callback;
                return () -> {};
            };
            handle = budgets.fetches(handler)
                    .fetch(new ConsumerFetch.Request(maxWaitMs, 1, 1_000, List.of(), false, lease), results -> {
                        outcomes.add(results.get(0).error());
                        whileSending.run();
                    });
        }

        ConsumerFetch.Request read() {
            return reads.get(reads.size() - 1);
        }

        Fetch finish(int sizeBytes) {
            ReadLease used = read().lease();
            ByteBuffer batches = used.reserve(sizeBytes, 0);
            used.keep(sizeBytes);
            return finish(ErrorCode.NONE, batches);
        }

        Fetch finish(ErrorCode error, ByteBuffer batches) {
            ReadLease used = read().lease();
            try {
                answer.accept(List.of(new ConsumerFetch.Result(PARTITION, error, "", 1, 0, batches, null, -1, -1)));
            } finally {
                used.release();
            }
            return this;
        }
    }

    @BeforeEach
    void countReclaims() {
        budgets.onResponsesFull(reclaims::incrementAndGet);
    }

    @Test
    void shouldChargeAndThrottleFileRangesLikeBytes() {
        List<ConsumerFetch.Result> range = List.of(new ConsumerFetch.Result(
                PARTITION, ErrorCode.NONE, "", 1, 0, ByteBuffer.allocate(0), null, -1, -1, 1, List.of(), LARGE_BYTES));
        Fetch first = new Fetch();
        Fetch second = new Fetch();
        first.whileSending = () -> assertThat(first.lease.takeCharge()).isEqualTo(LARGE_BYTES);

        first.answer.accept(range);
        second.answer.accept(range);
        scheduler.advance(Duration.ofMillis(2 * WAIT_MS));

        assertThat(first.outcomes).containsExactly(ErrorCode.NONE);
        assertThat(second.outcomes).containsExactly(ErrorCode.THROTTLED);
        limit.add(-LARGE_BYTES);
    }

    @Test
    void shouldDelayAFetchThatFinishesWhileAnotherResponseIsCopied() {
        Fetch first = new Fetch();
        Fetch second = new Fetch();
        first.whileSending = () -> assertThat(second.finish(1).outcomes).isEmpty();

        first.finish(MAX_BYTES);
        scheduler.runDue();
        second.finish(1);

        assertThat(first.outcomes).containsExactly(ErrorCode.NONE);
        assertThat(second.outcomes).containsExactly(ErrorCode.NONE);
        assertThat(second.reads).extracting(ConsumerFetch.Request::maxWaitMs).containsExactly(WAIT_MS, 0);
        assertThat(limit.hits()).isZero();
        assertHoldsNothing();
    }

    @Test
    void shouldServeInTheOrderOfArrivalAndHoldNoBatchesMeanwhile() {
        limit.add(MAX_BYTES);
        Fetch large = new Fetch().finish(LARGE_BYTES);
        Fetch small = new Fetch().finish(1);
        Fetch secondLarge = new Fetch().finish(LARGE_BYTES);
        Fetch last = new Fetch().finish(1);
        assertThat(budgets.queuedFetches()).isEqualTo(4);
        assertThat(pool.leasedBytes()).isZero();
        assertThat(limit.used()).isEqualTo(MAX_BYTES);

        release(MAX_BYTES);
        assertThat(readsOf(large, small, secondLarge, last)).containsExactly(2, 1, 1, 1);
        assertThat(large.read().maxBytes()).isEqualTo(LARGE_BYTES);

        large.finish(LARGE_BYTES);
        scheduler.runDue();
        assertThat(readsOf(large, small, secondLarge, last)).containsExactly(2, 2, 2, 1);

        small.finish(1);
        secondLarge.finish(LARGE_BYTES);
        scheduler.runDue();
        last.finish(1);
        assertThat(List.of(large, small, secondLarge, last))
                .allSatisfy(each -> assertThat(each.outcomes).containsExactly(ErrorCode.NONE));
        assertHoldsNothing();
    }

    // Fails if: a fetch that has not waited is admitted between a release and the queue's turn
    @Test
    void shouldNotLetANewcomerOvertake() {
        // This queue is not told of releases, like one whose releasing thread has not got that far.
        ResponseQueue queue = new ResponseQueue(limit, () -> {}, scheduler, scheduler.clock());
        FetchPort handler = (request, callback) -> {
            callback.accept(List.of(new ConsumerFetch.Result(
                    PARTITION, ErrorCode.NONE, "", 1, 0, ByteBuffer.allocate(1), null, -1, -1)));
            return () -> {};
        };
        FetchPort limited = new LimitedFetches(handler, limit, queue, scheduler.clock());
        ConsumerFetch.Request request = new ConsumerFetch.Request(0, 1, 1, List.of());
        List<String> served = new ArrayList<>();
        limit.add(MAX_BYTES);
        limited.fetch(request, results -> served.add("waiter"));

        limit.add(-MAX_BYTES);
        limited.fetch(request, results -> served.add("newcomer"));
        scheduler.runDue();

        assertThat(served).containsExactly("waiter", "newcomer");
    }

    @Test
    void shouldKeepItsPlaceIfTheSecondReadNeedsMoreThanWasReserved() {
        limit.add(MAX_BYTES);
        Fetch grown = new Fetch().finish(1);
        Fetch later = new Fetch().finish(1);
        release(1);

        grown.finish(LARGE_BYTES);
        scheduler.runDue();

        assertThat(readsOf(grown, later)).containsExactly(3, 1);
        assertThat(grown.finish(LARGE_BYTES).outcomes).containsExactly(ErrorCode.NONE);
    }

    @ParameterizedTest
    @CsvSource({"0, 500, 1", "499, 500, 1", "2500, 2500, 3"})
    void shouldThrottleAfterTheWait(int maxWaitMs, int expectedMs, int expectedReclaims) {
        limit.add(MAX_BYTES);
        Fetch fetch = new Fetch(maxWaitMs);
        scheduler.advance(Duration.ofMillis(100));
        fetch.finish(1);

        scheduler.advance(Duration.ofMillis(expectedMs - 101));
        assertThat(fetch.outcomes).isEmpty();
        scheduler.advance(Duration.ofMillis(1));
        release(MAX_BYTES);

        assertThat(fetch.outcomes).containsExactly(ErrorCode.THROTTLED);
        assertThat(reclaims).hasValue(expectedReclaims);
        assertThat(limit.hits()).isEqualTo(1);
        assertHoldsNothing();
    }

    @Test
    void shouldNotDelayAResponseWithoutRecords() {
        limit.add(MAX_BYTES);
        new Fetch().finish(1);

        assertThat(new Fetch().finish(ErrorCode.NONE, ByteBuffer.allocate(0)).outcomes)
                .containsExactly(ErrorCode.NONE);
    }

    @Test
    void shouldForgetACancelledFetchAtEachStage() {
        limit.add(MAX_BYTES);
        Fetch queued = new Fetch().finish(1);
        Fetch reserved = new Fetch().finish(1);
        Fetch reading = new Fetch().finish(1);

        queued.handle.cancel();
        assertThat(budgets.queuedFetches()).isEqualTo(2);
        limit.add(-MAX_BYTES);
        reserved.handle.cancel();
        scheduler.runDue();
        reading.handle.cancel();
        reading.finish(1);

        assertThat(readsOf(queued, reserved, reading)).containsExactly(1, 1, 2);
        assertThat(List.of(queued, reserved, reading))
                .allSatisfy(each -> assertThat(each.outcomes).isEmpty());
        assertHoldsNothing();
    }

    @Test
    void shouldLetOneFetchAtATimeReadABatchAboveTheLimit() {
        Fetch first = new Fetch();
        Fetch second = new Fetch();

        first.read().lease().chargeOversized(LARGE_BYTES);

        assertThatThrownBy(() -> second.read().lease().chargeOversized(LARGE_BYTES))
                .isInstanceOf(ReadRefusedException.class)
                .hasMessage("the broker is at its limit of response_bytes (100)");
        second.finish(ErrorCode.THROTTLED, ByteBuffer.allocate(0));
        first.finish(LARGE_BYTES);
        scheduler.runDue();
        second.read().lease().chargeOversized(LARGE_BYTES);
        assertThat(limit.used()).isEqualTo(LARGE_BYTES);
        second.finish(LARGE_BYTES);
        assertThat(first.outcomes).containsExactly(ErrorCode.NONE);
        assertThat(second.outcomes).containsExactly(ErrorCode.NONE);
        assertHoldsNothing();
    }

    @Test
    void shouldGiveTheBatchesAndTheChargeToTheCallersLease() {
        Fetch fetch = new Fetch();
        List<ReadLease> kept = new ArrayList<>();
        fetch.whileSending = () -> {
            assertThat(fetch.lease.takeCharge()).isEqualTo(7);
            kept.add(fetch.lease.transfer());
        };

        fetch.finish(7);

        assertThat(pool.leasedBytes()).isPositive();
        assertThat(limit.used()).isEqualTo(7);
        kept.get(0).release();
        assertThat(pool.leasedBytes()).isZero();
    }

    @Test
    void shouldChargeARepeatedReadOnce() {
        Fetch fetch = new Fetch();

        fetch.read().lease().chargeOversized(LARGE_BYTES);
        fetch.read().lease().chargeOversized(LARGE_BYTES);

        assertThat(limit.used()).isEqualTo(LARGE_BYTES);
    }

    @Test
    void shouldHoldNothingWhileAFetchWaitsForMore() {
        Fetch fetch = new Fetch();
        fetch.read().lease().chargeOversized(LARGE_BYTES);

        fetch.read().lease().release();

        assertHoldsNothing();
    }

    @Test
    void shouldHoldNothingAfterTheTransportHasFailed() {
        Fetch fetch = new Fetch();
        fetch.whileSending = () -> {
            throw new IllegalStateException("closed");
        };

        assertThatThrownBy(() -> fetch.finish(LARGE_BYTES)).hasMessage("closed");

        assertHoldsNothing();
    }

    private void release(int bytes) {
        limit.add(-bytes);
        scheduler.runDue();
    }

    private static List<Integer> readsOf(Fetch... fetches) {
        return List.of(fetches).stream().map(fetch -> fetch.reads.size()).toList();
    }

    private void assertHoldsNothing() {
        assertThat(limit.used()).isZero();
        assertThat(pool.leasedBytes()).isZero();
        assertThat(budgets.queuedFetches()).isZero();
        assertThat(scheduler.size()).isZero();
    }
}
