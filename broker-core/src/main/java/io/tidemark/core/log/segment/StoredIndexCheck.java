package io.tidemark.core.log.segment;

import io.tidemark.record.Placeholder;
import java.io.IOException;

/** Looks whether the indexes of a segment that was opened or cut match its batches: by their last entries, with a read or two. */
final class StoredIndexCheck {
    private final Segment segment;
    private final SegmentIndexes indexes;

    StoredIndexCheck(Segment segment, SegmentIndexes indexes) {
        this.segment = segment;
        this.indexes = indexes;
    }

    /** @param last entry of the offset index */
    boolean isPassed(OffsetIndex.Hint last) throws IOException {
        return isRight(last) && isLargestRight(last);
    }

    /**
     * Whether the batch that the entry promises is there, and neither it nor one behind it is later than the time index says: that
     * is how a time index shows that it has lost its last entries.
     */
    private boolean isRight(OffsetIndex.Hint entry) throws IOException {
        long largestMs = indexes.largest().timestampMs();
        Boolean isRight = segment.scan(entry.position(), Segment.CHECK_WINDOW_BYTES, scan -> {
            boolean hasBatch = scan.next();
            if (entry.lastOffset() != OffsetIndex.Hint.NO_ENTRY
                    && !(hasBatch && scan.lastOffset() == entry.lastOffset())) {
                return false;
            }
            while (hasBatch && scan.header().maxTimestampMs() <= largestMs) {
                hasBatch = scan.next();
            }
            return !hasBatch;
        });
        return Boolean.TRUE.equals(isRight);
    }

    /**
     * Whether the batch with the largest timestamp is where the time index says; without an entry, that the first batch, placeholders aside,
     * has none. Whoever deletes by age relies on it.
     */
    private boolean isLargestRight(OffsetIndex.Hint lastEntry) throws IOException {
        TimeIndex.Entry largest = indexes.largest();
        if (largest.isNone()) {
            return segment.sizeBytes() == 0 || isUndated();
        }
        // Usually the last batches are the latest, and nothing has to be looked up.
        boolean isBehind = largest.lastOffset() >= lastEntry.lastOffset();
        int from = isBehind ? lastEntry.position() : segment.scanStart(largest.lastOffset());
        Boolean isThere = segment.scan(from, Segment.CHECK_WINDOW_BYTES, scan -> {
            while (scan.next()) {
                if (scan.lastOffset() >= largest.lastOffset()) {
                    return largest.describes(scan.header());
                }
            }
            return false;
        });
        return Boolean.TRUE.equals(isThere);
    }

    private boolean isUndated() throws IOException {
        Boolean isUndated = segment.scan(0, Segment.CHECK_WINDOW_BYTES, scan -> {
            while (scan.next()) {
                if (Placeholder.in(scan.header()).isEmpty()) {
                    return scan.header().maxTimestampMs() < 0;
                }
            }
            return scan.fault() == null;
        });
        return Boolean.TRUE.equals(isUndated);
    }
}
