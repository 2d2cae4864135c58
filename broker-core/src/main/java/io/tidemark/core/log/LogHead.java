package io.tidemark.core.log;

import io.tidemark.core.config.LogConfig;
import io.tidemark.core.config.RetentionConfig;
import io.tidemark.core.log.LogRetention.Candidate;
import io.tidemark.core.log.internal.LogTiering;
import io.tidemark.core.log.segment.LogTime;
import io.tidemark.core.log.segment.Segment;
import io.tidemark.core.log.segment.Segments;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;

/**
 * The front of a log: its start offset, and the segments that go when it rises.
 *
 * <p>Order of a retention: decide without the lock; roll the active segment if it goes too; make the snapshots durable, which are
 * all that will be left of the producers and the last epoch of what goes; raise the start offset, so that
 * nobody reads what is about to go; record the start, durably and without the lock; rename the segments below it. A crash
 * at any point, power loss included, leaves a log that begins at the recorded start or, before that was written, at the
 * old one: a start drops the segments below the recorded one before it looks at any other, whichever of the renames
 * survived.
 *
 * <p>The lock is held for as long as it takes to rename what goes; no file is read under it. Safe beside every other use
 * of the log: what a truncation changes meanwhile ends the pass, and the next one decides again.
 */
final class LogHead {
    private final LogState state;
    private final Parts parts;
    private volatile long evictionBound;
    private volatile boolean isEvictionUrgent;

    /** What a change of the head involves. */
    record Parts(
            RecoveryPoints records,
            LogRoller roller,
            OpenSwap swap,
            DelayedDeletion deletion,
            EpochWriter epochWriter,
            LogForcer forcer,
            SegmentAges ages) {}

    LogHead(LogState state, Parts parts) {
        this.state = state;
        this.parts = parts;
    }

    /** What may be recorded as the start offset; not above where a truncation is about to let the log start again. */
    long startToRecord() {
        long start = Math.min(parts.forcer.recordableOffset(), state.lastView().startOffset());
        state.deleted.recordBefore(start);
        return start;
    }

    /** Of a log that is gone nothing is recorded: its name may be another one's by now. */
    private long startOfLiveLog() {
        return state.isClosed() ? 0 : startToRecord();
    }

    /** As {@link Log#advanceStartOffset}. */
    boolean advanceStartOffset(long offset) {
        state.lock();
        try {
            return advanceLocked(offset);
        } finally {
            state.unlock();
        }
    }

    private boolean advanceLocked(long offset) {
        LogView view = state.view();
        if (offset > Math.min(state.committedBound(), view.end().offset())) {
            return false;
        }
        if (offset > view.startOffset()) {
            LeaderEpochHistory shortened = view.epochs().truncatedFromStart(offset);
            state.publish(new LogView(view.segments(), view.end(), offset, shortened));
            parts.epochWriter.onChanged();
        }
        return true;
    }

    /** As {@link LogTiering#evictBelow}. */
    void evictBelow(long bound) {
        evictionBound = bound;
    }

    /** As {@link LogTiering#evictAtOnce}. */
    void evictAtOnce(boolean isUrgent) {
        isEvictionUrgent = isUrgent;
    }

    /**
     * As {@link LogTiering#retainedFrom}. Old timestamps in the first segment say nothing about the records before it, since a producer may
     * set any. But those records arrived before that segment's last write.
     */
    long retainedFrom(long goneBelow, LogTime now) {
        LogView view = state.view();
        LogConfig config = state.config();
        RetentionConfig limits = config.retention();
        boolean isFrontOld = goneBelow >= view.startOffset()
                || view.segments().first().times().sinceLastWriteMs(now) > limits.maxAgeMs();
        long limitMs = isFrontOld ? limits.maxAgeMs() : RetentionConfig.UNLIMITED;
        try {
            LogRetention.Decision decision = LogRetention.decide(
                    factsOf(view, limitMs, now),
                    config.with(limits.withLimits(limitMs, limits.maxBytes())),
                    now.wallMs());
            return decision.startOffset() > view.startOffset() ? decision.startOffset() : 0;
        } catch (IOException e) {
            throw state.fenceUnlocked("read the timestamps of", e);
        }
    }

    /** As {@link Log#recordStartOffset}. */
    long recordStartOffset() {
        // Here it does not hold up the other logs of the directory.
        state.deleted.recordBefore(state.lastView().startOffset());
        return parts.records.recordStart(state.partition, this::startOfLiveLog);
    }

