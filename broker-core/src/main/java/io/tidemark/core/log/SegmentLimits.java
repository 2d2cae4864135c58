package io.tidemark.core.log;

import io.tidemark.core.config.LogConfig;
import io.tidemark.core.config.SegmentConfig;
import io.tidemark.core.log.segment.RollPolicy;
import io.tidemark.core.log.segment.RollPolicy.Reason;
import io.tidemark.core.log.segment.Segment;
import io.tidemark.core.log.segment.Segments;
import io.tidemark.record.RecordBatch;

/**
 * Keeps one log's segments and active indexes within the broker's {@link LogLimits}, by rolling later or earlier than {@link
 * RollPolicy} says. Nothing is refused, so it works on followers too. Guarded by the log's lock.
 */
final class SegmentLimits {
    /** A batch adds at most one entry to each of the two indexes. */
    private static final int INDEXES = 2;

    private final SharedLimit.Share segments;
    private final SharedLimit.Share indexEntries;

    /** Counts the rolls of an append that is not published yet. */
    private int segmentCount;

    /** Bytes of the active segment that its indexes have seen. */
    private int indexedBytes;

    SegmentLimits(LogLimits limits) {
        this.segments = limits.segments().newShare();
        this.indexEntries = limits.indexEntries().newShare();
    }

    /** Records what the log holds now. */
    void update(Segments published) {
        Segment active = published.active();
        segmentCount = published.all().size();
        indexedBytes = active.sizeBytes();
        segments.set(segmentCount);
        indexEntries.set((long) active.indexEntries() + active.timeIndexEntries());
    }

    /** The log is closed. */
    void release() {
        segments.set(0);
        indexEntries.set(0);
    }

    /** Whether to roll before the next batch; the caller then does. */
    boolean mustRoll(RollPolicy.Active active, RollPolicy.Next next, LogConfig config, RollBrake brake) {
        boolean roll = isDue(active, next, config, brake) || isIndexTooLarge(active, config);
        if (roll) {
            segmentCount++;
            indexedBytes = 0;
        }
        return roll;
    }

    /** A log with too many segments fills each to the default size at least, however old it gets. */
    private boolean isDue(RollPolicy.Active active, RollPolicy.Next next, LogConfig config, RollBrake brake) {
        Reason reason = RollPolicy.decide(active, next, config);
        if (reason == Reason.NONE || segments.mayGrowFrom(segmentCount)) {
            return reason == Reason.TIME ? brake.admitsRoll(active.age().limitMs()) : reason != Reason.NONE;
        }
        int bytes = Math.max(config.segments().bytes(), SegmentConfig.DEFAULTS.bytes());
        Reason atLimit = RollPolicy.decide(active, next, config.withSegmentBytes(bytes));
        if (atLimit != Reason.NONE && atLimit != Reason.TIME) {
            return true;
        }
        segments.hit();
        return false;
    }

    private boolean isIndexTooLarge(RollPolicy.Active active, LogConfig config) {
        int bytesPerEntry = Math.max(RecordBatch.HEADER_BYTES, config.segments().indexIntervalBytes());
        long coming = (long) INDEXES * ((active.sizeBytes() - indexedBytes) / bytesPerEntry);
        if (indexEntries.mayGrowFrom(
                coming + active.entries().offsets() + active.entries().times())) {
            return false;
        }
        indexEntries.hit();
        return true;
    }
}
