package io.tidemark.server.share;

import io.tidemark.record.RecordBatch;

/** Estimates how many bytes of a partition hold a number of records, from its last read. Not thread-safe. */
final class ReadSize {
    private static final int FIRST_GUESS_BYTES = 1024;

    /** For the read after one that found only markers or aborted batches, of which there may be many more. */
    private static final int SKIPPING_BYTES = 64 << 10;

    private long recordBytes = FIRST_GUESS_BYTES;
    private long batchBytes = FIRST_GUESS_BYTES;

    /** The last record may be the first of a batch, and a read gives whole batches only. */
    long bytesFor(int records) {
        return (records - 1) * recordBytes + batchBytes;
    }

    void learn(ReadBatches read) {
        long records = 0;
        int batches = 0;
        for (RecordBatch batch : read.batches()) {
            records += batch.recordCount();
            batches += batch.recordCount() > 0 ? 1 : 0;
        }
        if (batches == 0) {
            batchBytes = SKIPPING_BYTES;
        } else {
            recordBytes = read.bytes().remaining() / records + 1;
            batchBytes = read.bytes().remaining() / batches + 1L;
        }
    }
}
