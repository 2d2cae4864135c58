package io.tidemark.tiering.read;

import io.tidemark.tiering.format.Page;
import io.tidemark.tiering.format.Trailer;
import java.nio.ByteBuffer;
import java.util.LinkedHashSet;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/** An entry of the {@link LoadCache}: queued, in flight, loaded, or failed a moment ago. */
final class Load {
    private static final int EVICTED = -1;

    final Item item;

    // Guarded by the cache.
    final Set<Waiter> waiters = new LinkedHashSet<>();
    long chargedBytes;

    /** Null until the load has ended. */
    volatile @Nullable Loaded result;

    volatile boolean isPinned;
    volatile long pinnedUntilNs;

    /** Loaded ahead, and nobody has asked for it yet. */
    volatile boolean isAhead;

    /** Since eviction last passed it. */
    volatile boolean wasUsed;

    private final AtomicInteger users = new AtomicInteger();
    private final AtomicBoolean isReported = new AtomicBoolean();

    /** Told of events with no lock held. */
    interface Waiter {
        /** How long an item that is loaded now is kept for it; negative if it has probably left. Must take no lock. */
        long pinNs(long nowNs);

        /** The item is loaded, or is missing or damaged. */
        void onLoaded();

        /** The store failed, and may now be asked again. */
        void onPauseOver();
    }

    Load(Item item) {
        this.item = item;
    }

    /** Keeps a block's memory from being reused until {@link #release}; false if it is too late. */
    boolean retain() {
        return users.updateAndGet(count -> count == EVICTED ? EVICTED : count + 1) != EVICTED;
    }

    void release() {
        users.decrementAndGet();
    }

    boolean tryEvict() {
        return users.compareAndSet(0, EVICTED);
    }

    boolean isLoaded() {
        Loaded ended = result;
        return ended != null && !(ended instanceof Loaded.Failed);
    }

    Page page() {
        return ((Loaded.OfPage) Objects.requireNonNull(result)).page();
    }

    Trailer trailer() {
        return ((Loaded.OfTrailer) Objects.requireNonNull(result)).trailer();
    }

    /** Of a retained block. */
    ByteBuffer bytes() {
        return ((Loaded.OfBlock) Objects.requireNonNull(result)).memory().bytes();
    }

    /** True once, so that a bad object counts once however many read it. */
    boolean claimReport() {
        return !isReported.getAndSet(true);
    }
}
