package io.tidemark.core.log.internal;

import io.tidemark.record.LogRecord;
import io.tidemark.record.RecordBatch;
import org.jspecify.annotations.Nullable;

/** What a search by time looks for: the first record at or after a time, from {@code startOffset} on and below {@code boundOffset}. */
public record RecordTimes(long timestampMs, long startOffset, long boundOffset) {
    /** Whether the batch's records are worth decoding. Needs only its header. */
    public boolean mayBeIn(RecordBatch header) {
        return header.maxTimestampMs() >= timestampMs && header.lastOffset() >= startOffset;
    }

    /** Null if the batch has none: the record with its largest timestamp may lie outside the offsets. */
    public @Nullable LogRecord firstIn(RecordBatch batch) {
        for (LogRecord record : batch.records()) {
            if (record.offset() >= boundOffset) {
                return null;
            }
            if (record.timestampMs() >= timestampMs && record.offset() >= startOffset) {
                return record;
            }
        }
        return null;
    }
}
