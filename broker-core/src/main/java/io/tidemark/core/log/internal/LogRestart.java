package io.tidemark.core.log.internal;

/**
 * The last time that a replica began anew at an offset, without a batch to show when that was.
 *
 * @param leaderEpoch of this cluster, also in a mirror
 * @param offset where the log ended afterwards
 */
public record LogRestart(int leaderEpoch, long offset) {
    /** Nothing is recorded. */
    public static final LogRestart NONE = new LogRestart(-1, 0);
}
