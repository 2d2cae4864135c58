package io.tidemark.sim.check;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What is remembered of a batch.
 *
 * @param epoch leader epoch that it was appended in
 * @param crc over everything but offset and epoch
 * @param records that are left of it, in offset order
 * @param transaction null unless it is a transactional batch or a marker
 */
public record BatchMark(
        long baseOffset,
        long lastOffset,
        int epoch,
        long crc,
        List<RecordMark> records,
        @Nullable TxnMark transaction,
        Details details) {
    /**
     * What only the checks of tiered topics need.
     *
     * @param producerId -1 without idempotence
     * @param timestampsMs of the records, in their order
     */
    public record Details(int sizeBytes, long producerId, int lastSequence, List<Long> timestampsMs) {
        static final Details NONE = new Details(0, -1, -1, List.of());
    }

    /** Outside a transaction. */
    public BatchMark(long baseOffset, long lastOffset, int epoch, long crc, List<RecordMark> records) {
        this(baseOffset, lastOffset, epoch, crc, records, null, Details.NONE);
    }

    public BatchMark {
        records = List.copyOf(records);
    }

    /** Whether it is the same batch, as replicas that never compact hold it. */
    public boolean isSame(BatchMark other) {
        return baseOffset == other.baseOffset
                && lastOffset == other.lastOffset
                && epoch == other.epoch
                && crc == other.crc;
    }

    /** The record at that offset; null if it is not there. */
    public @Nullable RecordMark recordAt(long offset) {
        for (RecordMark record : records) {
            if (record.offset() == offset) {
                return record;
            }
        }
        return null;
    }

    /** Whether it holds a record with that value at the offset. */
    boolean holds(long offset, String value) {
        RecordMark record = recordAt(offset);
        return record != null && value.equals(record.value());
    }

    /** Whether every record that both have at one offset is the same in both, epoch included. */
    boolean agreesOnRecords(BatchMark other) {
        for (RecordMark record : records) {
            RecordMark there = other.recordAt(record.offset());
            if (there != null && (!there.equals(record) || epoch != other.epoch)) {
                return false;
            }
        }
        return true;
    }

    /** Values at their offsets, for a reader. */
    public String text() {
        if (transaction != null && transaction.isControl()) {
            return transaction.marker() + "@" + baseOffset;
        }
        StringBuilder text = new StringBuilder();
        for (RecordMark record : records) {
            text.append(text.isEmpty() ? "" : " ")
                    .append(record.value())
                    .append('@')
                    .append(record.offset());
        }
        return text.isEmpty() ? baseOffset + ".." + lastOffset : text.toString();
    }
}
