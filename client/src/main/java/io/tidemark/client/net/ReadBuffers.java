package io.tidemark.client.net;

import io.grpc.netty.shaded.io.netty.buffer.ByteBuf;
import io.grpc.netty.shaded.io.netty.buffer.ByteBufAllocator;
import io.grpc.netty.shaded.io.netty.buffer.UnpooledDirectByteBuf;
import io.grpc.netty.shaded.io.netty.channel.AdaptiveRecvByteBufAllocator;
import io.grpc.netty.shaded.io.netty.channel.RecvByteBufAllocator;
import io.grpc.netty.shaded.io.netty.util.UncheckedBooleanSupplier;
import io.tidemark.runtime.Clock;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Reuses the direct buffers of large socket reads. Thread-safe.
 *
 * <p>gRPC holds all reads of a response until the last has arrived, and then releases them together. Netty's pool frees a chunk as soon
 * as it is empty, so with that pool each response of some megabytes is read into memory that is newly mapped and zeroed.
 */
final class ReadBuffers {
    /** Netty's pool serves smaller reads well, from its thread caches. */
    static final int MIN_BYTES = 32 << 10;

    static final int MAX_BYTES = 512 << 10;

    /** The default of socket channels, which Netty applies only to its own allocator. */
    private static final int READS_PER_EVENT = 16;

    private final long maxIdleBytes;
    private final Clock clock;
    /** By capacity; the one that was released last is first. */
    private final Map<Integer, Deque<Reused>> idle = new TreeMap<>();

    private long idleBytes;

    /** @param maxIdleBytes the most that is kept for reuse; buffers in use do not count */
    ReadBuffers(long maxIdleBytes, Clock clock) {
        this.maxIdleBytes = maxIdleBytes;
        this.clock = clock;
    }

    /** For one channel. The size of its reads follows what the socket delivers, as by default, but up to {@link #MAX_BYTES}. */
    RecvByteBufAllocator newAllocator() {
        return new Allocator();
    }

    /** Returns an empty buffer of at least this size. */
    ByteBuf acquire(ByteBufAllocator pool, int sizeBytes) {
        if (sizeBytes < MIN_BYTES || sizeBytes > MAX_BYTES) {
            return pool.ioBuffer(sizeBytes);
        }
        int capacity = Integer.highestOneBit(sizeBytes - 1) << 1;
        Reused buffer = take(capacity);
        return buffer == null ? new Reused(pool, capacity) : buffer.reset();
    }

    /** Frees the buffers that have not been used for this time. */
    void trim(Duration unusedFor) {
        takeReleasedBy(clock.monotonicNs() - unusedFor.toNanos()).forEach(Reused::free);
    }

    synchronized long idleBytes() {
        return idleBytes;
    }

    private synchronized @Nullable Reused take(int capacity) {
        Reused buffer = idleOf(capacity).pollFirst();
        if (buffer != null) {
            idleBytes -= capacity;
        }
        return buffer;
    }

    private synchronized List<Reused> takeReleasedBy(long timeNs) {
        List<Reused> taken = new ArrayList<>();
        for (Deque<Reused> buffers : idle.values()) {
            while (!buffers.isEmpty() && buffers.getLast().releasedNs - timeNs <= 0) {
                idleBytes -= buffers.getLast().capacity();
                taken.add(buffers.removeLast());
            }
        }
        return taken;
    }

    private synchronized boolean keep(Reused buffer) {
        if (buffer.capacity() != buffer.maxCapacity() || idleBytes + buffer.capacity() > maxIdleBytes) {
            return false;
        }
        buffer.releasedNs = clock.monotonicNs();
        idleOf(buffer.capacity()).addFirst(buffer);
        idleBytes += buffer.capacity();
        return true;
    }

    private Deque<Reused> idleOf(int capacity) {
        return idle.computeIfAbsent(capacity, _ -> new ArrayDeque<>());
    }

    /** A buffer that returns here with its last release. */
    private final class Reused extends UnpooledDirectByteBuf {
        private long releasedNs;

        Reused(ByteBufAllocator pool, int capacity) {
            super(pool, capacity, capacity);
        }

        ByteBuf reset() {
            resetRefCnt();
            return clear().markReaderIndex().markWriterIndex();
        }

        @Override
        protected void deallocate() {
            if (!keep(this)) {
                free();
            }
        }

        void free() {
            super.deallocate();
        }
    }

    private final class Allocator extends AdaptiveRecvByteBufAllocator {
        Allocator() {
            super(DEFAULT_MINIMUM, DEFAULT_INITIAL, MAX_BYTES);
            maxMessagesPerRead(READS_PER_EVENT);
        }

        @Override
        public ExtendedHandle newHandle() {
            return new Reads((ExtendedHandle) super.newHandle());
        }
    }

    /** Netty's choice of sizes, with these buffers. */
    private final class Reads extends RecvByteBufAllocator.DelegatingHandle
            implements RecvByteBufAllocator.ExtendedHandle {
        private final RecvByteBufAllocator.ExtendedHandle sizes;

        Reads(RecvByteBufAllocator.ExtendedHandle sizes) {
            super(sizes);
            this.sizes = sizes;
        }

        @Override
        public ByteBuf allocate(ByteBufAllocator pool) {
            return acquire(pool, guess());
        }

        @Override
        public boolean continueReading(UncheckedBooleanSupplier maybeMoreData) {
            return sizes.continueReading(maybeMoreData);
        }
    }
}
