package io.tidemark.sim.check;

import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Which records of one partition's committed batches must still be there. {@link Accountable} excuses whole batches; compaction
 * lets the loss of one reach earlier records of its keys. Pure.
 */
final class OwedRecords {
    private final Cleanup cleanup;
    private final Accountable committed;
    private final Set<RecordMark> overruled = new LinkedHashSet<>();

    /** Empty unless tombstones are removed within the run. */
    private final Tombstones tombstones = new Tombstones();

    private boolean forgetsDeletions;
    private Predicate<RecordMark> isCompactedElsewhere = record -> false;

    OwedRecords(Cleanup cleanup, Accountable committed) {
        this.cleanup = cleanup;
        this.committed = committed;
    }

    /** Which copied records their source has compacted away: two replicas may have copied a batch before and after that. */
    void compactedElsewhere(Predicate<RecordMark> isCompacted) {
        isCompactedElsewhere = isCompacted;
    }

    void forgetsDeletions(boolean forgets) {
        forgetsDeletions = forgets;
    }

    void onCommit(BatchMark batch) {
        if (forgetsDeletions) {
            tombstones.addFrom(batch);
        }
    }

    /** The leader of an {@link Accountable#isOverruled overruled} epoch shows the batch below its high watermark. */
    void committedInVain(BatchMark batch) {
        for (RecordMark record : batch.records()) {
            if (!isCommitted(record)) {
                overruled.add(record);
            }
        }
    }

    boolean wasCommittedInVain(RecordMark record) {
        return overruled.contains(record);
    }

    boolean wasCommittedInVain(long offset, String value) {
        return overruled.stream().anyMatch(record -> record.offset() == offset && value.equals(record.value()));
    }

    /** The batch without its tombstones, and without the values that a tombstone has deleted, as far as those lie below the offset. */
    BatchMark undeleted(BatchMark batch, long endOffset) {
        List<RecordMark> left = new ArrayList<>(batch.records());
        left.removeIf(record -> tombstones.isDeleted(record, endOffset));
        return withRecords(batch, left);
    }

    /**
     * The batch without those records that compaction was free to remove for a later one of their key, which a disaster has
     * taken since: a cleaner cannot be undone.
     */
    BatchMark stillOwed(int index) {
        return notSuperseded(index, CommittedBatch::mayBeLacking);
    }

    /** The committed records that a reader may have missed, and those that compaction was free to remove for one of them. */
    List<RecordMark> notOwed() {
        List<RecordMark> gone = new ArrayList<>(overruled);
        gone.removeIf(this::isCommitted);
        if (committed.excusedBatches() > 0 || committed.wasTruncated() || !overruled.isEmpty()) {
            for (int index = 0; index < committed.size(); index++) {
                List<RecordMark> owed = committed.inOrder().get(index).mayBeUnseen()
                        ? List.of()
                        : notSuperseded(index, CommittedBatch::mayBeUnseen).records();
                committed.batch(index).records().stream()
                        .filter(record -> !owed.contains(record))
                        .forEach(gone::add);
            }
        }
        return gone;
    }

    /** All records that were ever committed, in that order; none unless the partition is compacted. */
    List<RecordMark> compactable() {
        return cleanup == Cleanup.DELETE
                ? List.of()
                : committed.inOrder().stream()
                        .flatMap(entry -> entry.batch.records().stream())
                        .toList();
    }

    private BatchMark notSuperseded(int index, Predicate<CommittedBatch> isMissing) {
        BatchMark batch = committed.batch(index);
        if (cleanup == Cleanup.DELETE) {
            return batch;
        }
        List<RecordMark> owed = new ArrayList<>(batch.records());
        Stream<RecordMark> excused = committed.inOrder().subList(index + 1, committed.size()).stream()
                .filter(isMissing)
                .flatMap(later -> later.batch.records().stream());
        Stream.concat(excused, overruled.stream())
                .forEach(lost -> owed.removeIf(
                        record -> record.offset() < lost.offset() && Objects.equals(record.key(), lost.key())));
        owed.removeIf(isCompactedElsewhere);
        return withRecords(batch, owed);
    }

    private boolean isCommitted(RecordMark record) {
        return committed
                .at(record.offset())
                .filter(batch -> batch.records().contains(record))
                .isPresent();
    }

    private static BatchMark withRecords(BatchMark batch, List<RecordMark> records) {
        return new BatchMark(
                batch.baseOffset(),
                batch.lastOffset(),
                batch.epoch(),
                batch.crc(),
                records,
                batch.transaction(),
                batch.details());
    }
}
