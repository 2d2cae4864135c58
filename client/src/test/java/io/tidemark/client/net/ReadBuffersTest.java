package io.tidemark.client.net;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.netty.shaded.io.netty.buffer.ByteBuf;
import io.grpc.netty.shaded.io.netty.buffer.UnpooledByteBufAllocator;
import io.tidemark.client.producer.ManualLoop;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** When the buffer of a socket read is reused, and when it is freed. */
final class ReadBuffersTest {
    private static final int SIZE = 64 << 10;

    private final ManualLoop clock = new ManualLoop();
    private final ReadBuffers buffers = new ReadBuffers(2 * SIZE, clock);

    private ByteBuf acquire(int sizeBytes) {
        return buffers.acquire(UnpooledByteBufAllocator.DEFAULT, sizeBytes);
    }

    @AfterEach
    void free() {
        buffers.trim(Duration.ZERO);
        assertThat(buffers.idleBytes()).isZero();
    }

    @Test
    void shouldReuseABufferOnlyAfterItsLastFrameIsReleased() {
        ByteBuf first = acquire(SIZE).writeLong(7);
        ByteBuf frame = first.readRetainedSlice(Long.BYTES);
        first.release();

        ByteBuf second = acquire(SIZE).writeLong(8);
        assertThat(frame.readLong()).isEqualTo(7);
        frame.release();
        ByteBuf third = acquire(SIZE);

        assertThat(third).isSameAs(first);
        assertThat(third.refCnt()).isOne();
        assertThat(third.readerIndex()).isZero();
        assertThat(third.writableBytes()).isEqualTo(SIZE);
        List.of(second, third).forEach(ByteBuf::release);
    }

    @Test
    void shouldKeepNoMoreThanItsLimit() {
        List.of(acquire(SIZE), acquire(SIZE), acquire(SIZE)).forEach(ByteBuf::release);

        assertThat(buffers.idleBytes()).isEqualTo(2 * SIZE);
    }

    @Test
    void shouldNotGiveASmallerBufferThanWasAskedFor() {
        acquire(SIZE).release();

        ByteBuf larger = acquire(SIZE + 1);

        assertThat(larger.writableBytes()).isEqualTo(2 * SIZE);
        larger.release();
    }

    @Test
    void shouldKeepNeitherSmallBuffersNorShrunkOnes() {
        acquire(ReadBuffers.MIN_BYTES - 1).release();
        acquire(SIZE).capacity(SIZE - 1).release();

        assertThat(buffers.idleBytes()).isZero();
    }

    @Test
    void shouldFreeOnlyWhatTheLoadNoLongerNeeds() {
        List.of(acquire(SIZE), acquire(SIZE)).forEach(ByteBuf::release);
        for (int second = 0; second < 5; second++) {
            clock.advance(Duration.ofSeconds(1));
            acquire(SIZE).release();
        }

        buffers.trim(Duration.ofSeconds(5));

        assertThat(buffers.idleBytes()).isEqualTo(SIZE);
    }
}
