package io.tidemark.core.log.segment;

import io.tidemark.core.buffer.ReadLease;
import io.tidemark.core.buffer.internal.BatchSummary;
import io.tidemark.core.buffer.internal.FileRanges;
import io.tidemark.core.io.FileHandle;
import io.tidemark.record.InvalidBatchException;
import io.tidemark.record.RecordBatch;
import java.io.IOException;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Finds and checks the batches of a large read through one block, for a response that sends them from the file. It checks what {@link
 * SegmentReader} does, and leaves everything unusual to it: damage, gaps, and a first batch that is oversized or may have no record for
 * the consumer.
 */
record CheckedWalk(FileHandle file, SegmentRequest request, BatchCheck check) {
    /** A smaller one would stay in the processor's cache, but the kernel sizes its requests to a cold disk by the read. */
    static final int WINDOW_BYTES = 1 << 20;

    private static final int LEAD_WINDOW_BYTES = 4 << 10;

    /** Null if the batches must be read whole. */
    HeaderWalk.@Nullable Found run(long base, OffsetIndex.Hint hint, ReadLease lease) throws IOException {
        try {
            BatchScan lead = new BatchScan(file, hint.position(), request.availableBytes(), LEAD_WINDOW_BYTES);
            boolean isFound = hint.position() >= request.checks().fromPosition()
                    && lead.next()
                    && HeaderWalk.isIndexed(lead, base, hint)
                    && moveToTarget(lead)
                    && lead.lastOffset() < request.boundOffset()
                    && lead.header().sizeBytes() <= request.maxBytes();
            ByteBuffer window = isFound ? lease.reserve(WINDOW_BYTES, lead.position()) : null;
            return window == null ? null : walk(lead.position(), lead.header().baseOffset(), window);
        } catch (InvalidBatchException e) {
            return null;
        }
    }

    /** False unless it arrives, without a gap, at a batch that has a record at or above the offset. */
    private boolean moveToTarget(BatchScan scan) throws IOException {
        while (scan.lastOffset() < request.offset()) {
            long expectedOffset = scan.lastOffset() + 1;
            if (!scan.next() || scan.header().baseOffset() != expectedOffset) {
                return false;
            }
        }
        long skipped = request.offset() - scan.header().baseOffset();
        return skipped >= 0 && skipped < scan.header().recordCount();
    }

    private HeaderWalk.@Nullable Found walk(int position, long baseOffset, ByteBuffer window) throws IOException {
        int limit = position + Math.min(request.maxBytes(), request.availableBytes() - position);
        BatchScan scan = new BatchScan(file, position, limit, window);
        BatchSummary batches = BatchSummary.EMPTY;
        long before = baseOffset - 1;
        while (scan.next() && scan.lastOffset() < request.boundOffset()) {
            RecordBatch batch = scan.header();
            boolean isSound = batch.baseOffset() == before + 1
                    && batch.lastOffset() < request.checks().upperOffset()
                    && check.misfit(batch, before) == null
                    && scan.isCrcValid();
            if (!isSound) {
                return null;
            }
            batches = batches.with(batch);
            before = batch.lastOffset();
        }
        return batches.sizeBytes() < FileRanges.MIN_BYTES ? null : new HeaderWalk.Found(position, batches);
    }
}
