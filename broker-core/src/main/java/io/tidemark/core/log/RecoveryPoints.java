package io.tidemark.core.log;

import io.tidemark.model.TopicPartition;
import java.util.function.LongSupplier;

/** Where it is recorded up to where logs are durable and where they start. Called without any log's lock. */
interface RecoveryPoints {
    /**
     * Makes sure that nothing recorded of the log is above {@code offset}, durably, before this returns: not its recovery point,
     * its start, or up to where it is clean. What lies behind is about to be replaced by bytes that nobody has forced or cleaned.
     */
    void lowerTo(TopicPartition partition, long offset);

    /** As {@link #lowerTo}, of a log that was found to end there. If it was said to be clean beyond, none of it is taken to be. */
    void afterLoad(TopicPartition partition, long endOffset);

    /**
     * Records that the log starts at {@code startOffset} or above, durably, before this returns: what lies below it is about to
     * go.
     *
     * @param startOffset asked while nobody can {@linkplain #lowerTo lower} the record; calls nobody
     * @return the recorded start offset
     */
    long recordStart(TopicPartition partition, LongSupplier startOffset);
}
