package io.tidemark.cli.console.records;

import io.tidemark.cli.records.ConsumeRun.Range;
import io.tidemark.client.consumer.ConsumerRecord;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;

/**
 * The partitions of one query. Its methods block. They fail with a {@code CommandFailure}, whose exit code is TIMED_OUT or CANNOT_CONNECT
 * if another attempt may succeed.
 */
interface Source extends AutoCloseable {
    /** @param sink gets each record, of which it must keep nothing, and returns whether it wants more */
    record Part(int partition, Range range, Predicate<ConsumerRecord> sink) {}

    Extent extent();

    /**
     * Reads some or all of the first part, and of the others that can share its requests. It returns soon, so that other searches get their
     * turn.
     *
     * @param parts of different partitions
     * @param isWanted ends a wait when it turns false
     * @return the offsets at which to continue, by partition; none for a part that it has left out
     * @throws OffsetOutOfRangeException if the start of a range has been deleted
     */
    Map<Integer, Long> read(String topicId, List<Part> parts, BooleanSupplier isWanted);

    @Override
    void close();
}