    /** As {@link Log#applyRetention}. */
    RetentionResult applyRetention(LogTime now) {
        try {
            rollIfOld(now);
            return shorten(now);
        } catch (IOException e) {
            throw state.fenceUnlocked("read the timestamps of", e);
        }
    }

    /**
     * Timestamps alone do not end a segment if they are missing, stand still, or no record comes. A log in whose active segment
     * nothing is committed is left as it is: it may be a stray one, which runs with the broker's defaults.
     */
    private void rollIfOld(LogTime now) throws IOException {
        Segment active = state.view().segments().active();
        if (now.isChecked() && state.committedBound() > active.base()) {
            long ageMs = active.times().sinceFirstWriteMs(now);
            rollIf(view -> view.segments().active() == active && ageMs > parts.ages.limitMs(active, state.config()));
        }
    }

    private RetentionResult shorten(LogTime now) throws IOException {
        long truncations = state.truncations();
        LogView view = state.view();
        LogConfig config = state.config();
        long bound = evictionBound;
        long limitMs = config.compaction().policy().deletes()
                ? Eviction.limits(config, bound).maxAgeMs()
                : RetentionConfig.UNLIMITED;
        LogRetention.Decision decision =
                Eviction.decide(factsOf(view, limitMs, now), config, bound, isEvictionUrgent, now.wallMs());
        boolean mayEmpty = decision.takesActive() || view.segments().active().sizeBytes() == 0;
        if (decision.going().isEmpty() || (mayEmpty && !rollIf(view::equals))) {
            return RetentionResult.NOTHING;
        }
        parts.forcer.forceSealed();
        if (!advanceUnlessTruncated(decision.startOffset(), truncations)) {
            return RetentionResult.NOTHING;
        }
        return removeBelow(recordStartOffset(), decision, truncations);
    }

    private LogRetention.Facts factsOf(LogView view, long limitMs, LogTime now) throws IOException {
        List<Candidate> candidates = new ArrayList<>();
        for (Segment segment : view.segments().all()) {
            candidates.add(new Candidate(
                    segment.base(),
                    view.publishedBytes(segment),
                    now.isChecked() ? segment.times().newestMs(now, limitMs) : LogRetention.NO_TIME,
                    segment.hasUnreadTimestamps()));
        }
        return new LogRetention.Facts(candidates, view.startOffset(), view.end().offset(), state.committedBound());
    }

    /** Begins a new segment at the end of the log, if the log meets the condition under its lock. */
    private boolean rollIf(Predicate<LogView> condition) {
        state.lock();
        try {
            LogView view = state.view();
            if (!condition.test(view)) {
                return false;
            }
            Segments rolled = parts.roller.roll(view.segments(), view.end().offset(), view.end());
            state.publish(new LogView(rolled, view.end(), view.startOffset(), view.epochs()));
            return true;
        } catch (IOException | RuntimeException e) {
            throw state.fence("roll", e);
        } finally {
            state.unlock();
        }
    }

    /** What was decided about one life of the log says nothing about the next. */
    private boolean advanceUnlessTruncated(long offset, long truncations) {
        state.lock();
        try {
            return state.truncations() == truncations && advanceLocked(offset);
        } finally {
            state.unlock();
        }
    }

    /** Removes the segments that end at or below {@code bound}, unless the log was truncated since it was decided. */
    private RetentionResult removeBelow(long bound, LogRetention.Decision decision, long truncations) {
        state.lock();
        try {
            parts.swap.settle();
            LogView view = state.view();
            Segments segments = view.segments();
            List<Segment> removed = new ArrayList<>();
            RetentionResult result = RetentionResult.NOTHING;
            Segment first = segments.first();
            Segment next = segments.after(first.base());
            while (state.truncations() == truncations && next != null && next.base() <= bound) {
                removed.add(first);
                result = result.plus(decision.reasonFor(first.base()), first.sizeBytes());
                first = next;
                next = segments.after(first.base());
            }
            if (!removed.isEmpty()) {
                state.publish(new LogView(
                        segments.startingWith(first.base()), view.end(), view.startOffset(), view.epochs()));
                parts.deletion.discard(removed);
            }
            return result;
        } catch (IOException | RuntimeException e) {
            throw state.fence("shorten", e);
        } finally {
            state.unlock();
        }
    }
}
