package io.tidemark.bench.silence;

import io.tidemark.runtime.Clock;
import io.tidemark.runtime.SystemClock;
import java.time.Duration;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;

/** Waits in real time, which is what this benchmark measures. */
final class Waiting {
    static final Clock CLOCK = new SystemClock();

    private static final Duration LIMIT = Duration.ofMinutes(2);
    private static final Duration LOOK_AGAIN = Duration.ofMillis(100);

    private Waiting() {}

    static void pause(Duration time) {
        long endNs = CLOCK.monotonicNs() + time.toNanos();
        for (long leftNs = time.toNanos(); leftNs > 0; leftNs = endNs - CLOCK.monotonicNs()) {
            LockSupport.parkNanos(leftNs);
        }
    }

    /** Returns whether the condition held in time. */
    static boolean until(Duration limit, BooleanSupplier condition) {
        long endNs = CLOCK.monotonicNs() + limit.toNanos();
        while (!condition.getAsBoolean()) {
            if (endNs - CLOCK.monotonicNs() < 0) {
                return false;
            }
            pause(LOOK_AGAIN);
        }
        return true;
    }

    static void require(String what, BooleanSupplier condition) {
        if (!until(LIMIT, condition)) {
            throw new IllegalStateException("not within " + LIMIT.toSeconds() + " s: " + what);
        }
    }
}
