package io.tidemark.core.log.cleaner;

import io.tidemark.core.config.CompactionConfig;
import io.tidemark.model.TopicPartition;
import java.util.List;
import java.util.OptionalLong;

/**
 * The statistics of a log that the cleaner's planner uses.
 *
 * @param segments in order; the last one is active
 * @param startOffset first offset that may be read; it may lie inside any segment
 * @param endOffset where the log ends
 * @param committedBound never passed
 * @param checkpoint up to where the log was cleaned; empty if never
 * @param earliestHorizonMs when the first tombstone that was kept may go; empty if there is none, or none is known of
 */
record LogStats(
        TopicPartition partition,
        List<SegmentFigures> segments,
        long startOffset,
        long endOffset,
        long committedBound,
        OptionalLong checkpoint,
        OptionalLong earliestHorizonMs,
        CompactionConfig config) {
    LogStats {
        segments = List.copyOf(segments);
        if (segments.isEmpty()) {
            throw new IllegalArgumentException("a log needs at least one segment: " + partition);
        }
    }
}
