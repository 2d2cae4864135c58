package io.tidemark.core.log.cleaner;

import io.tidemark.core.config.CompactionConfig;
import io.tidemark.core.log.cleaner.CleaningPlan.Reason;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.OptionalLong;

/**
 * Decides which log is cleaned next, and which part of it. Pure.
 *
 * <p>The part to clean runs from the first dirty offset to the first uncleanable one:
 *
 * <ul>
 *   <li>The first dirty offset is the checkpoint. If that is outside the log, the log start is used, and the checkpoint
 *       must be corrected at once (KAFKA-9826). A missing checkpoint means the log start too, but needs no correction.
 *   <li>The first uncleanable offset is the base of the first segment that must stay untouched: the active one, the one
 *       that contains the committed bound, or the first dirty one with a record younger than
 *       {@code min.compaction.lag.ms}.
 * </ul>
 *
 * <p>The second may be below the first. Then nothing is cleanable, and the log is never chosen for being dirty.
 */
final class CleanerPlanner {
    private static final Comparator<CleaningPlan> DIRTIEST_FIRST =
            Comparator.comparingDouble(CleaningPlan::dirtyRatio).reversed().thenComparing(CleaningPlan::partition);

    private CleanerPlanner() {}

    /** Plans the cleaning of one log at wall-clock time {@code nowMs}. */
    static CleaningPlan plan(LogStats log, long nowMs) {
        OptionalLong forced = forcedCheckpoint(log);
        long firstDirty =
                forced.isPresent() ? forced.getAsLong() : log.checkpoint().orElse(log.startOffset());
        long firstUncleanable = firstUncleanable(log, firstDirty, nowMs);
        long cleanEnd = Math.min(firstDirty, firstUncleanable);
        List<SegmentFigures> dirty = segments(log.segments(), cleanEnd, firstUncleanable);
        long cleanableBytes = sizeBytes(dirty);
        long cleanBytes = cleanBytes(
                log.segments(), dirty.isEmpty() ? cleanEnd : dirty.getFirst().base());
        double ratio = cleanableBytes == 0 ? 0 : (double) cleanableBytes / (cleanBytes + cleanableBytes);
        Reason reason = Reason.NONE;
        if (cleanableBytes > 0 && ratio >= log.config().minDirtyRatio()) {
            reason = Reason.DIRTY_RATIO;
        } else if (cleanableBytes > 0 && isOverdue(dirty, log.config(), nowMs)) {
            reason = Reason.MAX_LAG;
        } else if (hasSpentTombstones(log, cleanEnd, nowMs)) {
            reason = Reason.TOMBSTONES;
        }
        return new CleaningPlan(
                log.partition(), firstDirty, firstUncleanable, cleanBytes, cleanableBytes, ratio, forced, reason);
    }

    private static boolean hasSpentTombstones(LogStats log, long cleanEnd, long nowMs) {
        return cleanEnd > log.segments().getFirst().base()
                && log.earliestHorizonMs().isPresent()
                && log.earliestHorizonMs().getAsLong() <= nowMs;
    }

    /** The logs that are worth a pass, the dirtiest first. */
    static List<CleaningPlan> candidates(List<CleaningPlan> plans) {
        return plans.stream()
                .filter(CleaningPlan::isCandidate)
                .sorted(DIRTIEST_FIRST)
                .toList();
    }

    /**
     * The segments that overlap the offsets from {@code from} to {@code to - 1}; none if {@code from} equals
     * {@code to}.
     *
     * @throws IllegalArgumentException if {@code to} is below {@code from}
     */
    static List<SegmentFigures> segments(List<SegmentFigures> segments, long from, long to) {
        if (to < from) {
            throw new IllegalArgumentException("invalid range: from " + from + " to " + to);
        }
        List<SegmentFigures> found = new ArrayList<>();
        if (from == to) {
            return found;
        }
        for (int i = 0; i < segments.size(); i++) {
            boolean endsBefore = i + 1 < segments.size() && segments.get(i + 1).base() <= from;
            if (!endsBefore && segments.get(i).base() < to) {
                found.add(segments.get(i));
            }
        }
        return found;
    }

    private static OptionalLong forcedCheckpoint(LogStats log) {
        if (log.checkpoint().isEmpty()) {
            return OptionalLong.empty();
        }
        long recorded = log.checkpoint().getAsLong();
        boolean isRight = recorded >= log.startOffset() && recorded <= log.endOffset();
        return isRight ? OptionalLong.empty() : OptionalLong.of(log.startOffset());
    }

    private static long firstUncleanable(LogStats log, long firstDirty, long nowMs) {
        List<SegmentFigures> segments = log.segments();
        int last = segments.size() - 1;
        for (int i = 0; i < last; i++) {
            long endOffset = segments.get(i + 1).base();
            boolean isDirty = endOffset > firstDirty;
            if (endOffset > log.committedBound() || (isDirty && isTooYoung(segments.get(i), log.config(), nowMs))) {
                return segments.get(i).base();
            }
        }
        return segments.get(last).base();
    }

    private static boolean isTooYoung(SegmentFigures segment, CompactionConfig config, long nowMs) {
        long minLagMs = config.minLag().toMillis();
        return minLagMs > 0 && segment.largestTimestampMs() > nowMs - minLagMs;
    }

    private static boolean isOverdue(List<SegmentFigures> dirty, CompactionConfig config, long nowMs) {
        long maxLagMs = config.maxLag().toMillis();
        for (SegmentFigures segment : dirty) {
            if (segment.firstTimestampMs() >= 0 && segment.firstTimestampMs() < nowMs - maxLagMs) {
                return true;
            }
        }
        return false;
    }

    private static long cleanBytes(List<SegmentFigures> all, long endBase) {
        return sizeBytes(
                all.stream().filter(segment -> segment.base() < endBase).toList());
    }

    private static long sizeBytes(List<SegmentFigures> segments) {
        return segments.stream().mapToLong(SegmentFigures::sizeBytes).sum();
    }
}
