package io.tidemark.cli.console.sample;

import java.time.Duration;

/** How long to pause between two reads. Pure. */
public final class Pace {
    /** After a slow read. A sample that is much older is overdue. */
    public static final Duration MAX_PAUSE = Duration.ofSeconds(10);

    /** Each refusal is a line in the brokers' audit logs. */
    static final Duration AFTER_REFUSAL = Duration.ofMinutes(1);

    /** Keeps the console's load on a large cluster to a fifth of the time. */
    private static final int PAUSE_TO_READ = 4;

    private Pace() {}

    static Duration pause(Sample<?> result, Duration period, Duration took) {
        if (result.isRefused()) {
            return AFTER_REFUSAL;
        }
        long forLoadNs = result.failure() == null ? Math.min(PAUSE_TO_READ * took.toNanos(), MAX_PAUSE.toNanos()) : 0;
        return Duration.ofNanos(Math.max(period.toNanos(), forLoadNs));
    }
}
