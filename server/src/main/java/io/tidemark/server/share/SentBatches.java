package io.tidemark.server.share;

import io.tidemark.groups.share.Acquired;
import io.tidemark.groups.share.SharePartition;
import io.tidemark.record.BatchCompactor;
import io.tidemark.record.Codec;
import io.tidemark.record.InvalidBatchException;
import io.tidemark.record.LogRecord;
import io.tidemark.record.RecordBatch;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Chooses the bytes of a read that a response carries. If few of their records are acquired, the others are left out as compaction would:
 * otherwise a batch of 1,000 records would be sent 1,000 times to members that take one a poll. Pure.
 */
final class SentBatches {
    private static final Logger LOG = LoggerFactory.getLogger(SentBatches.class);

    /** Sending less than this costs no more than rebuilding it. */
    private static final int MIN_BYTES = 8 << 10;
    /** Batches are rebuilt if at most this part of their records is acquired. */
    private static final int ACQUIRED_DIVISOR = 4;

    private SentBatches() {}

    static List<ByteBuffer> of(ReadBatches read, SharePartition.Acquisition acquired) {
        long records = 0;
        long sizeBytes = 0;
        for (int index : acquired.batches()) {
            RecordBatch batch = read.batches().get(index);
            if (isPlain(batch)) {
                records += batch.recordCount();
                sizeBytes += batch.sizeBytes();
            }
        }
        if (sizeBytes < MIN_BYTES || acquired.records() > records / ACQUIRED_DIVISOR) {
            return read.slices(acquired.batches());
        }
        NavigableMap<Long, Acquired> ranges = new TreeMap<>();
        acquired.ranges().forEach(range -> ranges.put(range.first(), range));
        return acquired.batches().stream()
                .map(index -> within(ranges, read.batches().get(index)))
                .toList();
    }

    /** Decompressing can take longer than the threads that respond may wait. */
    private static boolean isPlain(RecordBatch batch) {
        return batch.hasOnlyKnownAttributes() && batch.codec() == Codec.NONE;
    }

    /** A damaged batch stays as it is: a new checksum would hide the damage from the member. */
    private static ByteBuffer within(NavigableMap<Long, Acquired> ranges, RecordBatch batch) {
        if (!isPlain(batch) || !batch.isCrcValid()) {
            return batch.bytes();
        }
        try {
            List<LogRecord> kept = batch.select((key, offset) -> {
                Map.Entry<Long, Acquired> range = ranges.floorEntry(offset);
                return range != null && offset <= range.getValue().last();
            });
            // Compaction may have removed them all, and franz-go fails on an empty batch.
            return kept.isEmpty() ? batch.bytes() : BatchCompactor.retain(batch, kept, batch.deleteHorizonMs());
        } catch (InvalidBatchException e) {
            // Not a warning: it would repeat for each fetch, and the member reports the batch.
            LOG.debug("the batch at {} is sent whole: {}", batch.baseOffset(), e.getMessage());
            return batch.bytes();
        }
    }
}
