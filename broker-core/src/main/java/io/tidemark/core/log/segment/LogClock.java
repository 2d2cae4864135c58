package io.tidemark.core.log.segment;

import io.tidemark.runtime.Clock;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The clock of retention and compaction. It follows {@link Clock#checkedWallMs}, and has no time while that has none.
 * It ignores a forward jump until the next restart, because that would age every record at once. It follows a backward
 * jump, which only keeps records longer. Thread-safe.
 */
public final class LogClock {
    private static final Logger LOG = LoggerFactory.getLogger(LogClock.class);

    /** The two clocks are not read at the same instant. */
    private static final long READING_ERROR_MS = 1_000;

    private final Clock clock;

    // Guarded by this.
    private OptionalLong wallMinusMonotonicMs = OptionalLong.empty();
    private boolean wasAhead;

    /** Steps are measured from the first checked time. */
    public LogClock(Clock clock) {
        this.clock = clock;
        var _ = now();
    }

    public synchronized LogTime now() {
        long monotonicMs = monotonicMs();
        OptionalLong checkedMs = clock.checkedWallMs();
        if (checkedMs.isEmpty()) {
            return LogTime.unchecked(monotonicMs);
        }
        long wallMs = checkedMs.getAsLong();
        if (wallMinusMonotonicMs.isEmpty()) {
            wallMinusMonotonicMs = OptionalLong.of(wallMs - monotonicMs);
        }
        long expectedMs = monotonicMs + wallMinusMonotonicMs.getAsLong();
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
