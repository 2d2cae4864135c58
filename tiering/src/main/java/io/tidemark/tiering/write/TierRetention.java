package io.tidemark.tiering.write;

import io.tidemark.core.config.RetentionConfig;
import io.tidemark.core.log.LogRetention;
import io.tidemark.core.log.segment.LogTime;
import io.tidemark.tiering.format.Extent;
import io.tidemark.tiering.format.Manifest;
import java.time.Duration;
import java.util.List;
import java.util.OptionalLong;

/** The rules of {@link LogRetention}, for the parts of a tier. Pure. */
final class TierRetention {
    /** As for segments: a timestamp further ahead says nothing about a record's age. */
    private static final long MAX_AHEAD_MS = Duration.ofHours(1).toMillis();

    private TierRetention() {}

    /**
     * The log start once the oldest parts that are past retention are dropped.
     *
     * @param tailBytes of the log above the tier end
     */
    static long startOffset(Manifest tier, long tailBytes, RetentionConfig limits, LogTime now) {
        long leftBytes = tier.sizeBytes() + tailBytes;
        long start = tier.startOffset();
        List<Extent> extents = tier.extents();
        for (int i = 0; i < extents.size(); i++) {
            leftBytes -= extents.get(i).sizeBytes();
            boolean isTooLarge = limits.maxBytes() != RetentionConfig.UNLIMITED && leftBytes >= limits.maxBytes();
            if (!isTooLarge && !isOld(extents.subList(i, extents.size()), limits.maxAgeMs(), now)) {
                break;
            }
            start = extents.get(i).endOffset();
        }
        return start;
    }

    /** Of the first extent. One whose time is not known takes that of the next. */
    private static boolean isOld(List<Extent> extents, long maxAgeMs, LogTime now) {
        if (maxAgeMs == RetentionConfig.UNLIMITED || !now.isChecked()) {
            return false;
        }
        OptionalLong timeMs = extents.stream()
                .mapToLong(extent -> newestMs(extent.times(), now.wallMs()))
                .filter(ms -> ms >= 0)
                .findFirst();
        return timeMs.isPresent() && now.wallMs() - timeMs.getAsLong() > maxAgeMs;
    }

    private static long newestMs(Extent.Times times, long nowMs) {
        if (times.maxTimestampMs() > nowMs + MAX_AHEAD_MS) {
            return times.uploadedMs();
        }
        if (times.maxTimestampMs() >= 0 && !times.hasUndated()) {
            return times.maxTimestampMs();
        }
        return times.uploadedMs() < 0 ? -1 : Math.max(times.maxTimestampMs(), times.uploadedMs());
    }
}
