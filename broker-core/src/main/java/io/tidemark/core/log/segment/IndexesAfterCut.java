package io.tidemark.core.log.segment;

import java.io.IOException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Lets the indexes of a segment go on after a truncation. That makes entries the last ones which nobody has checked so far, and
 * retention believes the last time entry. If they do not match the batches, all entries go: reads are slower then, and right.
 */
final class IndexesAfterCut {
    private static final Logger LOG = LoggerFactory.getLogger(IndexesAfterCut.class);

    private final Segment segment;
    private final SegmentIndexes indexes;

    IndexesAfterCut(Segment segment, SegmentIndexes indexes) {
        this.segment = segment;
        this.indexes = indexes;
    }

    /**
     * @param endOffset where the segment was cut
     * @param indexed the last time entry that is left
     */
    void resume(long endOffset, TimeIndex.Entry indexed) throws IOException {
        resumeFrom(indexed);
        OffsetIndex.Hint last = indexes.lookup(endOffset);
        if (last != null && !new StoredIndexCheck(segment, indexes).isPassed(last)) {
            LOG.warn("the indexes of {} do not match the truncated segment; clearing them", segment);
            indexes.clear();
            resumeFrom(TimeIndex.Entry.NONE);
        }
    }

    private void resumeFrom(TimeIndex.Entry known) throws IOException {
        TimeIndex.Entry found = segment.scan(indexes.lastPosition(), Segment.CHECK_WINDOW_BYTES, scan -> {
            TimeIndex.Entry largest = known;
            while (scan.next()) {
                largest = largest.orOf(scan.header());
            }
            if (scan.fault() != null) {
                indexes.passDamage(scan.end());
            }
            return largest;
        });
        indexes.resume(segment.sizeBytes(), found == null ? known : found);
    }
}
