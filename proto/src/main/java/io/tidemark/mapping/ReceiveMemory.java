package io.tidemark.mapping;

import io.tidemark.runtime.internal.DirectMemory;
import io.tidemark.runtime.internal.ReusedBuffer;
import io.tidemark.runtime.internal.SharedBuffers;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/** The direct memory into which messages are received: a small buffer for each thread, and large ones that all threads share. */
final class ReceiveMemory {
    static final int MAX_BYTES = 16 << 20;

    private static final int SMALL_BYTES = 64 << 10;
    private static final int DIRECT_SHARE = 8;
    private static final ThreadLocal<ReusedBuffer> SMALL =
            ThreadLocal.withInitial(() -> new ReusedBuffer(SMALL_BYTES, SMALL_BYTES));
    private static final SharedBuffers LARGE =
            new SharedBuffers(DirectMemory.maxBytes() / DIRECT_SHARE, SMALL_BYTES, MAX_BYTES);

    /** With assertions on, as in tests, released memory is overwritten, so that a late reader fails at once. */
    private static final boolean POISON = ReceiveMemory.class.desiredAssertionStatus();

    private ReceiveMemory() {}

    /** Null if the size is too large, or no buffer is free. Even the thread's own may be in use: a handler can cause the next delivery. */
    static @Nullable ReusedBuffer acquire(int sizeBytes) {
        if (sizeBytes > SMALL_BYTES) {
            return LARGE.acquire(sizeBytes);
        }
        ReusedBuffer own = SMALL.get();
        return own.tryAcquire(sizeBytes) ? own : null;
    }

    static void release(ReusedBuffer memory) {
        poison(memory.bytes());
        memory.release();
    }

    static void poison(ByteBuffer bytes) {
        if (POISON) {
            for (int at = 0; at < bytes.limit(); at++) {
                bytes.put(at, (byte) 0xdb);
            }
        }
    }
}
