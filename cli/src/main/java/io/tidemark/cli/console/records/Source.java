package io.tidemark.cli.console.records;

import io.tidemark.cli.records.ConsumeRun.Range;
import io.tidemark.record.LogRecord;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;

/**
 * The partitions of one query. Its methods block. They fail with a {@code CommandFailure}, whose exit code is TIMED_OUT or CANNOT_CONNECT
 * if another attempt may succeed.
 */
interface Source extends AutoCloseable {
    Extent extent();

    /**
     * Reads the start of a range, or all of it. It returns soon, so that other searches get their turn.
     *
     * @param sink gets each record, of which it must keep nothing, and returns whether it wants more
     * @param isWanted ends a wait when it turns false
     * @return the offset at which to continue
     * @throws OffsetOutOfRangeException if the start of the range has been deleted
     */
    long read(String topicId, int partition, Range range, Predicate<LogRecord> sink, BooleanSupplier isWanted);

    @Override
    void close();
}
