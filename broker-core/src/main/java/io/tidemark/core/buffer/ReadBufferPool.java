package io.tidemark.core.buffer;

import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Deque;
import org.jspecify.annotations.Nullable;

/**
 * Direct memory that fetches read batches into, in blocks that are used again. A block is allocated when it is first needed, and is
 * never freed. There are two sizes, so that a small response does not hold a large block. Thread-safe.
 */
public final class ReadBufferPool {
    /** The usual limit of a fetch for one partition, and what may lie in front of its first batch. */
    private static final int LARGE_BLOCK_BYTES = (1024 + 16) << 10;

    private static final int SMALL_BLOCKS_PER_LARGE = 16;
    private static final int DIRECT_SHARE = 16;
    private static final int SMALL_SHARE = 8;
    private static final byte POISON = (byte) 0xdb;

    private final long maxBytes;
    private final boolean poisons;

    // Guarded by this.
    private final Blocks small;
    private final Blocks large;
    private long leasedBytes;
    private long misses;

    /** The blocks of one size. The last one returned is used first: it is likely to be in the processor's cache. */
    private static final class Blocks {
        private final int sizeBytes;
        private final Deque<ByteBuffer> free = new ArrayDeque<>();
        private long unallocated;

        Blocks(int sizeBytes, long totalBytes) {
            this.sizeBytes = sizeBytes;
            this.unallocated = totalBytes / sizeBytes;
        }

        @Nullable
        ByteBuffer take() {
            if (!free.isEmpty() || unallocated == 0) {
                return free.poll();
            }
            unallocated--;
            return ByteBuffer.allocateDirect(sizeBytes + 2 * ReadLease.ALIGNMENT)
                    .alignedSlice(ReadLease.ALIGNMENT)
                    .slice(0, sizeBytes);
        }
    }

    /** A pool of at most so many bytes. */
    public ReadBufferPool(long maxBytes) {
        this(maxBytes, LARGE_BLOCK_BYTES, false);
    }

    private ReadBufferPool(long maxBytes, int largeBlockBytes, boolean poisons) {
        this.maxBytes = maxBytes;
        this.poisons = poisons;
        this.small = new Blocks(largeBlockBytes / SMALL_BLOCKS_PER_LARGE, maxBytes / SMALL_SHARE);
        this.large = new Blocks(largeBlockBytes, maxBytes - maxBytes / SMALL_SHARE);
    }

    /** The pool of a broker with this limit of direct memory. */
    public static ReadBufferPool forDirectMemory(long directBytes) {
        return new ReadBufferPool(directBytes / DIRECT_SHARE);
    }

    /** For tests and the simulator: overwrites each block when it is returned, so that a use after the release shows. */
    public static ReadBufferPool poisoning(long maxBytes, int largeBlockBytes) {
        return new ReadBufferPool(maxBytes, largeBlockBytes, true);
    }

    /** A lease that holds no memory yet. */
    public ReadLease lease() {
        return new ReadLease(this);
    }

    public long maxBytes() {
        return maxBytes;
    }

    /** The size of the blocks that leases hold. */
    public synchronized long leasedBytes() {
        return leasedBytes;
    }

    /** Reads that got no block, because none was free or large enough. */
    public synchronized long misses() {
        return misses;
    }

    synchronized @Nullable ByteBuffer take(int sizeBytes) {
        ByteBuffer block = sizeBytes <= small.sizeBytes ? small.take() : null;
        if (block == null && sizeBytes <= large.sizeBytes) {
            block = large.take();
        }
        if (block == null) {
            misses++;
        } else {
            leasedBytes += block.capacity();
        }
        return block;
    }

    synchronized void giveBack(ByteBuffer block) {
        for (int i = 0; poisons && i < block.capacity(); i++) {
            block.put(i, POISON);
        }
        leasedBytes -= block.capacity();
        (block.capacity() == small.sizeBytes ? small : large).free.push(block);
    }
}
