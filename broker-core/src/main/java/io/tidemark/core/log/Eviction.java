package io.tidemark.core.log;

import io.tidemark.core.config.LogConfig;
import io.tidemark.core.config.RetentionConfig;
import io.tidemark.core.config.TieringConfig;
import io.tidemark.core.log.internal.LogTiering;

/** What retention may delete of a log that may be tiered. Pure. */
final class Eviction {
    private Eviction() {}

    /**
     * As {@link LogRetention#decide}.
     *
     * @param bound as in {@link LogTiering#evictBelow}
     */
    static LogRetention.Decision decide(
            LogRetention.Facts facts, LogConfig config, long bound, boolean isUrgent, long nowMs) {
        if (!applies(config, bound)) {
            return LogRetention.decide(facts, config, nowMs);
        }
        long tiered = Math.max(facts.startOffset(), config.tiering().copyDisabled() ? 0 : bound);
        RetentionConfig local = limits(config, bound);
        return LogRetention.decide(
                new LogRetention.Facts(
                        facts.segments(),
                        facts.startOffset(),
                        facts.endOffset(),
                        Math.min(facts.committedBound(), tiered)),
                config.with(isUrgent ? local.withLimits(local.maxAgeMs(), 0) : local),
                nowMs);
    }

    /** The limits that decide about the local segments. */
    static RetentionConfig limits(LogConfig config, long bound) {
        return applies(config, bound) ? config.tiering().local(config.retention()) : config.retention();
    }

    private static boolean applies(LogConfig config, long bound) {
        TieringConfig tiering = config.tiering();
        return tiering.enabled()
                && bound != LogTiering.NO_TIER
                && !(tiering.copyDisabled() && bound == LogTiering.EMPTY_TIER);
    }
}
