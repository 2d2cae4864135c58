package io.tidemark.core.log;

import io.tidemark.core.log.segment.BadStretch;
import io.tidemark.core.log.segment.Examination;
import io.tidemark.core.log.segment.Segment;
import io.tidemark.record.InvalidBatchException;
import java.io.IOException;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Checks the sealed segments of one log, a stretch at a time, without its lock; and the active one below
 * {@link LogState#firstFreshOffset()}, whenever that has risen. What vanishes meanwhile is passed over; so is a segment that cannot be read: whoever
 * needs it meets the same error. For one scrubber.
 */
final class SegmentScrubber {
    private static final Logger LOG = LoggerFactory.getLogger(SegmentScrubber.class);
    private static final Scrubbed AT_THE_END = new Scrubbed(Optional.empty(), 0, Optional.empty(), false);

    private final LogState state;

    /** What the last point that was handed out says anything about. */
    private @Nullable Segment entered;

    private long truncationsThen;
    private long activeCheckedBelow;

    SegmentScrubber(LogState state) {
        this.state = state;
    }

    Scrubbed scrub(ScrubPoint from, int maxBytes) {
        long truncations = state.truncations();
        LogView view = state.lastView();
        Segment segment = state.isClosed() ? null : dueFrom(view, from.segmentBase());
        if (segment == null) {
            return AT_THE_END;
        }
        ScrubPoint at = isStillRight(segment, truncations, from) ? from : ScrubPoint.frontOf(segment.base());
        entered = segment;
        truncationsThen = truncations;
        try {
            Examination.Finding finding = examine(view, segment, at, maxBytes);
            return finding == null || state.truncations() != truncations
                    ? behind(segment, false)
                    : settled(view, segment, at, finding, truncations);
        } catch (IOException | InvalidBatchException e) {
            boolean isUnreadable = state.truncations() == truncations;
            if (isUnreadable) {
                LOG.error("{} cannot be read; skipping its check", segment, e);
            }
            return behind(segment, isUnreadable);
        }
    }

    /** Checks those segments at once, even if they are not due. For a caller that keeps the log from changing, and fails if a read does. */
    void scrubNow(List<Segment> segments) throws IOException {
        LogView view = state.lastView();
        for (Segment segment : segments) {
            ScrubPoint at = ScrubPoint.frontOf(segment.base());
            for (int found = 0; found < LogHealth.MAX_REMEMBERED && at.segmentBase() == segment.base(); found++) {
                Examination.Finding finding = Objects.requireNonNull(examine(view, segment, at, Integer.MAX_VALUE));
                at = settled(view, segment, at, finding, state.truncations())
                        .next()
                        .orElseThrow();
            }
        }
    }

    private Examination.@Nullable Finding examine(LogView view, Segment segment, ScrubPoint at, int maxBytes)
            throws IOException {
        return segment.examine(new Examination(
                at.position(),
                at.lastBefore(),
                Long.MAX_VALUE,
                maxBytes,
                view.publishedBytes(segment),
                view.upperOffset(segment),
                state.health.expectation(view, state.config())));
    }

    /** A segment that was written anew, or cut and filled again, has its name and not its positions. */
    private boolean isStillRight(Segment segment, long truncations, ScrubPoint from) {
        return segment.base() == from.segmentBase() && segment == entered && truncations == truncationsThen;
    }

    private Scrubbed settled(
            LogView view, Segment segment, ScrubPoint at, Examination.Finding finding, long truncations) {
        state.health.learn(finding);
        BadStretch bad = finding.bad();
        if (bad == null) {
            ScrubPoint next = new ScrubPoint(segment.base(), finding.nextPosition(), finding.lastOffset());
            return onwards(view, segment, next, finding.nextPosition() - at.position(), Optional.empty());
        }
        LogDamage damage = LogHealth.damage(segment, bad);
        boolean isNews = state.health.add(view, segment, damage, () -> state.truncations() == truncations);
        ScrubPoint next = new ScrubPoint(segment.base(), bad.behindPosition(), bad.behindOffset() - 1);
        long readBytes = Math.max(0, bad.behindPosition() - at.position());
        return onwards(view, segment, next, readBytes, isNews ? Optional.of(damage) : Optional.empty());
    }

    private Scrubbed onwards(
            LogView view, Segment segment, ScrubPoint next, long readBytes, Optional<LogDamage> found) {
        boolean isDone = next.position() >= view.publishedBytes(segment);
        long firstFresh = state.firstFreshOffset();
        if (segment == view.segments().active() && (isDone || next.lastBefore() >= firstFresh)) {
            activeCheckedBelow = firstFresh;
            isDone = true;
        }
        ScrubPoint goesOn = isDone ? ScrubPoint.frontOf(segment.base() + 1) : next;
        return new Scrubbed(Optional.of(goesOn), readBytes, found, false);
    }

    private static Scrubbed behind(Segment segment, boolean isUnreadable) {
        return new Scrubbed(Optional.of(ScrubPoint.frontOf(segment.base() + 1)), 0, Optional.empty(), isUnreadable);
    }

    private @Nullable Segment dueFrom(LogView view, long base) {
        for (Segment segment : view.segments().from(base)) {
            boolean hasRested = state.firstFreshOffset() > Math.max(segment.base(), activeCheckedBelow);
            return segment != view.segments().active() || hasRested ? segment : null;
        }
        return null;
    }
}
