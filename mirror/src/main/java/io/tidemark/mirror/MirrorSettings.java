package io.tidemark.mirror;

import io.tidemark.core.runtime.internal.ThreadCounts;
import java.time.Duration;

/**
 * How a broker copies.
 *
 * @param lanes threads that copy; each has a connection to every broker of a source
 * @param laneBytes the responses that one lane asks a source for at a time, together
 * @param uncommittedBytes a mirror waits for its followers while it has this many above its high watermark
 */
public record MirrorSettings(int lanes, int laneBytes, long uncommittedBytes, Times times, GroupTimes groups) {
    private static final int MAX_LANES = 8;

    /** With the default times for groups. */
    public MirrorSettings(int lanes, int laneBytes, long uncommittedBytes, Times times) {
        this(lanes, laneBytes, uncommittedBytes, times, GroupTimes.DEFAULTS);
    }

    /**
     * @param interval between two pulls of offsets
     * @param moveTimeout of an operator's move; shorter than a client's attempt
     * @param reportFor how long a moved group's commit at the source stays a problem
     * @param goneAfter once all topics are promoted and the source is unreachable for so long, groups without copied offsets may join
     */
    public record GroupTimes(Duration interval, Duration moveTimeout, Duration reportFor, Duration goneAfter) {
        public static final GroupTimes DEFAULTS = new GroupTimes(
                Duration.ofSeconds(5), Duration.ofSeconds(4), Duration.ofMinutes(10), Duration.ofMinutes(1));
    }

    /**
     * @param tick how often statuses are renewed, and reports and trims are due
     * @param maxWait of a fetch
     * @param longestPause after failures
     * @param patience for how long a source must repeat what may be stale, such as that a topic is gone, before a mirror stops
     * @param timeout of a call to a source, beyond its wait
     * @param sync how often topics, settings and ACLs are copied, and promoted topics are looked at
     */
    public record Times(
            Duration tick,
            Duration maxWait,
            Duration longestPause,
            Duration patience,
            Duration timeout,
            Duration sync) {
        public static final Times DEFAULTS = new Times(
                Duration.ofMillis(250),
                Duration.ofMillis(500),
                Duration.ofSeconds(2),
                Duration.ofSeconds(30),
                Duration.ofSeconds(30),
                Duration.ofSeconds(30));
    }

    /** The defaults for a broker with these threads. */
    public static MirrorSettings of(ThreadCounts threads) {
        return new MirrorSettings(Math.min(MAX_LANES, threads.background()), 32 << 20, 16 << 20, Times.DEFAULTS);
    }
}
