package io.tidemark.core.log;

import io.tidemark.core.config.LogConfig;
import io.tidemark.core.log.internal.DeletedBound;
import io.tidemark.core.log.segment.BadStretch;
import io.tidemark.core.log.segment.Segment;
import io.tidemark.core.log.segment.SegmentSpace;
import io.tidemark.core.runtime.Invariant;
import io.tidemark.core.runtime.KafkaStorageException;
import io.tidemark.model.TopicPartition;
import io.tidemark.runtime.Scheduler;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * What the parts of one log share: the published view, the lock that every writer holds, and the fence.
 *
 * <p>What has to happen outside the log (scheduling, above all) is put off while the lock is held and done by {@link #unlock()}.
 */
final class LogState {
    private static final Logger LOG = LoggerFactory.getLogger(LogState.class);

    final TopicPartition partition;
    final SegmentSpace space;
    final Scheduler scheduler;
    final ProducerStates producers;
    final SegmentLimits limits;
    final GapBound gaps;
    final DeletedBoundWriter deleted;
    final LogHealth health;
    final LogEndRecorder witness;

    private final ReentrantLock lock = new ReentrantLock();
    private final Queue<Runnable> putOff = new ArrayDeque<>();
    private final AtomicLong firstFreshOffset;
    private volatile LogView view;
    private volatile LogConfig config;
    private volatile long truncations;
    private volatile long committedBound;
    private volatile @Nullable KafkaStorageException failure;
    private volatile boolean closed;

    /** Only for the thread that calls {@link #age}. */
    private long endAtLastAging;

    /** A log that nobody knows yet, as it was loaded. */
    LogState(LogContext context, LogView view, ProducerStates producers, GapBound gaps, DeletedBound deleted) {
        this.gaps = gaps;
        this.deleted = new DeletedBoundWriter(context, gaps, deleted, view.startOffset());
        this.witness = context.witness();
        this.health = new LogHealth(gaps);
        this.partition = context.partition();
        this.space = context.space();
        this.scheduler = context.scheduler();
        this.config = context.config();
        this.producers = producers;
        this.view = view;
        this.limits = new SegmentLimits(context.limits());
        limits.update(view.segments());
        this.committedBound = view.startOffset();
        this.firstFreshOffset = new AtomicLong(view.end().offset());
        for (Segment segment : view.segments().all()) {
            for (BadStretch bad : segment.bad()) {
                health.add(view, segment, LogHealth.damage(segment, bad), () -> true);
            }
        }
    }

    void lock() {
        lock.lock();
    }

    /** Releases the lock, then does what was put off meanwhile. */
    void unlock() {
        if (putOff.isEmpty()) {
            lock.unlock();
            return;
        }
        Queue<Runnable> tasks = new ArrayDeque<>(putOff);
        putOff.clear();
        lock.unlock();
        tasks.forEach(Runnable::run);
    }

    /** Has {@code task} run once the lock is released. */
    void afterUnlock(Runnable task) {
        requireLocked();
        putOff.add(task);
    }

    void requireLocked() {
        Invariant.check(lock.isHeldByCurrentThread(), "the log's lock must be held");
    }

    /** The published view of a log that works. */
    LogView view() {
        requireUsable();
        return view;
    }

    /** The published view, whatever became of the log. */
    LogView lastView() {
        return view;
    }

    void publish(LogView next) {
        requireLocked();
        view = next;
        limits.update(next.segments());
    }

    /** As {@link #publish}, of a view with another end: nobody sees an end that the next process would not miss. */
    void publishEnd(LogView next) throws IOException {
        witness.record(next.end());
        publish(next);
    }

    long truncations() {
        return truncations;
    }

    /** Says that bytes of the view published before are about to change; after the view without them was published. */
    void countTruncation() {
        requireLocked();
        long count = truncations;
        truncations = count + 1;
    }

    /**
     * From this offset on the active segment holds only what this process has lately checked and written. What lies below may
     * come from the disk, and is trusted no more than a sealed segment is.
     */
    long firstFreshOffset() {
        return firstFreshOffset.get();
    }

    /** Raises {@link #firstFreshOffset}. Takes no lock. */
    void distrustBelow(long offset) {
        firstFreshOffset.accumulateAndGet(offset, Math::max);
    }

    /** What the log held at the previous call is no longer fresh. Takes no lock. */
    void age() {
        long end = view.end().offset();
        distrustBelow(Math.min(endAtLastAging, end));
        endAtLastAging = end;
    }

    /** A sealed segment is about to become the active one, and to end at {@code endOffset}. */
    void beforeUnsealing(long endOffset) {
        requireLocked();
        distrustBelow(endOffset);
    }

    long committedBound() {
        return committedBound;
    }

    void committedBound(long offset) {
        committedBound = offset;
    }

    /** Whether the active segment must get a complete abort index before it is sealed or closed: see {@link AbortIndexes}. */
    boolean needsAbortIndex(Segment active) {
        return active.aborts().hasFile() || (producers.hasAborts() && active.sizeBytes() > 0);
    }

    LogConfig config() {
        return config;
    }

    void config(LogConfig changed) {
        config = changed;
    }

    boolean isClosed() {
        return closed;
    }

    void markClosed() {
        requireLocked();
        closed = true;
        gaps.close();
        producers.clear();
        limits.release();
    }

    /** Neither fenced nor closed. */
    boolean isUsable() {
        return failure == null && !closed;
    }

    /** Throws if the log is fenced by a storage failure, or closed. */
    void requireUsable() {
        KafkaStorageException fence = failure;
        if (fence != null) {
            throw new KafkaStorageException("log " + partition + " is fenced after a failure: " + fence.getMessage());
        }
        if (closed) {
            throw new LogClosedException(partition);
        }
    }

    /**
     * Fences the log: nothing works any more (KAFKA-10778). For whatever broke off a change half-way, bugs included. Once the log is
     * closed its files may be gone, and what fails then is no failure of the disk.
     *
     * @return what the caller, who holds the lock, throws
     */
    RuntimeException fence(String action, Exception cause) {
        requireLocked();
        if (cause instanceof LogClosedException late) {
            return late;
        }
        if (closed && (cause instanceof IOException || cause instanceof KafkaStorageException)) {
            LOG.debug("{} was closed concurrently: {}", partition, action, cause);
            return new LogClosedException(partition);
        }
        KafkaStorageException storageFailure = cause instanceof KafkaStorageException known
                ? known
                : new KafkaStorageException(action, space.directory(), cause);
        if (failure == null) {
            failure = storageFailure;
        }
        return cause instanceof RuntimeException unchecked ? unchecked : storageFailure;
    }

    /** As {@link #fence}, for a caller without the lock. */
    RuntimeException fenceUnlocked(String action, Exception cause) {
        lock();
        try {
            return fence(action, cause);
        } finally {
            unlock();
        }
    }
}
