package io.tidemark.client.queue.internal;

import io.tidemark.client.net.internal.QueueWire;
import io.tidemark.client.net.internal.QueueWire.AckType;
import io.tidemark.record.InvalidBatchException;
import io.tidemark.record.LogRecord;
import io.tidemark.record.RecordBatch;
import io.tidemark.record.RecordBatches;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.Iterator;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Decodes the acquired records of one partition's batches. Pure. */
final class AcquiredRecords {
    private final NavigableMap<Long, Long> ranges = new TreeMap<>();
    private final Map<Long, LogRecord> records = new HashMap<>();

    /** By the last offset of each batch that was read. */
    private final NavigableMap<Long, Integer> epochs = new TreeMap<>();

    private long decodedUpTo;
    private long sizeBytes;
    private @Nullable String damage;

    /** @param maxBytes decoding stops after the record that reaches this, since small batches can decompress to any size */
    AcquiredRecords(QueueWire.Part part, long maxBytes) {
        part.acquired().forEach(range -> ranges.put(range.first(), range.last()));
        try {
            Iterator<RecordBatch> batches = RecordBatches.of(part.batches()).iterator();
            while (sizeBytes < maxBytes && batches.hasNext()) {
                decode(batches.next(), maxBytes);
            }
        } catch (InvalidBatchException e) {
            damage = String.valueOf(e.getMessage());
        }
    }

    private void decode(RecordBatch batch, long maxBytes) {
        if (!batch.isCrcValid()) {
            throw new InvalidBatchException("CRC mismatch in " + batch);
        }
        epochs.put(batch.lastOffset(), batch.partitionLeaderEpoch());
        for (LogRecord record : batch.records()) {
            if (sizeBytes >= maxBytes || record.offset() > ranges.lastEntry().getValue()) {
                decodedUpTo = record.offset();
                return;
            }
            Map.Entry<Long, Long> range = ranges.floorEntry(record.offset());
            if (range != null && record.offset() <= range.getValue()) {
                records.put(record.offset(), record);
                sizeBytes += sizeOf(record.key()) + sizeOf(record.value());
                record.headers().forEach(header -> sizeBytes += header.key().length() + sizeOf(header.value()));
            }
        }
        decodedUpTo = batch.nextOffset();
    }

    private static long sizeOf(@Nullable ByteBuffer bytes) {
        return bytes == null ? 0 : bytes.remaining();
    }

    @Nullable
    LogRecord at(long offset) {
        return records.get(offset);
    }

    /** The leader epoch of the offset's batch; -1 if that was not read. */
    int epochAt(long offset) {
        Map.Entry<Long, Integer> batch = epochs.ceilingEntry(offset);
        return batch == null ? -1 : batch.getValue();
    }

    /** How to acknowledge an acquired offset without a record. A damaged one counts as failed, or it would come back for ever. */
    AckType whyMissing(long offset) {
        if (offset < decodedUpTo) {
            return AckType.GAP;
        }
        return damage == null ? AckType.RETURN : AckType.RELEASE;
    }

    long sizeBytes() {
        return sizeBytes;
    }

    /** Why a batch could not be read, or null. */
    @Nullable
    String damage() {
        return damage;
    }
}
