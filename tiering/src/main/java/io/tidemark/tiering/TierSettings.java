package io.tidemark.tiering;

import java.time.Duration;

/**
 * The sizes and times of tiered storage on one broker. The simulator has smaller ones than a configuration file may set.
 *
 * @param tick between two looks at each tiered replica; also the first pause after a failed call, which doubles up to 32 times this
 * @param retentionInterval between two checks of a tier's retention ({@code log.retention.check.interval.ms})
 * @param sweepInterval between two sweeps of all of a partition's objects ({@code remote.sweep.interval.ms})
 * @param claimLifetime how long a superseded claim stays; far beyond any call's deadline
 */
public record TierSettings(
        Sizes sizes,
        Limits limits,
        Duration tick,
        Duration retentionInterval,
        Duration sweepInterval,
        Duration claimLifetime) {
    /** No limit of a rate. */
    public static final long UNLIMITED = Long.MAX_VALUE;

    /** For tests; a broker takes its limits from its machine. */
    public static final TierSettings DEFAULTS = new TierSettings(
            Sizes.DEFAULTS,
            new Limits(4, 16, 64L << 20, UNLIMITED, UNLIMITED),
            Duration.ofMillis(250),
            Duration.ofMinutes(5),
            Duration.ofDays(1),
            Duration.ofHours(1));

    /**
     * @param partBytes a part ends with the block that reaches this
     * @param blockBytes no block is larger, unless it is one batch
     * @param pageParts how many parts move into a page
     * @param catchUpBytes a follower that lacks more tiered bytes restarts at the tier end
     * @param readAheadBytes how far loads run ahead of a sequential reader
     */
    public record Sizes(int partBytes, int blockBytes, int pageParts, long catchUpBytes, int readAheadBytes) {
        public static final Sizes DEFAULTS = new Sizes(64 << 20, 1 << 20, 256, 1L << 30, 64 << 20);
    }

    /**
     * @param uploads how many partitions upload at a time
     * @param openings how many open their tier at a time, and how many sweep
     * @param cacheBytes for all that readers load
     * @param copyBytesPerSecond ({@code remote.log.manager.copy.max.bytes.per.second})
     * @param fetchBytesPerSecond ({@code remote.log.manager.fetch.max.bytes.per.second})
     */
    public record Limits(
            int uploads, int openings, long cacheBytes, long copyBytesPerSecond, long fetchBytesPerSecond) {}
}
