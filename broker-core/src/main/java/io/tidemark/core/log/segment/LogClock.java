package io.tidemark.core.log.segment;

import io.tidemark.runtime.Clock;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The clock of retention and compaction. It does not follow a forward step of the wall clock, which would make every record old at
 * once; a restart does. It follows a backward step, which only keeps records longer. Thread-safe.
 */
public final class LogClock {
    private static final Logger LOG = LoggerFactory.getLogger(LogClock.class);

    /** The two clocks are not read at the same instant. */
    private static final long READING_ERROR_MS = 1_000;

    private final Clock clock;
    private final long wallMinusMonotonicMs;
    private volatile boolean wasAhead;

    /** Takes the wall clock for right at this moment. */
    public LogClock(Clock clock) {
        this.clock = clock;
        this.wallMinusMonotonicMs = clock.wallMs() - monotonicMs();
    }

    public LogTime now() {
        long monotonicMs = monotonicMs();
        long wallMs = clock.wallMs();
        long expectedMs = monotonicMs + wallMinusMonotonicMs;
        long steadyMs = Math.abs(wallMs - expectedMs) <= READING_ERROR_MS ? wallMs : expectedMs;
        boolean isAhead = wallMs > steadyMs;
        if (isAhead && !wasAhead) {
            LOG.warn(
                    "the wall clock jumped {} ms ahead; retention and compaction ignore the jump until the next restart",
                    wallMs - steadyMs);
        }
        wasAhead = isAhead;
        return new LogTime(Math.min(wallMs, steadyMs), steadyMs, monotonicMs);
    }

    private long monotonicMs() {
        return TimeUnit.NANOSECONDS.toMillis(clock.monotonicNs());
    }
}
