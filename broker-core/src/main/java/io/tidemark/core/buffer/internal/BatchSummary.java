package io.tidemark.core.buffer.internal;

import io.tidemark.record.RecordBatch;
import io.tidemark.record.RecordBatches;
import java.nio.ByteBuffer;

/**
 * What the headers of consecutive batches say.
 *
 * @param hasTransactional markers count too
 * @param headerHash of each batch's CRC and of the fields that no CRC covers
 */
public record BatchSummary(long baseOffset, long nextOffset, int sizeBytes, boolean hasTransactional, long headerHash) {
    public static final BatchSummary EMPTY = new BatchSummary(-1, -1, 0, false, 0);

    /** Odd, so that a change of any one field changes the hash. */
    private static final long MULTIPLIER = 0x9e3779b97f4a7c15L;

    /** @param batches whole ones */
    public static BatchSummary of(ByteBuffer batches) {
        BatchSummary summary = EMPTY;
        for (RecordBatch batch : RecordBatches.of(batches)) {
            summary = summary.with(batch);
        }
        return summary;
    }

    /** These batches and the next one. */
    public BatchSummary with(RecordBatch header) {
        long hash = headerHash * MULTIPLIER + header.baseOffset();
        hash = hash * MULTIPLIER + header.partitionLeaderEpoch();
        hash = hash * MULTIPLIER + header.crc();
        return new BatchSummary(
                sizeBytes == 0 ? header.baseOffset() : baseOffset,
                header.nextOffset(),
                sizeBytes + header.sizeBytes(),
                hasTransactional || header.isTransactional(),
                hash);
    }
}
