package io.tidemark.core.log;

import java.time.Duration;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Keeps timestamps that leap ahead from giving each batch a segment of its own. After {@value #MAX_STREAK} rolls by time in a row,
 * each within {@value #FEW_BATCHES} batches of the one before, the next waits until the segment's age limit has really passed. A log
 * that is merely slow does not notice. Guarded by the log's lock.
 */
final class RollBrake {
    private static final int MAX_STREAK = 8;
    private static final int FEW_BATCHES = 4;
    private static final long LONGEST_PAUSE_MS = Duration.ofDays(1).toMillis();

    private final LogState state;
    private final AtomicBoolean isPaused = new AtomicBoolean();
    private long batchesSinceRoll;
    private long streak;

    RollBrake(LogState state) {
        this.state = state;
    }

    void onBatch() {
        batchesSinceRoll++;
    }

    /** Whether the roll that a timestamp asks for takes place; if so it is counted. */
    boolean admitsRoll(long limitMs) {
        if (isPaused.get()) {
            return false;
        }
        streak = batchesSinceRoll <= FEW_BATCHES ? streak + 1 : 0;
        batchesSinceRoll = 0;
        if (streak >= MAX_STREAK) {
            // The task holds the flag alone, so that it keeps no deleted log in memory.
            AtomicBoolean flag = isPaused;
            flag.set(true);
            Duration pause = Duration.ofMillis(Math.min(limitMs, LONGEST_PAUSE_MS));
            state.afterUnlock(() -> state.scheduler.schedule(pause, () -> flag.set(false)));
        }
        return true;
    }
}
