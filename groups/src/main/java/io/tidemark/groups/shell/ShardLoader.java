package io.tidemark.groups.shell;

import io.tidemark.groups.Footprint;
import io.tidemark.groups.GroupRecord;
import io.tidemark.groups.GroupRecord.RecordKey;
import io.tidemark.groups.GroupRecord.Value;
import io.tidemark.groups.store.RecordCodec;
import io.tidemark.model.SafetyRule;
import io.tidemark.model.SafetyRules;
import io.tidemark.record.InvalidBatchException;
import io.tidemark.record.LogRecord;
import io.tidemark.record.RecordBatch;
import io.tidemark.record.RecordBatches;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.NavigableMap;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Reads a log in bounded steps and keeps the last value of each key. One thread at a time. */
final class ShardLoader {
    static final int STEP_BYTES = 1 << 20;

    private final GroupLog log;
    private final long endOffset;
    private final SafetyRules rules;
    private final NavigableMap<RecordKey, Value> values = new TreeMap<>();
    private long offset;
    private long heapBytes;
    private boolean hasSkipped;

    /** @param endOffset everything below it is committed */
    ShardLoader(GroupLog log, long endOffset, SafetyRules rules) {
        this.rules = rules;
        this.log = log;
        this.endOffset = endOffset;
        this.offset = log.startOffset();
    }

    /**
     * Reads the next batches, if there are any.
     *
     * @throws IOException if the log is damaged or can no longer be read
     */
    void step() throws IOException {
        if (isDone()) {
            return;
        }
        long from = offset;
        try {
            // Most records of a busy log are overwritten within the step, and need no decoding.
            Map<ByteBuffer, @Nullable ByteBuffer> latest = new LinkedHashMap<>();
            for (RecordBatch batch : RecordBatches.of(log.read(from, STEP_BYTES))) {
                collect(batch, latest);
                offset = batch.nextOffset();
            }
            latest.forEach(this::apply);
        } catch (InvalidBatchException | IllegalArgumentException e) {
            throw new IOException("the log is damaged at or after offset " + from + ": " + e.getMessage(), e);
        }
        if (offset <= from) {
            // Compaction leaves a placeholder for what it removes, so this is no empty stretch (KAFKA-9065).
            throw new IOException("the log is damaged: it has no batch at offset " + from);
        }
    }

    private static void collect(RecordBatch batch, Map<ByteBuffer, @Nullable ByteBuffer> latest) {
        if (!batch.isCrcValid()) {
            throw new IllegalArgumentException("a batch has a wrong checksum");
        }
        for (LogRecord record : batch.records()) {
            if (record.key() == null) {
                throw new IllegalArgumentException("a record has no key");
            }
            latest.put(record.key(), record.value());
        }
    }

    private void apply(ByteBuffer keyBytes, @Nullable ByteBuffer valueBytes) {
        GroupRecord record = RecordCodec.decode(keyBytes, valueBytes);
        if (record != null && (valueBytes != null || rules.keeps(SafetyRule.LOAD_APPLIES_TOMBSTONES))) {
            RecordKey key = sharingGroupId(record.key());
            Value old = record.value() == null ? values.remove(key) : values.put(key, record.value());
            heapBytes += Footprint.of(key, record.value()) - Footprint.of(key, old);
        } else if (!keyBytes.equals(RecordCodec.barrierKey())) {
            hasSkipped = true;
        }
    }

    /** The {@link Footprint} counts a group's id once; a copy in each key could take eight times the estimate. */
    private RecordKey sharingGroupId(RecordKey key) {
        RecordKey first = values.ceilingKey(RecordKey.head(key.group()));
        return first != null && first.group().equals(key.group())
                ? new RecordKey(first.group(), key.kind(), key.name(), key.partition(), key.producerId())
                : key;
    }

    /** Whether the log has keys that only a later release knows. */
    boolean hasSkipped() {
        return hasSkipped;
    }

    boolean isDone() {
        return offset >= endOffset;
    }

    SortedMap<RecordKey, Value> values() {
        return values;
    }

    long heapBytes() {
        return heapBytes;
    }
}
