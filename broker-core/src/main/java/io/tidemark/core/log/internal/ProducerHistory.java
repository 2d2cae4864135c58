package io.tidemark.core.log.internal;

import io.tidemark.record.RecordBatch;
import java.nio.ByteBuffer;
import java.util.List;

/** Producer states that follow a log's batches apart from the log, some way behind it. Not thread-safe. */
public interface ProducerHistory {
    /** Applies the next batch, which must be whole. */
    void apply(RecordBatch batch);

    /** The ids of the producers with an open transaction. */
    List<Long> openTransactions();

    /** The states after the batches so far, less the producers that the log has expired. */
    ByteBuffer encode(long endOffset, int lastEpoch);
}
