package io.tidemark.core.log;

import io.tidemark.core.runtime.KafkaStorageException;
import io.tidemark.runtime.Cancellable;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the epoch file up with the history: whole, coalesced, on the scheduler; and at once when a recovery point is about to
 * pass what the file does not say. Thread-safe.
 */
final class EpochWriter {
    private static final Duration COALESCING_DELAY = Duration.ofMillis(200);

    /** Of all logs. A failover changes thousands of histories, and two forces for each would compete with the failover itself. */
    private static final int WRITES_PER_DELAY = 10;

    private final LogState state;
    private final LeaderEpochCheckpoint file;
    private final AtomicInteger waiting;
    private final AtomicBoolean queued = new AtomicBoolean();
    private LeaderEpochHistory written;
    private boolean closed;
    private volatile @Nullable Cancellable task;

    /**
     * @param written what the file holds
     * @param waiting counts the writes that all logs have scheduled
     */
    EpochWriter(LogState state, LeaderEpochCheckpoint file, LeaderEpochHistory written, AtomicInteger waiting) {
        this.waiting = waiting;
        this.state = state;
        this.file = file;
        this.written = written;
    }

    /** The published history is another one; under the log's lock. */
    void onChanged() {
        if (queued.compareAndSet(false, true)) {
            Duration delay = COALESCING_DELAY.multipliedBy(1L + waiting.getAndIncrement() / WRITES_PER_DELAY);
            state.afterUnlock(() -> task = state.scheduler.schedule(delay, this::writePending));
        }
    }

    /** Makes {@code history} durable, unless it is {@linkplain #close() closed}. */
    synchronized void write(LeaderEpochHistory history) {
        if (!closed && !history.equals(written)) {
            file.write(history);
            written = history;
        }
    }

    /** Writes nothing more, and waits for a write that runs: the directory may soon be another log's. */
    void close() {
        Cancellable pending = task;
        if (pending != null) {
            pending.cancel();
        }
        dequeue();
        synchronized (this) {
            closed = true;
        }
    }

    private void writePending() {
        dequeue();
        if (state.isClosed()) {
            return;
        }
        try {
            writeLatest();
        } catch (KafkaStorageException e) {
            throw state.fenceUnlocked("write the leader epochs of", e);
        }
    }

    /** Read under the monitor: an older history must not replace one that a recovery point relies on. */
    private synchronized void writeLatest() {
        write(state.view().epochs());
    }

    private void dequeue() {
        if (queued.getAndSet(false)) {
            waiting.decrementAndGet();
        }
    }
}
