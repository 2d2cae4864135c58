package io.tidemark.coordination.controller;

import io.tidemark.model.internal.FollowerTimings.Samples;

/**
 * Whether one follower's process is late often enough for this broker to report it: a fifth of at least 20 samples, in four of the last
 * six windows. A window with fewer samples is extended, because producers that wait for a slow follower send few batches. Pure.
 */
final class SampleWindows {
    private static final int WINDOWS = 6;
    private static final int LATE_WINDOWS = 4;
    private static final int MIN_SAMPLES = 20;
    private static final int LATE_ONE_IN = 5;
    private static final int MAX_PERIODS = 6;

    private final long processNonce;
    private Samples open = Samples.NONE;
    private int periods;

    /** One bit for each window, the latest in the lowest. */
    private int late;

    SampleWindows(long processNonce) {
        this.processNonce = processNonce;
    }

    long processNonce() {
        return processNonce;
    }

    /** Adds the samples of a period, which is the shortest length of a window. */
    void add(Samples samples) {
        open = open.plus(samples);
        periods++;
        boolean isFull = open.total() >= MIN_SAMPLES;
        if (isFull || samples.total() == 0 || periods == MAX_PERIODS) {
            boolean isLate = isFull && open.late() * LATE_ONE_IN >= open.total();
            late = ((late << 1) | (isLate ? 1 : 0)) & ((1 << WINDOWS) - 1);
            open = Samples.NONE;
            periods = 0;
        }
    }

    boolean isSlow() {
        return Integer.bitCount(late) >= LATE_WINDOWS;
    }
}
