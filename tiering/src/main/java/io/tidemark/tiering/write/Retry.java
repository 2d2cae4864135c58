package io.tidemark.tiering.write;

import java.time.Duration;

/** When an activity may be attempted: one attempt at a time, with pauses after failures that double. Pure. */
final class Retry {
    private static final int MAX_DOUBLINGS = 5;

    private final long firstPauseNs;
    private boolean isRunning;
    private int failures;
    private long failedAtNs;

    Retry(Duration firstPause) {
        this.firstPauseNs = firstPause.toNanos();
    }

    boolean isDue(long nowNs) {
        return !isRunning
                && (failures == 0 || nowNs - failedAtNs >= firstPauseNs << Math.min(MAX_DOUBLINGS, failures - 1));
    }

    /** Whether the last attempt that has ended has failed. */
    boolean hasFailed() {
        return failures > 0;
    }

    void onStarted() {
        isRunning = true;
    }

    void onEnded(boolean succeeded, long nowNs) {
        isRunning = false;
        failures = succeeded ? 0 : Math.min(MAX_DOUBLINGS, failures) + 1;
        failedAtNs = nowNs;
    }
}
