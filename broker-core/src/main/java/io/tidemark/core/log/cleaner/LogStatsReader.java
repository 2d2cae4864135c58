package io.tidemark.core.log.cleaner;

import io.tidemark.core.config.CompactionConfig;
import io.tidemark.core.log.cleaner.CleanableLog.Snapshot;
import io.tidemark.core.log.segment.LogTime;
import io.tidemark.core.log.segment.Segment;
import io.tidemark.model.TopicPartition;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;

/** Reads a log's statistics for the planner, and maps the planner's results back to segments. */
final class LogStatsReader {
    private static final long NOT_ASKED = -1;

    private LogStatsReader() {}

    /** The figures; timestamps are looked up only where the settings make them matter. */
    static LogStats figures(
            TopicPartition partition,
            Snapshot snapshot,
            OptionalLong checkpoint,
            OptionalLong earliestHorizonMs,
            LogTime now)
            throws IOException {
        return new LogStats(
                partition,
                figures(snapshot, now),
                snapshot.startOffset(),
                snapshot.endOffset(),
                snapshot.committedBound(),
                checkpoint,
                earliestHorizonMs,
                snapshot.config().compaction());
    }

    /** The segments in a range of offsets, as {@link CleanerPlanner#segments}. */
    static List<Segment> segments(Snapshot snapshot, long from, long to) {
        List<SegmentFigures> bare = new ArrayList<>();
        for (Segment segment : snapshot.segments()) {
            bare.add(new SegmentFigures(segment.base(), segment.sizeBytes(), NOT_ASKED, NOT_ASKED));
        }
        List<SegmentFigures> chosen = CleanerPlanner.segments(bare, from, to);
        if (chosen.isEmpty()) {
            return List.of();
        }
        int first = bare.indexOf(chosen.getFirst());
        return snapshot.segments().subList(first, first + chosen.size());
    }

    private static List<SegmentFigures> figures(Snapshot snapshot, LogTime now) throws IOException {
        CompactionConfig config = snapshot.config().compaction();
        boolean agesMatter = now.isChecked() && config.maxLag().compareTo(CompactionConfig.FOREVER) < 0;
        // Without a checked time every segment is within the minimum lag, if there is one.
        long minLagMs = now.isChecked() ? config.minLag().toMillis() : 0;
        List<SegmentFigures> figures = new ArrayList<>();
        int last = snapshot.segments().size() - 1;
        for (int i = 0; i <= last; i++) {
            Segment segment = snapshot.segments().get(i);
            long first = agesMatter && i < last ? segment.times().oldestMs(now) : NOT_ASKED;
            long largest = minLagMs > 0 && i < last ? segment.times().newestMs(now, minLagMs) : NOT_ASKED;
            figures.add(new SegmentFigures(segment.base(), segment.sizeBytes(), first, largest));
        }
        return figures;
    }
}
