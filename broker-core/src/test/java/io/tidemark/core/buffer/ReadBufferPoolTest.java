package io.tidemark.core.buffer;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.ByteBuffer;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class ReadBufferPoolTest {
    private static final int SMALL = 256;
    private static final int LARGE = 4_096;

    /** Room for four small blocks and one large one. */
    private final ReadBufferPool pool = ReadBufferPool.poisoning(2 * LARGE, LARGE);

    private final ReadLease lease = pool.lease();

    @Test
    void shouldReuseWhatWasReservedAndNotKept() {
        ByteBuffer kept = lease.reserve(LARGE - 3, 3).putLong(0, 7);
        lease.keep(Long.BYTES);
        for (int position = 0; position < 200; position++) {
            assertThat(lease.reserve(LARGE - 128, position).putLong(0, -1).alignmentOffset(0, 64))
                    .isEqualTo(position % 64);
        }

        assertThat(kept.getLong(0)).isEqualTo(7);
        assertThat(pool.leasedBytes()).isEqualTo(LARGE);
    }

    @Test
    void shouldHoldASmallBlockForASmallRead() {
        assertThat(lease.reserve(10, 0).isDirect()).isTrue();
        assertThat(pool.leasedBytes()).isEqualTo(SMALL);
    }

    @Test
    void shouldKeepHugeBlocksForReadsThatNeedThem() {
        // Room for two huge blocks.
        ReadBufferPool brokers = ReadBufferPool.forDirectMemory(320 << 20);
        while (brokers.misses() == 0) {
            var unused = brokers.lease().reserve(1 << 20, 0);
        }

        assertThat(brokers.lease().reserve(4 << 20, 63)).isNotNull();
        assertThat(brokers.lease().reserve(5 << 20, 0)).isNull();
        assertThat(brokers.lease().reserve(2 << 20, 0)).isNotNull();
        assertThat(brokers.lease().reserve(2 << 20, 0)).isNull();
        assertThat(brokers.leasedBytes()).isLessThanOrEqualTo(brokers.maxBytes());
    }

    @Test
    void shouldGiveNothingBeyondItsBoundsAndCountThat() {
        assertThat(lease.reserve(Integer.MAX_VALUE, 1)).isNull();
        assertThat(lease.reserve(LARGE, 0)).isNotNull();
        assertThat(pool.lease().reserve(LARGE, 0)).isNull();
        assertThat(pool.misses()).isEqualTo(2);

        lease.release();

        assertThat(pool.lease().reserve(LARGE, 0)).isNotNull();
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 3, 32})
    void shouldGiveOneThreadAllBlocksOfAllStripesAgainAndAgain(int stripes) {
        // Room for seven large blocks.
        ReadBufferPool striped = new ReadBufferPool(8 * LARGE, LARGE, stripes, true);
        ReadLease all = striped.lease();
        for (int round = 1; round <= 2; round++) {
            for (int i = 0; i < 7; i++) {
                assertThat(all.reserve(LARGE, 0).get(0)).isEqualTo(round == 1 ? 0 : (byte) 0xdb);
                all.keep(LARGE);
            }
            assertThat(all.reserve(LARGE, 0)).isNull();
            assertThat(striped.leasedBytes()).isEqualTo(7 * LARGE);
            assertThat(striped.misses()).isEqualTo(round);

            CompletableFuture.runAsync(all::release).join();

            assertThat(striped.leasedBytes()).isZero();
        }
    }

    @Test
    void shouldKeepTransferredMemoryUntilItsNewOwnerReleasesIt() {
        ByteBuffer bytes = lease.reserve(10, 0).putLong(0, 7);
        lease.keep(10);

        ReadLease next = lease.transfer();
        lease.release();
        assertThat(bytes.getLong(0)).isEqualTo(7);

        next.release();
        next.release();
        assertThat(bytes.getLong(0)).isNotEqualTo(7);
        assertThat(pool.leasedBytes()).isZero();
    }
}
