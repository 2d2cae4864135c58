package io.tidemark.core.buffer;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.ByteBuffer;
import org.junit.jupiter.api.Test;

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
    void shouldGiveNothingBeyondItsBoundsAndCountThat() {
        assertThat(lease.reserve(Integer.MAX_VALUE, 1)).isNull();
        assertThat(lease.reserve(LARGE, 0)).isNotNull();
        assertThat(pool.lease().reserve(LARGE, 0)).isNull();
        assertThat(pool.misses()).isEqualTo(2);

        lease.release();

        assertThat(pool.lease().reserve(LARGE, 0)).isNotNull();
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
