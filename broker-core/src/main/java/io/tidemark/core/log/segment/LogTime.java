package io.tidemark.core.log.segment;

/**
 * A moment at which the ages of records are judged; {@link LogClock} makes them.
 *
 * @param wallMs compared with timestamps: the earlier of the wall clock and {@code steadyMs}
 * @param steadyMs what the wall clock would show if it had never been stepped
 * @param monotonicMs measures the time since a segment was written
 */
public record LogTime(long wallMs, long steadyMs, long monotonicMs) {
    /** That moment on a clock that is never stepped. */
    public static LogTime at(long nowMs) {
        return new LogTime(nowMs, nowMs, nowMs);
    }
}
