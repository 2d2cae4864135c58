package io.tidemark.server.share;

import io.tidemark.groups.share.SharePartition.Batch;
import io.tidemark.record.DecodeLimits;
import io.tidemark.record.InvalidBatchException;
import io.tidemark.record.LogRecord;
import io.tidemark.record.RecordBatch;
import java.util.ArrayList;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Lets an acquisition begin at a record. A compacted batch's header still spans all its offsets, and a member would otherwise acquire and
 * acknowledge the empty ones, a few in each request. Pure.
 */
final class BatchHoles {
    private static final Logger LOG = LoggerFactory.getLogger(BatchHoles.class);

    /** It runs under the queue's lock, and on network threads. Little is left of the batches that matter here. */
    private static final int MAX_BYTES = 256 << 10;

    private static final DecodeLimits LIMITS = new DecodeLimits(Integer.MAX_VALUE, MAX_BYTES, MAX_BYTES);

    private BatchHoles() {}

    /**
     * The headers of a read from {@code offset}, without the empty offsets at its start.
     *
     * @param batch the read's first; it is decoded only if it has lost at least half of its records
     */
    static List<Batch> skipLeading(List<Batch> headers, RecordBatch batch, long offset) {
        boolean isSparse = batch.recordCount() > 0 && 2L * batch.recordCount() <= batch.lastOffsetDelta() + 1L;
        if (!isSparse || batch.sizeBytes() > MAX_BYTES || !batch.isCrcValid()) {
            return headers;
        }
        long first = batch.nextOffset();
        try {
            // To the batch's end, because only that frees the decompressor.
            for (LogRecord record : batch.records(LIMITS)) {
                if (record.offset() >= offset) {
                    first = Math.min(first, record.offset());
                }
            }
        } catch (InvalidBatchException e) {
            // Also a sound batch that decompresses to more than the limit. The member reports a damaged one.
            LOG.debug("the batch at {} is acquired with its empty offsets: {}", batch.baseOffset(), e.getMessage());
            return headers;
        }
        long last = batch.lastOffset();
        List<Batch> narrowed = new ArrayList<>(headers);
        narrowed.set(0, new Batch(Math.min(first, last), last, batch.partitionLeaderEpoch(), first <= last));
        return narrowed;
    }
}
