package io.tidemark.replication.internal;

import io.tidemark.model.TopicPartition;
import io.tidemark.record.RecordBatch;
import java.util.function.Predicate;

/** Says which batches a replica counts only once it has fsynced them, although {@code log.flush.mode} is async. */
@FunctionalInterface
public interface DurableBatches {
    DurableBatches NONE = partition -> batch -> false;

    /** The test runs for each appended batch, under the log's lock, and must not throw. */
    Predicate<RecordBatch> of(TopicPartition partition);
}
