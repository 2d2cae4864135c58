package io.tidemark.replication.internal;

import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.LongSupplier;

/**
 * Times one kind of operation in one log directory, on whatever thread it runs. Thread-safe. While operations are fast, they take no lock,
 * and write only to memory of their own thread.
 */
public final class DiskTimer {
    /** While an operation has been in progress for this long, others do not follow it. Longer than most waits for a processor. */
    static final long OVERDUE_NS = Duration.ofMillis(20).toNanos();

    /** A scan reads a cache line of every thread, so it is not done for each request. */
    private static final long SCAN_INTERVAL_NS = Duration.ofMillis(1).toNanos();

    private static final long REPORTED_NS = Duration.ofMinutes(1).toNanos();

    private static final long IDLE = Long.MIN_VALUE;

    /** The longs of a cache line. */
    private static final int PADDING = 8;

    private final LongSupplier clock;
    private final AtomicReference<Pace> pace;
    private final List<Slot> slots = new CopyOnWriteArrayList<>();

    @SuppressWarnings("ThreadLocalUsage") // A thread has one for each timer.
    private final ThreadLocal<Slot> own = ThreadLocal.withInitial(this::newSlot);

    private volatile long scannedNs;
    private volatile boolean hasOverdue;

    /** When one thread's operation began. It must not refer to the timer, or the thread would keep the timer and its broker alive. */
    private static final class Slot {
        final Thread owner = Thread.currentThread();
        final AtomicLongArray startNs = new AtomicLongArray(2 * PADDING);

        Slot() {
            startNs.set(PADDING, IDLE);
        }

        boolean isOverdue(long nowNs) {
            long fromNs = startNs.get(PADDING);
            return fromNs != IDLE && nowNs - fromNs >= OVERDUE_NS;
        }
    }

    /** The operation that one thread has in progress. */
    public final class Stopwatch {
        private final AtomicLongArray startNs;

        private Stopwatch(Slot slot) {
            this.startNs = slot.startNs;
        }

        /** Returns the duration in nanoseconds. Call it also if the operation fails. */
        @SuppressWarnings("ReferenceEquality") // An unchanged pace is the same instance.
        public long stop(int sizeBytes) {
            long fromNs = startNs.getPlain(PADDING);
            long toNs = clock.getAsLong();
            Pace before = pace();
            if (before.after(fromNs, toNs, sizeBytes) != before) {
                pace.updateAndGet(now -> now.after(fromNs, toNs, sizeBytes));
            }
            startNs.setRelease(PADDING, IDLE);
            return toNs - fromNs;
        }
    }

    /** @param clock monotonic, in nanoseconds */
    DiskTimer(LongSupplier clock) {
        this.clock = clock;
        long nowNs = clock.getAsLong();
        this.pace = new AtomicReference<>(Pace.fastAt(nowNs));
        this.scannedNs = nowNs;
    }

    public Stopwatch start() {
        Stopwatch stopwatch = new Stopwatch(own.get());
        stopwatch.startNs.setRelease(PADDING, clock.getAsLong());
        return stopwatch;
    }

    /** Whether operations have been slow lately, or one is overdue now. */
    public boolean isSlow() {
        if (wasSlow()) {
            return true;
        }
        long nowNs = clock.getAsLong();
        if (nowNs - scannedNs >= SCAN_INTERVAL_NS) {
            scannedNs = nowNs;
            hasOverdue = scan(nowNs);
        }
        return hasOverdue;
    }

    /** For operators. Only fast operations end {@link #isSlow}, so an idle directory would be reported for ever. */
    public boolean isReportedSlow() {
        Pace now = pace();
        long nowNs = clock.getAsLong();
        return (now.slow() && nowNs - now.holdUntilNs() < REPORTED_NS) || scan(nowNs);
    }

    /** As {@link #isSlow}, for operations that are not made while they are slow: when the hold is over, the next one finds out. */
    boolean isHeld() {
        Pace now = pace();
        long nowNs = nowNs();
        return now.slow() ? nowNs - now.holdUntilNs() < 0 || scan(nowNs) : isSlow();
    }

    long nowNs() {
        return clock.getAsLong();
    }

    /** By the operations that have ended. */
    boolean wasSlow() {
        return pace().slow();
    }

    private Pace pace() {
        return Objects.requireNonNull(pace.get());
    }

    private boolean scan(long nowNs) {
        for (Slot slot : slots) {
            if (slot.isOverdue(nowNs)) {
                return true;
            }
        }
        return false;
    }

    private Slot newSlot() {
        slots.removeIf(each -> !each.owner.isAlive());
        Slot slot = new Slot();
        slots.add(slot);
        return slot;
    }
}
