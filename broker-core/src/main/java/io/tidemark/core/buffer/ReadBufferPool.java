package io.tidemark.core.buffer;

import io.tidemark.core.runtime.internal.Stripes;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Direct memory that fetches read batches into, in blocks that are used again. A block is allocated when it is first needed, and is
 * never freed. There are three sizes, so that a small response does not hold a large block.
 *
 * <p>Thread-safe. The blocks are divided among stripes, each with its own lock. A thread takes from its own stripe, and from the others
 * if that has none left.
 */
public final class ReadBufferPool {
    /** The usual limit of a fetch for one partition, and what may lie in front of its first batch. */
    private static final int LARGE_BLOCK_BYTES = (1024 + 16) << 10;

    /** The same for Tidemark's consumer, which asks for 4 MiB. */
    private static final int HUGE_BLOCK_BYTES = (4096 + 16) << 10;

    private static final int SMALL_BLOCKS_PER_LARGE = 16;
    private static final int DIRECT_SHARE = 16;
    private static final int HUGE_DIRECT_SHARE = 32;
    private static final int SMALL_SHARE = 8;
    private static final byte POISON = (byte) 0xdb;

    private final long maxBytes;
    private final boolean poisons;
    private final Stripe[] small;
    private final Stripe[] large;
    private final Stripe[] huge;
    private final LongAdder misses = new LongAdder();

    /** Memory, and the stripe that it returns to. */
    record Block(ByteBuffer bytes, Stripe owner) {}

    /** Blocks of one size. The last one returned is used first: it is likely to be in the processor's cache. */
    static final class Stripe {
        private final int sizeBytes;
        private final long blocks;

        /** Guarded by this. */
        private final Deque<Block> free = new ArrayDeque<>();

        /** Changed under the lock, and read without it, so that an exhausted pool costs no locks. */
        private final AtomicLong leased = new AtomicLong();

        private Stripe(int sizeBytes, long blocks) {
            this.sizeBytes = sizeBytes;
            this.blocks = blocks;
        }

        private boolean isExhausted() {
            return leased.get() == blocks;
        }

        private synchronized @Nullable Block take() {
            if (isExhausted()) {
                return null;
            }
            Block block = free.isEmpty() ? allocate() : free.pop();
            leased.incrementAndGet();
            return block;
        }

        private Block allocate() {
            ByteBuffer bytes = ByteBuffer.allocateDirect(sizeBytes + 2 * ReadLease.ALIGNMENT)
                    .alignedSlice(ReadLease.ALIGNMENT)
                    .slice(0, sizeBytes);
            return new Block(bytes, this);
        }

        private synchronized void giveBack(Block block) {
            free.push(block);
            leased.decrementAndGet();
        }
    }

    /** A pool of at most so many bytes. */
    public ReadBufferPool(long maxBytes) {
        this(maxBytes, LARGE_BLOCK_BYTES, 1, false);
    }

    ReadBufferPool(long maxBytes, int largeBlockBytes, int stripes, boolean poisons) {
        this(maxBytes, largeBlockBytes, 0, stripes, poisons);
    }

    /** @param hugeBytes for huge blocks, beside {@code maxBytes} for the others */
    private ReadBufferPool(long maxBytes, int largeBlockBytes, long hugeBytes, int stripes, boolean poisons) {
        this.maxBytes = maxBytes + hugeBytes;
        this.huge = divide(hugeBytes, HUGE_BLOCK_BYTES, stripes);
        this.poisons = poisons;
        this.small = divide(maxBytes / SMALL_SHARE, largeBlockBytes / SMALL_BLOCKS_PER_LARGE, stripes);
        this.large = divide(maxBytes - maxBytes / SMALL_SHARE, largeBlockBytes, stripes);
    }

    private static Stripe[] divide(long totalBytes, int blockBytes, int count) {
        long blocks = totalBytes / blockBytes;
        Stripe[] stripes = new Stripe[count];
        Arrays.setAll(stripes, index -> new Stripe(blockBytes, (blocks + index) / count));
        return stripes;
    }

    /** The pool of a broker with this limit of direct memory. */
    public static ReadBufferPool forDirectMemory(long directBytes) {
        return forDirectMemory(directBytes, 1);
    }

    /** The same, with so many locks. */
    public static ReadBufferPool forDirectMemory(long directBytes, int stripes) {
        return new ReadBufferPool(
                directBytes / DIRECT_SHARE, LARGE_BLOCK_BYTES, directBytes / HUGE_DIRECT_SHARE, stripes, false);
    }

    /** For tests and the simulator: overwrites each block when it is returned, so that a use after the release shows. */
    public static ReadBufferPool poisoning(long maxBytes, int largeBlockBytes) {
        return new ReadBufferPool(maxBytes, largeBlockBytes, 1, true);
    }

    /** A lease that holds no memory yet. */
    public ReadLease lease() {
        return new ReadLease(this);
    }

    public long maxBytes() {
        return maxBytes;
    }

    /** The size of the blocks that leases hold. */
    public long leasedBytes() {
        return Stream.of(small, large, huge)
                .flatMap(Arrays::stream)
                .mapToLong(stripe -> stripe.leased.get() * stripe.sizeBytes)
                .sum();
    }

    /** Reads that got no block, because none was free or large enough. */
    public long misses() {
        return misses.sum();
    }

    @Nullable
    Block take(int sizeBytes) {
        Block block = take(small, sizeBytes);
        if (block == null) {
            block = take(sizeBytes > large[0].sizeBytes ? huge : large, sizeBytes);
        }
        if (block == null) {
            misses.increment();
        }
        return block;
    }

    private static @Nullable Block take(Stripe[] stripes, int sizeBytes) {
        int own = Stripes.ofThisThread(stripes.length);
        if (sizeBytes > stripes[own].sizeBytes) {
            return null;
        }
        for (int i = 0; i < stripes.length; i++) {
            Stripe stripe = stripes[(own + i) % stripes.length];
            Block block = stripe.isExhausted() ? null : stripe.take();
            if (block != null) {
                return block;
            }
        }
        return null;
    }

    void giveBack(Block block) {
        for (int i = 0; poisons && i < block.bytes.capacity(); i++) {
            block.bytes.put(i, POISON);
        }
        block.owner.giveBack(block);
    }
}
