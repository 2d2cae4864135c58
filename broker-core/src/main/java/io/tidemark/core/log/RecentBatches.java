package io.tidemark.core.log;

import io.tidemark.record.InvalidBatchException;
import io.tidemark.record.RecordBatch;
import java.nio.ByteBuffer;
import java.util.Arrays;

/**
 * Where the last batches of the active segment begin and end, so that a read near the end needs no index and reads exactly what
 * it returns. Batch {@code i} lies between boundaries {@code i} and {@code i + 1}; the last boundary is the end of the log.
 *
 * <p>Immutable for readers: a successor shares the arrays, but writes only behind this one's last boundary.
 */
final class RecentBatches {
    static final RecentBatches NONE = new RecentBatches(new long[0], new int[0], 0);

    /** When there are so many, the older half is dropped. */
    static final int MAX_BOUNDARIES = 256;

    private static final int MIN_BOUNDARIES = 8;

    private final long[] offsets;
    private final int[] positions;
    private final int count;

    private RecentBatches(long[] offsets, int[] positions, int count) {
        this.offsets = offsets;
        this.positions = positions;
        this.count = count;
    }

    /** These and the next batch, which begins at {@code position} of the active segment. Call it at most once on each instance. */
    RecentBatches with(RecordBatch batch, int position) {
        // A follower may copy a log with gaps between its offsets.
        boolean follows = count > 0 && positions[count - 1] == position && offsets[count - 1] == batch.baseOffset();
        RecentBatches before = follows ? this : NONE.withBoundary(batch.baseOffset(), position);
        return before.withBoundary(batch.nextOffset(), position + batch.sizeBytes());
    }

    private RecentBatches withBoundary(long offset, int position) {
        if (count < offsets.length) {
            offsets[count] = offset;
            positions[count] = position;
            return new RecentBatches(offsets, positions, count + 1);
        }
        int from = count == MAX_BOUNDARIES ? count / 2 : 0;
        int to = from + Math.max(MIN_BOUNDARIES, 2 * (count - from));
        return new RecentBatches(
                        Arrays.copyOfRange(offsets, from, to), Arrays.copyOfRange(positions, from, to), count - from)
                .withBoundary(offset, position);
    }

    /** The batch that holds the offset, which is below the end of the log; -1 if it is older than these. */
    int indexOf(long offset) {
        int found = Arrays.binarySearch(offsets, 0, count, offset);
        return found >= 0 ? found : -found - 2;
    }

    /** Of a boundary, in the active segment. */
    int position(int index) {
        return positions[index];
    }

    /** The boundary behind the batches from {@code first} on that the request allows. */
    int endOf(int first, ReadRequest request) {
        int end = first;
        while (end + 1 < count && offsets[end + 1] <= request.limitOffset()) {
            boolean isOwed = end == first && request.minimum() == ReadRequest.Minimum.ONE_BATCH;
            if (!isOwed && positions[end + 1] - positions[first] > request.maxBytes()) {
                break;
            }
            end++;
        }
        return end;
    }

    /** Whether the bytes between two boundaries have the offsets and sizes that were appended there. */
    boolean matches(ByteBuffer bytes, int first, int end) {
        try {
            for (int i = first; i < end; i++) {
                RecordBatch batch = RecordBatch.headerAt(bytes, positions[i] - positions[first]);
                if (batch.baseOffset() != offsets[i]
                        || batch.nextOffset() != offsets[i + 1]
                        || batch.sizeBytes() != positions[i + 1] - positions[i]) {
                    return false;
                }
            }
            return true;
        } catch (InvalidBatchException e) {
            return false;
        }
    }
}
