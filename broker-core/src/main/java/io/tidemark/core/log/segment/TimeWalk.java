package io.tidemark.core.log.segment;

import io.tidemark.core.io.FileHandle;
import io.tidemark.core.log.internal.RecordTimes;
import io.tidemark.record.InvalidBatchException;
import io.tidemark.record.LogRecord;
import io.tidemark.record.RecordBatch;
import java.io.IOException;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Walks the batches of one segment's file for the first record at or after a time: headers through a small window, and
 * records only of batches whose header says that they qualify. In memory are at most the window and one batch. Not thread-safe.
 */
final class TimeWalk {
    private static final int WINDOW_BYTES = 16 * 1024;
    private static final int BATCHES_BETWEEN_QUESTIONS = 64;

    private final FileHandle file;
    private final TimeRequest request;
    private final RecordTimes wanted;
    private final long base;
    private final long denseFrom;

    /** @param denseFrom as {@link BatchExpectation#denseFrom} */
    TimeWalk(FileHandle file, TimeRequest request, long base, long denseFrom) {
        this.base = base;
        this.denseFrom = denseFrom;
        this.file = file;
        this.request = request;
        this.wanted = new RecordTimes(request.timestampMs(), request.startOffset(), request.boundOffset());
    }

    /** As {@link #run(SegmentIndexes.TimeStart)}; what only the indexes promised is ignored from then on. */
    TimeRead run(SegmentIndexes.TimeStart start, SegmentIndexes indexes) throws IOException {
        try {
            return run(start);
        } catch (InvalidBatchException e) {
            if (start.hint().position() == 0 && start.entry().isNone()) {
                throw e;
            }
            indexes.distrustTimes();
            return run(SegmentIndexes.TimeStart.FRONT);
        }
    }

    /**
     * Walks from {@code start} on.
     *
     * @throws InvalidBatchException if a batch is damaged, was truncated meanwhile, or is not what led to the start
     */
    TimeRead run(SegmentIndexes.TimeStart start) throws IOException {
        BatchScan scan = new BatchScan(file, start.hint().position(), request.availableBytes(), WINDOW_BYTES);
        boolean isChecked = start.entry().isNone();
        int untilQuestion = BATCHES_BETWEEN_QUESTIONS;
        // Inside the segment, the offset index vouches for the first batch.
        long expected = start.hint().position() == 0 ? base : Long.MAX_VALUE;
        while (scan.next()) {
            RecordBatch header = scan.header();
            isChecked = isChecked || requireRight(start, scan);
            requireInPlace(header, expected);
            boolean isBehindGap = header.baseOffset() > expected;
            expected = header.nextOffset();
            if (header.baseOffset() >= request.boundOffset()) {
                return confirmed(TimeRead.AT_BOUND, scan, isBehindGap);
            }
            LogRecord found = wanted.mayBeIn(header) ? firstIn(scan) : null;
            if (found != null) {
                requireChecked(isChecked, start);
                return confirmed(TimeRead.found(found.offset(), found.timestampMs()), scan, isBehindGap);
            }
            // A wrong timestamp would hide the batch. A small one passes through the window anyway.
            if (header.sizeBytes() <= WINDOW_BYTES && !scan.isCrcValid()) {
                throw new InvalidBatchException("the CRC does not match: " + header);
            }
            if (--untilQuestion == 0) {
                untilQuestion = BATCHES_BETWEEN_QUESTIONS;
                if (!request.isWanted().getAsBoolean()) {
                    return TimeRead.GIVEN_UP;
                }
            }
        }
        if (scan.fault() != null) {
            throw new InvalidBatchException(scan.fault() + " at position " + scan.end());
        }
        // The entry is damaged, or names a batch that is not published yet.
        return isChecked ? TimeRead.NOT_HERE : run(SegmentIndexes.TimeStart.FRONT);
    }

    /** No CRC covers a base offset. */
    private void requireInPlace(RecordBatch header, long expected) {
        if (header.baseOffset() < base || header.baseOffset() > Math.max(expected, denseFrom)) {
            throw new InvalidBatchException("the base offset does not fit its place: " + header);
        }
    }

    /** Where gaps are allowed, only the next batch can contradict a raised base offset. */
    private static TimeRead confirmed(TimeRead result, BatchScan scan, boolean isBehindGap) throws IOException {
        if (isBehindGap && !scan.next() && scan.fault() != null) {
            throw new InvalidBatchException(scan.fault() + " at position " + scan.end());
        }
        return result;
    }

    private static void requireChecked(boolean isChecked, SegmentIndexes.TimeStart start) {
        if (!isChecked) {
            throw new InvalidBatchException("the indexes point to " + start + ", which the scan did not find");
        }
    }

    /** Whether the walk has met the batch that vouches for its start. */
    private static boolean requireRight(SegmentIndexes.TimeStart start, BatchScan scan) {
        OffsetIndex.Hint hint = start.hint();
        boolean isHinted = scan.position() == hint.position() && hint.lastOffset() != OffsetIndex.Hint.NO_ENTRY;
        boolean isReached = scan.lastOffset() >= start.entry().lastOffset();
        if ((isHinted && scan.lastOffset() != hint.lastOffset())
                || (isReached && !start.entry().describes(scan.header()))) {
            throw new InvalidBatchException("the indexes point to " + start + ", but the scan found " + scan.header());
        }
        return isReached;
    }

    /** The first record of a batch that qualifies, or null: the one that does may be below the start. */
    private @Nullable LogRecord firstIn(BatchScan scan) throws IOException {
        int position = scan.position();
        int sizeBytes = scan.header().sizeBytes();
        if (sizeBytes > SegmentRequest.Checks.USUAL_BYTES && !scan.isCrcValid()) {
            // Found out before there is a buffer for what may be a wrong length.
            throw new InvalidBatchException("the CRC does not match at position " + position + ": " + scan.header());
        }
        ByteBuffer bytes = ByteBuffer.allocate(sizeBytes);
        file.read(bytes, position);
        RecordBatch batch = RecordBatch.at(bytes.flip(), 0);
        if (!batch.isCrcValid()) {
            throw new InvalidBatchException("the CRC does not match at position " + position + ": " + batch);
        }
        return wanted.firstIn(batch);
    }
}
