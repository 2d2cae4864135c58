package io.tidemark.mirror.copy;

import io.tidemark.record.RecordBatch;

/** What tells a batch from another. Its offset and epoch are outside the CRC. */
record Fingerprint(long baseOffset, int epoch, long crc) {
    static Fingerprint of(RecordBatch batch) {
        return new Fingerprint(batch.baseOffset(), batch.partitionLeaderEpoch(), batch.crc());
    }

    /** Whether no cleaner has rewritten the batch, so that all its copies have the same bytes. */
    static boolean isPristine(RecordBatch batch) {
        return !hasLostRecords(batch) && batch.deleteHorizonMs().isEmpty();
    }

    static boolean hasLostRecords(RecordBatch batch) {
        return batch.recordCount() <= batch.lastOffsetDelta();
    }
}
