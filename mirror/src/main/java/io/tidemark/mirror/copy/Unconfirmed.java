package io.tidemark.mirror.copy;

import io.tidemark.record.RecordBatch;
import java.util.Arrays;

/**
 * The batches of one response that count only if another response has them too. Immutable. Every partition with a backlog holds one until
 * its next turn, so a batch takes only eight bytes here.
 */
final class Unconfirmed {
    static final Unconfirmed NONE = new Builder().build();

    private static final int MAX_BATCHES = 16_384;

    /** Odd, so that different offsets have different products. */
    private static final long OFFSET_FACTOR = 0x9E3779B97F4A7C15L;

    private final long[] sortedKeys;
    private final int firstBytes;

    private Unconfirmed(long[] sortedKeys, int firstBytes) {
        this.sortedKeys = sortedKeys;
        this.firstBytes = firstBytes;
    }

    boolean isEmpty() {
        return sortedKeys.length == 0;
    }

    boolean contains(RecordBatch batch) {
        return Arrays.binarySearch(sortedKeys, key(batch)) >= 0;
    }

    /** The size of the first batch, or 0. */
    int firstBytes() {
        return firstBytes;
    }

    /** Changes with any change of one of the three fields. */
    private static long key(RecordBatch batch) {
        return batch.baseOffset() * OFFSET_FACTOR + ((long) batch.partitionLeaderEpoch() << Integer.SIZE) + batch.crc();
    }

    /** Takes batches in the order of their response. */
    static final class Builder {
        private long[] keys = new long[0];
        private int count;
        private int firstBytes;

        void add(RecordBatch batch) {
            if (count == 0) {
                firstBytes = batch.sizeBytes();
            }
            if (count == keys.length) {
                keys = Arrays.copyOf(keys, Math.max(1, 2 * count));
            }
            keys[count++] = key(batch);
        }

        boolean isEmpty() {
            return count == 0;
        }

        boolean isFull() {
            return count >= MAX_BATCHES;
        }

        Unconfirmed build() {
            long[] sorted = Arrays.copyOf(keys, count);
            Arrays.sort(sorted);
            return new Unconfirmed(sorted, firstBytes);
        }
    }
}
