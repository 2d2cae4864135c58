package io.tidemark.record;

import java.nio.ByteBuffer;
import java.util.Optional;

/**
 * An empty batch, without a producer, that stands for offsets whose records are gone. Compaction leaves one for each run of
 * batches that it removes, so batches still follow each other without a gap, and a gap is a sign of damage (decision 0007).
 * Readers skip it. It may be split at any offset.
 *
 * <p>It is a bare header. Its largest timestamp is -1, which keeps it out of time indexes; its base timestamp is {@code timestampMs}.
 *
 * @param lastOffset at most 2^31-1 above {@code baseOffset}
 * @param leaderEpoch of all offsets in it
 * @param timestampMs {@link RecordBatch#ageTimestampMs()} of the first batch that it stands for
 */
public record Placeholder(long baseOffset, long lastOffset, int leaderEpoch, long timestampMs) {
    /** @throws IllegalArgumentException if no batch can hold these offsets */
    public Placeholder {
        if (lastOffset < baseOffset || lastOffset - baseOffset > Integer.MAX_VALUE) {
            throw new IllegalArgumentException(
                    "a batch cannot span the offsets from " + baseOffset + " to " + lastOffset);
        }
    }

    /** For one offset, which a leader is yet to assign. */
    public static Placeholder unassigned() {
        return new Placeholder(0, 0, RecordBatch.NO_EPOCH, RecordBatchBuilder.NO_TIMESTAMP);
    }

    /** What takes the place of that batch. */
    public static Placeholder standingFor(RecordBatch batch) {
        return new Placeholder(
                batch.baseOffset(), batch.lastOffset(), batch.partitionLeaderEpoch(), batch.ageTimestampMs());
    }

    /** The placeholder that the batch is; empty if it is another batch, or damaged. Its header is enough. */
    public static Optional<Placeholder> in(RecordBatch batch) {
        boolean isOne = batch.sizeBytes() == RecordBatch.HEADER_BYTES
                && batch.recordCount() == 0
                && !batch.hasProducerId()
                && batch.lastOffset() >= batch.baseOffset()
                && batch.isCrcValid();
        return isOne ? Optional.of(standingFor(batch)) : Optional.empty();
    }

    /** Whether {@code offset} is one of its offsets, but not the first. */
    public boolean straddles(long offset) {
        return baseOffset < offset && offset <= lastOffset;
    }

    /** Whether the batch follows it at once, in the same leader epoch. */
    public boolean isContinuedBy(RecordBatch batch) {
        return batch.baseOffset() == lastOffset + 1 && batch.partitionLeaderEpoch() == leaderEpoch;
    }

    /** The same from {@code offset} on. */
    public Placeholder from(long offset) {
        return new Placeholder(offset, lastOffset, leaderEpoch, timestampMs);
    }

    /** The same, shorter or longer, with {@code offset} as its last one. */
    public Placeholder through(long offset) {
        return new Placeholder(baseOffset, offset, leaderEpoch, timestampMs);
    }

    /** The batch, in a new buffer. */
    public ByteBuffer bytes() {
        ByteBuffer bytes = ByteBuffer.allocate(RecordBatch.HEADER_BYTES)
                .putInt(RecordBatch.LENGTH_AT, RecordBatch.MIN_LENGTH)
                .put(RecordBatch.MAGIC_AT, RecordBatch.MAGIC)
                .putInt(RecordBatch.LAST_OFFSET_DELTA_AT, (int) (lastOffset - baseOffset))
                .putLong(RecordBatch.BASE_TIMESTAMP_AT, timestampMs)
                .putLong(RecordBatch.MAX_TIMESTAMP_AT, RecordBatchBuilder.NO_TIMESTAMP);
        RecordBatch batch = RecordBatch.at(bytes, 0);
        batch.assign(baseOffset, leaderEpoch);
        batch.stamp(ProducerStamp.NONE);
        return bytes;
    }
}
