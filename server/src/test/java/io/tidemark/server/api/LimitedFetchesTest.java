package io.tidemark.server.api;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.core.buffer.ReadBufferPool;
import io.tidemark.core.buffer.ReadLease;
import io.tidemark.core.buffer.ReadRefusedException;
import io.tidemark.core.testkit.ManualClock;
import io.tidemark.model.ErrorCode;
import io.tidemark.model.TopicPartition;
import io.tidemark.replication.fetch.ConsumerFetch;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

final class LimitedFetchesTest {
    private static final int MAX_BYTES = 100;
    private static final int LARGE_BYTES = 2 * MAX_BYTES;
    private static final TopicPartition PARTITION = new TopicPartition("t", 0);

    private final Limit limit = new Limit("response_bytes", MAX_BYTES, new AtomicLong(), new ManualClock());
    private final AtomicInteger reclaims = new AtomicInteger();
    private final List<ErrorCode> outcomes = new ArrayList<>();

    /** A fetch that has reached the handler, whose part the test plays. */
    private final class Fetch {
        private final ReadLease lease = new ReadBufferPool(0).lease();
        private Consumer<List<ConsumerFetch.Result>> answer;

        Fetch() {
            this(() -> {});
        }

        Fetch(Runnable whileSending) {
            FetchPort handler = (request, callback) -> {
                answer = callback;
                return () -> {};
            };
            new LimitedFetches(handler, limit, reclaims::incrementAndGet)
                    .fetch(new ConsumerFetch.Request(0, 1, 1, List.of(), false, lease), results -> {
                        outcomes.add(results.get(0).error());
                        whileSending.run();
                    });
        }

        void finish(int sizeBytes) {
            answer.accept(List.of(new ConsumerFetch.Result(
                    PARTITION, ErrorCode.NONE, "", 1, 0, ByteBuffer.allocate(sizeBytes), null, -1, -1)));
        }
    }

    @Test
    void shouldThrottleAFetchThatFinishesWhileAnotherResponseIsCopied() {
        Fetch second = new Fetch();

        new Fetch(() -> second.finish(1)).finish(MAX_BYTES);

        assertThat(outcomes).containsExactly(ErrorCode.NONE, ErrorCode.THROTTLED);
        assertThat(reclaims).hasValue(1);
        assertThat(limit.used()).isZero();
    }

    @Test
    void shouldLetOneFetchAtATimeReadABatchAboveTheLimit() {
        Fetch first = new Fetch();
        Fetch second = new Fetch();

        first.lease.chargeOversized(LARGE_BYTES);

        assertThatThrownBy(() -> second.lease.chargeOversized(LARGE_BYTES))
                .isInstanceOf(ReadRefusedException.class)
                .hasMessage("the broker is at its limit of response_bytes (100)");
        first.finish(LARGE_BYTES);
        second.lease.chargeOversized(LARGE_BYTES);
        second.finish(LARGE_BYTES);
        assertThat(outcomes).containsExactly(ErrorCode.NONE, ErrorCode.NONE);
        assertThat(limit.hits()).isEqualTo(1);
        assertThat(limit.used()).isZero();
    }

    @Test
    void shouldChargeARepeatedReadOnce() {
        Fetch fetch = new Fetch();

        fetch.lease.chargeOversized(LARGE_BYTES);
        fetch.lease.chargeOversized(LARGE_BYTES);

        assertThat(limit.used()).isEqualTo(LARGE_BYTES);
    }

    @Test
    void shouldHoldNothingWhileAFetchWaitsForMore() {
        Fetch fetch = new Fetch();
        fetch.lease.chargeOversized(LARGE_BYTES);

        fetch.lease.release();

        assertThat(limit.used()).isZero();
    }

    @Test
    void shouldHoldNothingAfterTheTransportHasFailed() {
        Fetch fetch = new Fetch(() -> {
            throw new IllegalStateException("closed");
        });

        assertThatThrownBy(() -> fetch.finish(LARGE_BYTES)).hasMessage("closed");

        assertThat(limit.used()).isZero();
    }
}
