package io.tidemark.mapping;

import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * The direct buffer into which one thread receives messages, one at a time. Only the garbage collector frees it, so a view that is kept
 * too long shows other bytes but never freed memory.
 */
final class ReceiveMemory {
    static final int MAX_BYTES = 16 << 20;

    private static final int MIN_BYTES = 64 << 10;
    private static final ThreadLocal<ReceiveMemory> OF_THREAD = ThreadLocal.withInitial(ReceiveMemory::new);

    /** With assertions on, as in tests, released memory is overwritten, so that a late reader fails at once. */
    private static final boolean POISON = ReceiveMemory.class.desiredAssertionStatus();

    private ByteBuffer buffer = ByteBuffer.allocate(0);
    private volatile boolean inUse;

    private ReceiveMemory() {}

    /** Null if the size is too large, or if the thread still handles another message: a handler can cause the next delivery. */
    static @Nullable ReceiveMemory acquire(int sizeBytes) {
        ReceiveMemory memory = OF_THREAD.get();
        if (memory.inUse || sizeBytes > MAX_BYTES) {
            return null;
        }
        if (memory.buffer.capacity() < sizeBytes) {
            memory.buffer = ByteBuffer.allocateDirect(Math.max(MIN_BYTES, Integer.highestOneBit(sizeBytes - 1) << 1));
        }
        memory.buffer.clear().limit(sizeBytes);
        memory.inUse = true;
        return memory;
    }

    /** Its limit is the size that was acquired. */
    ByteBuffer buffer() {
        return buffer;
    }

    void release() {
        if (POISON) {
            for (int at = 0; at < buffer.limit(); at++) {
                buffer.put(at, (byte) 0xdb);
            }
        }
        inUse = false;
    }
}
