package io.tidemark.core.config;

import java.time.Duration;

/**
 * A topic's tiered storage. Keys of a topic in parentheses.
 *
 * @param enabled ({@code remote.storage.enable})
 * @param localMaxAgeMs age beyond which a segment that is in the tier is evicted ({@code local.retention.ms})
 * @param localMaxBytes size of the local log beyond which such segments are evicted ({@code local.retention.bytes})
 * @param copyDisabled nothing is uploaded or evicted ({@code remote.log.copy.disable})
 * @param uploadInterval how long stable records wait for a full part ({@code remote.upload.interval.ms})
 */
public record TieringConfig(
        boolean enabled, long localMaxAgeMs, long localMaxBytes, boolean copyDisabled, Duration uploadInterval) {
    /** A local limit that equals the limit of the whole log. */
    public static final long AS_RETENTION = -2;

    /** What a broker without any configured value uses. */
    public static final TieringConfig DEFAULTS =
            new TieringConfig(false, AS_RETENTION, AS_RETENTION, false, Duration.ofMinutes(10));

    /** The limits of the local log, given those of the whole log. */
    public RetentionConfig local(RetentionConfig whole) {
        return whole.withLimits(
                localMaxAgeMs == AS_RETENTION ? whole.maxAgeMs() : localMaxAgeMs,
                localMaxBytes == AS_RETENTION ? whole.maxBytes() : localMaxBytes);
    }
}
