package io.tidemark.cli.console.sample;

import java.time.Duration;

/** How long to pause between the reads of one thing. Used by one thread at a time. */
public final class Pace {
    /** After slow or failed reads. A sample that is much older is overdue. */
    public static final Duration MAX_PAUSE = Duration.ofSeconds(10);

    /** Each refusal is a line in the brokers' audit logs. */
    static final Duration AFTER_REFUSAL = Duration.ofMinutes(1);

    /** Keeps the console's load on a large cluster to a fifth of the time. */
    private static final int PAUSE_TO_READ = 4;

    private final Duration period;
    private final int pauseToRead;
    private Duration lastTook = Duration.ZERO;
    private Duration backoff = Duration.ZERO;

    private Pace(Duration period, int pauseToRead) {
        this.period = period;
        this.pauseToRead = pauseToRead;
    }

    /** For a read whose cost grows with the cluster. */
    static Pace adaptive(Duration period) {
        return new Pace(period, PAUSE_TO_READ);
    }

    /** For a read that is cheap, and slow only when it waits for a broker. */
    static Pace steady(Duration period) {
        return new Pace(period, 0);
    }

    /** Called after each read. */
    Duration pause(Sample<?> result, Duration took) {
        boolean hasFailed = result.failure() != null;
        // One slow read, such as the first or one during a failover, says nothing of the cost of the next.
        Duration forLoad = hasFailed ? Duration.ZERO : min(took, lastTook).multipliedBy(pauseToRead);
        lastTook = hasFailed ? Duration.ZERO : took;
        // What fails at once, such as an expired token, will fail again. What fails late was retried all that time.
        boolean hasFailedAtOnce = hasFailed && took.compareTo(period) < 0;
        backoff = hasFailedAtOnce ? min(max(period, backoff.multipliedBy(2)), MAX_PAUSE) : Duration.ZERO;
        return result.isRefused() ? AFTER_REFUSAL : max(period, min(max(forLoad, backoff), MAX_PAUSE));
    }

    private static Duration min(Duration one, Duration other) {
        return one.compareTo(other) < 0 ? one : other;
    }

    private static Duration max(Duration one, Duration other) {
        return one.compareTo(other) > 0 ? one : other;
    }
}
