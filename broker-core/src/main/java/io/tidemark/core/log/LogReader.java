package io.tidemark.core.log;

import io.tidemark.core.buffer.internal.FileRanges;
import io.tidemark.core.log.ReadResult.Corrupt;
import io.tidemark.core.log.ReadResult.Data;
import io.tidemark.core.log.ReadResult.OutOfRange;
import io.tidemark.core.log.segment.BatchExpectation;
import io.tidemark.core.log.segment.Segment;
import io.tidemark.core.log.segment.SegmentRead;
import io.tidemark.core.log.segment.SegmentRequest;
import io.tidemark.core.runtime.KafkaStorageException;
import io.tidemark.record.InvalidBatchException;
import java.io.IOException;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Reads below a published end, without a lock.
 *
 * <p>Bytes of a published view change only by a truncation, which publishes the shorter view, then counts itself, then cuts. So
 * what was read is good if the count was the same before the view was taken and after the bytes were copied; otherwise,
 * and if a segment was removed meanwhile, the read is done again.
 *
 * <p>What is sealed, or lies below {@link LogState#firstFreshOffset()}, is checked as it is read.
 * A batch that is not sound is examined once; from then on {@link LogHealth} knows
 * where the bad bytes are, and no read touches them: one in front of them ends there, one behind them starts there.
 */
final class LogReader {
    /** Instead of a position: a segment was removed meanwhile. */
    private static final long AGAIN = -1;

    /** Instead of a position: what was read made no sense, and an examination found nothing wrong. */
    private static final long DOUBTFUL = -2;

    /** A limit for batches that is higher than this says nothing about how much memory one read may take on a header's word. */
    private static final int MAX_TRUSTED_BYTES = 16 << 20;

    private final LogState state;
    private final LogExaminer examiner;

    LogReader(LogState state) {
        this.state = state;
        this.examiner = new LogExaminer(state);
    }

    ReadResult read(ReadRequest request) {
        boolean isSecond = false;
        while (true) {
            long truncations = state.truncations();
            ReadResult result = attempt(request, truncations);
            boolean isDoubtful = !isSecond && result instanceof Corrupt corrupt && isUnexplained(corrupt);
            isSecond |= isDoubtful;
            if (result != null && !isDoubtful && state.truncations() == truncations) {
                return result;
            }
            Thread.onSpinWait();
        }
    }

    long positionOf(long offset) {
        boolean isSecond = false;
        while (true) {
            long truncations = state.truncations();
            long position = attemptPosition(offset, truncations, isSecond);
            isSecond |= position == DOUBTFUL;
            if (position >= 0 && state.truncations() == truncations) {
                return position;
            }
            Thread.onSpinWait();
        }
    }

    private long attemptPosition(long offset, long truncations, boolean isSecond) {
        LogView view = state.view();
        if (offset >= view.end().offset()) {
            return view.end().position();
        }
        int recent = recentIndex(view, offset);
        if (recent >= 0) {
            return view.segments().active().startPosition() + view.recent().position(recent);
        }
        try {
            return findPosition(view, offset, truncations, isSecond);
        } catch (IOException e) {
            throw new KafkaStorageException("read", state.space.directory(), e);
        }
    }

    private long findPosition(LogView view, long offset, long truncations, boolean isSecond) throws IOException {
        Segment segment = view.segments().startFor(offset);
        while (segment != null) {
            LogDamage ahead = state.health.notBefore(segment, offset);
            if (ahead != null && isNext(ahead, offset)) {
                return segment.startPosition() + ahead.position();
            }
            SegmentRead found;
            try {
                found = segment.read(examiner.locating(view, segment, offset));
            } catch (InvalidBatchException e) {
                Corrupt corrupt = diagnosed(view, segment, offset, truncations, e);
                if (corrupt == null) {
                    return AGAIN;
                }
                return isUnexplained(corrupt) && !isSecond
                        ? DOUBTFUL
                        : segment.startPosition() + corrupt.damage().position();
            }
            if (found == null) {
                return view.isEmpty() ? view.end().position() : AGAIN;
            }
            if (found.isHere()) {
                return segment.startPosition() + found.position();
            }
            segment = view.segments().after(segment.base());
        }
        return view.end().position();
    }

    private @Nullable ReadResult attempt(ReadRequest request, long truncations) {
        LogView view = state.view();
        LogEnd end = view.end();
        if (request.offset() < view.startOffset() || request.offset() > end.offset()) {
            return new OutOfRange(view.startOffset(), end.offset());
        }
        if (request.offset() == end.offset()) {
            return new Data(SegmentRead.empty(), end.position(), view.startOffset(), end);
        }
        try {
            Data range = findRange(view, request);
            if (range != null) {
                return range;
            }
            Data recent = readRecent(view, request);
            return recent != null ? recent : find(view, request, truncations);
        } catch (IOException e) {
            throw new KafkaStorageException("read", state.space.directory(), e);
        }
    }

    /** The index of the offset's batch among the recent ones; -1 if it is older, or needs the checks of {@link #find}. */
    private int recentIndex(LogView view, long offset) {
        return isTrusted(view, offset) ? view.recent().indexOf(offset) : -1;
    }

    private boolean isTrusted(LogView view, long offset) {
        return offset >= state.firstFreshOffset()
                && state.health.notBefore(view.segments().active(), offset) == null;
    }

    /** Null unless the batches can be sent from the active segment without being read. */
    private @Nullable Data findRange(LogView view, ReadRequest request) throws IOException {
        FileRanges ranges = request.lease().ranges();
        Segment active = view.segments().active();
        if (!ranges.isAllowed() || request.offset() < active.base() || !isTrusted(view, request.offset())) {
            return null;
        }
        SegmentRead found = active.ranges().find(segmentRequest(view, active, request, null), ranges);
        return found == null
                ? null
                : new Data(found.batches(), active.startPosition() + found.position(), view.startOffset(), view.end());
    }

    /** Null if the batches are not recent, or if the file does not have them as they were appended: {@link #find} finds out why. */
    private @Nullable Data readRecent(LogView view, ReadRequest request) throws IOException {
        int first = recentIndex(view, request.offset());
        if (first < 0) {
            return null;
        }
        RecentBatches recent = view.recent();
        Segment active = view.segments().active();
        int end = recent.endOf(first, request);
        int position = recent.position(first);
        int sizeBytes = recent.position(end) - position;
        ByteBuffer batches = SegmentRead.empty();
        if (sizeBytes > 0) {
            if (sizeBytes > request.maxBytes()) {
                request.lease().chargeOversized(sizeBytes);
            }
            ByteBuffer leased = request.lease().reserve(sizeBytes, position);
            batches = leased != null ? leased : ByteBuffer.allocate(sizeBytes);
            if (!active.readAt(position, batches)
                    || batches.hasRemaining()
                    || !recent.matches(batches.flip(), first, end)) {
                return null;
            }
            if (leased != null) {
                request.lease().keep(sizeBytes);
            }
            batches = active.ranges().replace(batches, position, request.offset(), false, request.lease());
        }
        return new Data(batches, active.startPosition() + position, view.startOffset(), view.end());
    }

    private @Nullable ReadResult find(LogView view, ReadRequest request, long truncations) throws IOException {
        LogEnd end = view.end();
        Segment segment = view.segments().startFor(request.offset());
        while (segment != null) {
            LogDamage ahead = state.health.notBefore(segment, request.offset());
            if (ahead != null && isNext(ahead, request.offset())) {
                return new Corrupt(ahead);
            }
            SegmentRequest asked = segmentRequest(view, segment, request, ahead);
            SegmentRead range = segment.ranges().check(asked, request.lease());
            if (range != null) {
                return new Data(range.batches(), segment.startPosition() + range.position(), view.startOffset(), end);
            }
            SegmentRead found;
            try {
                found = segment.read(asked, request.lease());
            } catch (InvalidBatchException e) {
                return diagnosed(view, segment, request.offset(), truncations, e);
            }
            if (found == null) {
                return null;
            }
            if (found.isHere()) {
                long position = segment.startPosition() + found.position();
                boolean isChecked = asked.checks().expected() != null;
                ByteBuffer batches = segment.ranges()
                        .replace(found.batches(), found.position(), request.offset(), isChecked, request.lease());
                return new Data(batches, position, view.startOffset(), end);
            }
            if (ahead != null) {
                return new Corrupt(ahead);
            }
            segment = view.segments().after(segment.base());
        }
        return new Data(SegmentRead.empty(), end.position(), view.startOffset(), end);
    }

    private SegmentRequest segmentRequest(
            LogView view, Segment segment, ReadRequest request, @Nullable LogDamage ahead) {
        boolean isFresh = segment == view.segments().active() && request.offset() >= state.firstFreshOffset();
        BatchExpectation expected = isFresh ? null : state.health.expectation(view, state.config());
        int from = LogExaminer.startBehind(state.health.before(segment, request.offset()));
        return new SegmentRequest(
                request.offset(),
                Math.min(request.limitOffset(), view.end().offset()),
                ahead == null ? view.publishedBytes(segment) : ahead.position(),
                Math.max(0, request.maxBytes()),
                request.minimum() == ReadRequest.Minimum.ONE_BATCH ? Integer.MAX_VALUE : 0,
                new SegmentRequest.Checks(from, view.upperOffset(segment), expected, trustedBytes()));
    }

    /** Larger batches may be there, from before the limit was lowered or from a leader with another one; seldom. */
    private int trustedBytes() {
        return Math.min(state.config().messages().maxBytes(), MAX_TRUSTED_BYTES);
    }

    /** Whether no sound batch of its segment lies between the offset and the damage. */
    private static boolean isNext(LogDamage damage, long offset) {
        return damage.firstBadOffset() <= offset || damage.position() == 0;
    }

    /** Null if another attempt is worth while: something is known now that was not, or the log was truncated. */
    private @Nullable Corrupt diagnosed(
            LogView view, Segment segment, long offset, long truncations, InvalidBatchException cause)
            throws IOException {
        if (state.truncations() != truncations) {
            return null;
        }
        LogExaminer.Diagnosis diagnosis = examiner.diagnose(view, segment, offset, truncations);
        if (diagnosis.isNews()) {
            return null;
        }
        return new Corrupt(diagnosis.damage().orElseGet(() -> unexplained(segment, offset, cause)));
    }

    /** Worth one more read: a disk may give too few bytes once. */
    private static boolean isUnexplained(Corrupt corrupt) {
        return corrupt.damage().behindPosition() == 0;
    }

    /** What a read stumbles on and an examination finds nothing wrong with: the offset alone, and not remembered. */
    private static LogDamage unexplained(Segment segment, long offset, InvalidBatchException cause) {
        return new LogDamage(offset, offset + 1, segment.files().log(), 0, 0, String.valueOf(cause.getMessage()));
    }
}
