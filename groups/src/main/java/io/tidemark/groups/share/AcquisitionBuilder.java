package io.tidemark.groups.share;

import io.tidemark.groups.share.SharePartition.Acquisition;
import java.util.ArrayList;
import java.util.List;

/** Collects the ranges of one acquisition, up to the number of records that its fetch asks for. */
final class AcquisitionBuilder {
    private final List<Acquired> ranges = new ArrayList<>();
    private final List<Integer> batches = new ArrayList<>();
    private final boolean isExact;
    private long missing;
    private boolean isClosed;
    private boolean isLastAttempt;

    AcquisitionBuilder(int maxRecords, boolean isExact) {
        this.missing = maxRecords;
        this.isExact = isExact;
    }

    boolean wantsBatch() {
        return !isClosed && missing > 0;
    }

    /** How many more records it takes of the current batch. */
    long wanted() {
        if (isClosed) {
            return 0;
        }
        return isExact ? missing : Long.MAX_VALUE;
    }

    boolean isEmpty() {
        return ranges.isEmpty();
    }

    /** Returns those of the offered records that it has taken. */
    Acquired add(int batch, long first, long offered, int deliveries) {
        long count = Math.min(offered, wanted());
        missing -= count;
        if (batches.isEmpty() || batches.getLast() != batch) {
            batches.add(batch);
        }
        Acquired range = new Acquired(first, first + count - 1, deliveries);
        Acquired previous = ranges.isEmpty() ? null : ranges.getLast();
        if (previous != null && previous.last() + 1 == first && previous.deliveries() == deliveries) {
            ranges.set(ranges.size() - 1, new Acquired(previous.first(), range.last(), deliveries));
        } else {
            ranges.add(range);
        }
        return range;
    }

    Acquired addLastAttempt(int batch, long offset, int deliveries) {
        Acquired range = add(batch, offset, 1, deliveries);
        isLastAttempt = true;
        close();
        return range;
    }

    void close() {
        isClosed = true;
    }

    Acquisition build() {
        return new Acquisition(List.copyOf(ranges), List.copyOf(batches), isLastAttempt);
    }
}
