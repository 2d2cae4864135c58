package io.tidemark.core.log.segment;

import io.tidemark.core.buffer.internal.BatchSummary;
import io.tidemark.core.buffer.internal.FileRanges;
import io.tidemark.core.io.FileHandle;
import io.tidemark.record.InvalidBatchException;
import io.tidemark.record.RecordBatch;
import java.io.IOException;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Finds the batches of a read that needs no CRC check, by reading their headers alone. It accepts less than {@link SegmentReader} does, and
 * leaves everything unusual to it: damage, gaps, compacted and oversized batches.
 */
final class HeaderWalk {
    /** The system call for a header costs as much as copying this many bytes. */
    private static final int MIN_MEAN_BATCH_BYTES = 8 << 10;

    /** So many batches may be small before the mean counts. */
    private static final int FREE_BATCHES = 4;

    /** @param position of the first batch */
    record Found(int position, BatchSummary batches) {}

    private HeaderWalk() {}

    /** Null if the batches must be read. */
    static @Nullable Found run(FileHandle file, long base, OffsetIndex.Hint hint, SegmentRequest request)
            throws IOException {
        try {
            Found found = walk(file, base, hint, request);
            if (found == null || found.batches().sizeBytes() < FileRanges.MIN_BYTES) {
                return null;
            }
            int lastByteAt = found.position() + found.batches().sizeBytes() - 1;
            return file.read(ByteBuffer.allocate(1), lastByteAt) == 1 ? found : null;
        } catch (InvalidBatchException e) {
            return null;
        }
    }

    private static @Nullable Found walk(FileHandle file, long base, OffsetIndex.Hint hint, SegmentRequest request)
            throws IOException {
        BatchScan scan = new BatchScan(file, hint.position(), request.availableBytes(), RecordBatch.HEADER_BYTES);
        if (hint.position() < request.checks().fromPosition() || !scan.next() || !isIndexed(scan, base, hint)) {
            return null;
        }
        BatchSummary batches = BatchSummary.EMPTY;
        int position = hint.position();
        long expectedOffset = scan.header().baseOffset();
        int count = 0;
        do {
            RecordBatch batch = scan.header();
            count++;
            boolean isWorthwhile = (scan.end() - hint.position()) / MIN_MEAN_BATCH_BYTES >= count - FREE_BATCHES;
            if (!isWorthwhile || !isUsual(batch, expectedOffset, request)) {
                return null;
            }
            if (batch.lastOffset() < request.offset()) {
                position = scan.end();
            } else if (batch.lastOffset() < request.boundOffset() && scan.end() - position <= request.maxBytes()) {
                batches = batches.with(batch);
            } else {
                break;
            }
            expectedOffset = batch.nextOffset();
        } while (scan.next());
        return scan.fault() == null && batches.baseOffset() <= request.offset() ? new Found(position, batches) : null;
    }

    static boolean isIndexed(BatchScan first, long base, OffsetIndex.Hint hint) {
        return (hint.position() > 0 || first.header().baseOffset() == base)
                && (hint.lastOffset() == OffsetIndex.Hint.NO_ENTRY || hint.lastOffset() == first.lastOffset());
    }

    private static boolean isUsual(RecordBatch batch, long expectedOffset, SegmentRequest request) {
        return batch.baseOffset() == expectedOffset
                && batch.lastOffset() < request.checks().upperOffset()
                && batch.recordCount() == batch.lastOffsetDelta() + 1L;
    }
}
