package io.tidemark.sim.tier;

import io.tidemark.model.ErrorCode;
import io.tidemark.model.Isolation;
import io.tidemark.model.TxnMarker;
import io.tidemark.replication.partition.OffsetLookup;
import io.tidemark.sim.check.AbortedList;
import io.tidemark.sim.check.BatchMark;
import io.tidemark.sim.check.RecordMark;
import io.tidemark.sim.check.TxnMark;
import io.tidemark.sim.excuse.Excuse;
import java.util.Collections;
import java.util.List;
import java.util.Optional;

/** Judges what a client reads of one tiered partition (R5, R6). Where committed records were lost and replaced, a local read may give either. */
final class ReadChecks {
    private final TieredLog log;

    ReadChecks(TieredLog log) {
        this.log = log;
    }

    void checkEarliest(long offset) {
        if (!log.oracle().mayStartAt(offset) && !log.excusesDeleted()) {
            throw TierRule.R5.violation(
                    log.partition() + " is said to start at " + offset + ", which neither retention nor a trim allows");
        }
    }

    void checkFetch(Probe.Fetch fetch, Probe.Fetched fetched) {
        if (log.excusesDeleted()) {
            return;
        }
        String what = "a fetch of " + log.partition() + " at " + fetch.offset();
        if (fetched.error() == ErrorCode.OFFSET_OUT_OF_RANGE
                && fetch.offset() < fetched.end()
                && !log.oracle().mayStartAt(fetch.offset() + 1)) {
            throw TierRule.R5.violation(what + " is out of range, and the record was not deleted");
        }
        if (fetched.error() == ErrorCode.CORRUPT_MESSAGE
                && fetch.offset() < fetched.localStart()
                && fetch.offset() >= log.stored().lostEnd(fetched.generation())) {
            throw TierRule.R6.violation(what + " finds damage in the tier");
        }
        checkBatches(what, fetch.offset(), fetched);
        if (fetch.isolation() == Isolation.READ_COMMITTED) {
            checkAborted(what, fetch.offset(), fetched);
        }
    }

    private void checkBatches(String what, long offset, Probe.Fetched fetched) {
        long next = offset;
        for (BatchMark batch : fetched.batches()) {
            boolean follows = next == offset
                    ? batch.baseOffset() <= offset && offset <= batch.lastOffset()
                    : batch.baseOffset() == next;
            if (!follows || !log.committed().contains(batch) || !isRightRival(batch, fetched.localStart())) {
                throw TierRule.R6.violation(
                        what + " gives " + text(fetched.batches()) + ", which is not the log at " + next);
            }
            next = batch.lastOffset() + 1;
        }
    }

    /** The tier is never truncated, so what is read from there has no rival. */
    private boolean isRightRival(BatchMark batch, long localStart) {
        Optional<BatchMark> tiered = log.tiered(batch.lastOffset());
        if (!log.committed().isContested(batch.baseOffset(), batch.lastOffset())
                || tiered.filter(batch::isSame).isPresent()) {
            return true;
        }
        return log.excuses()
                .useIf(
                        Excuse.LOSS_IN_TIERED_LOG,
                        tiered.isEmpty()
                                || batch.lastOffset() >= localStart
                                || batch.baseOffset()
                                        < Math.max(
                                                log.oracle().released(),
                                                log.stored().unsoundEnd()));
    }

    private void checkAborted(String what, long offset, Probe.Fetched fetched) {
        List<RecordMark> visible = AbortedList.visible(fetched.batches(), fetched.aborted(), offset);
        List<RecordMark> committed = fetched.batches().stream()
                .filter(batch -> isVisible(batch, !Collections.disjoint(batch.records(), visible)))
                .flatMap(batch -> batch.records().stream())
                .filter(record -> record.offset() >= offset)
                .toList();
        if (!visible.equals(committed)) {
            throw TierRule.R6.violation(
                    what + " with the aborted list " + fetched.aborted() + " shows " + visible + ", not " + committed);
        }
    }

    /** Outside a transaction, or in one whose next marker commits it. If that marker was lost, another may have decided otherwise. */
    private boolean isVisible(BatchMark batch, boolean isShown) {
        TxnMark own = batch.transaction();
        if (own == null || own.isControl()) {
            return own == null;
        }
        Optional<BatchMark> end = log.committed()
                .from(batch.lastOffset() + 1)
                .filter(later -> isMarker(later)
                        && later.details().producerId() == own.producer().id())
                .findFirst();
        boolean commits = end.map(BatchMark::transaction)
                .map(TxnMark::marker)
                .filter(TxnMarker::commit)
                .isPresent();
        boolean isExcused = commits != isShown
                && end.filter(marker -> excusesRivals(batch.baseOffset(), marker.lastOffset()))
                        .isPresent();
        return isExcused ? isShown : commits;
    }

    private boolean excusesRivals(long first, long last) {
        return log.excuses().useIf(Excuse.LOSS_IN_TIERED_LOG, log.committed().isContested(first, last));
    }

    private static boolean isMarker(BatchMark batch) {
        return batch.transaction() != null && batch.transaction().isControl();
    }

    /** The result is a record at or after the time, and no earlier one is, unless it may be deleted. Markers need not be found. */
    void checkSearch(long timestampMs, OffsetLookup.Found found) {
        if (log.excusesDeleted()) {
            return;
        }
        String what = "a search of " + log.partition() + " for " + timestampMs + " gives " + found;
        for (BatchMark batch : log.committed().from(0).toList()) {
            for (int i = 0; i < batch.records().size(); i++) {
                long offset = batch.records().get(i).offset();
                long ownMs = batch.details().timestampsMs().get(i);
                if (offset < found.offset()
                        && ownMs >= timestampMs
                        && !isMarker(batch)
                        && !log.oracle().mayStartAt(offset + 1)
                        && !excusesRivals(offset, offset)) {
                    throw TierRule.R6.violation(what + ", and misses the record at " + offset);
                }
                if (offset == found.offset()
                        && found.hasRecord()
                        && (ownMs != found.timestampMs() || ownMs < timestampMs)
                        && !excusesRivals(offset, offset)) {
                    throw TierRule.R6.violation(what + ", where the record has the time " + ownMs);
                }
            }
        }
    }

    private static List<String> text(List<BatchMark> batches) {
        return batches.stream().map(BatchMark::text).toList();
    }
}
