package io.tidemark.core.log;

import io.tidemark.core.runtime.KafkaStorageException;
import io.tidemark.runtime.Scheduler;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Queue;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Frees the space of the deleted files of one log directory, one after the other, in small steps with a rest behind each. To
 * unlink a large file at once keeps the disk busy, for hundreds of milliseconds if it discards, and an append that needs anything from
 * the disk waits as long. While the directory is short of space, files go whole: its appends are refused until there is room.
 *
 * <p>Thread-safe; one step runs at a time, on the scheduler, without any lock. If the scheduler closes in between, the next start
 * sweeps what is left.
 */
final class PacedDeleter {
    private static final long MIN_STEP_BYTES = 1 << 20;
    private static final Duration REST = Duration.ofMillis(3);

    /** Between two looks at a file that is being read. */
    private static final Duration READER_WAIT = Duration.ofSeconds(1);

    /** Beyond 8 GiB a step takes this share of what waits, so that no rate of appends outruns it. */
    private static final int STEPS = 8_192;

    /** No segment is larger. Bounded, so that the scheduler's other tasks get their turns. */
    private static final long HURRIED_STEP_BYTES = Integer.MAX_VALUE;

    private final Queue<Doomed> waiting = new ArrayDeque<>();
    private long waitingBytes;
    private boolean running;
    private volatile BooleanSupplier isShortOfSpace = () -> false;

    /** @param condition asked before each step; must not block */
    void hurryWhile(BooleanSupplier condition) {
        isShortOfSpace = condition;
    }

    /** What a step frees while so much waits. */
    static long stepBytes(long waitingBytes) {
        return Math.max(MIN_STEP_BYTES, waitingBytes / STEPS);
    }

    /** Whether a file of that size takes more than one step. */
    static boolean isLarge(long sizeBytes) {
        return sizeBytes > MIN_STEP_BYTES;
    }

    /**
     * Takes files whose delay is over; for a task of the scheduler, as it makes the first step itself if none is under way. A large one
     * waits for its readers: a truncation would cut their read short, and after an unlink the last of them would free it all at once.
     *
     * @throws KafkaStorageException as {@link DoomedSegment#free}
     */
    void take(Collection<? extends Doomed> files, Scheduler scheduler) {
        List<Doomed> read = new ArrayList<>();
        List<Doomed> ready = new ArrayList<>();
        files.forEach(file -> (isLarge(file.leftBytes()) && file.isBeingRead() ? read : ready).add(file));
        if (!read.isEmpty()) {
            scheduler.schedule(READER_WAIT, () -> take(read, scheduler));
        }
        synchronized (this) {
            for (Doomed file : ready) {
                waiting.add(file);
                waitingBytes += file.leftBytes();
            }
            if (running) {
                return;
            }
            running = true;
        }
        step(scheduler);
    }

    private void step(Scheduler scheduler) {
        long stepBytes = isShortOfSpace.getAsBoolean() ? HURRIED_STEP_BYTES : stepBytes();
        long freedBytes = 0;
        try {
            Doomed next = first();
            while (next != null && freedBytes < stepBytes) {
                long bytes = next.free(stepBytes);
                freedBytes += bytes;
                onFreed(bytes);
                next = first();
            }
        } finally {
            if (goesOn()) {
                // A file that had to go whole is followed by the rests of all its steps.
                scheduler.schedule(REST.multipliedBy(Math.max(1, freedBytes / stepBytes)), () -> step(scheduler));
            }
        }
    }

    private synchronized long stepBytes() {
        return stepBytes(waitingBytes);
    }

    private synchronized void onFreed(long bytes) {
        waitingBytes -= bytes;
    }

    private synchronized @Nullable Doomed first() {
        while (!waiting.isEmpty() && waiting.element().isGone()) {
            waiting.remove();
        }
        return waiting.peek();
    }

    private synchronized boolean goesOn() {
        running = first() != null;
        return running;
    }
}
