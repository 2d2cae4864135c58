package io.tidemark.sim.mirror;

import io.tidemark.sim.check.RecordMark;
import io.tidemark.sim.excuse.Excuse;
import io.tidemark.sim.mirror.SourceHistory.Batch;
import java.util.List;

/** Judges what a consumer of one mirror is given (M4, M7). */
record ReadChecks(CopiedLog log) {
    /** What read_committed shows of the source was committed there. */
    void checkVisible(RecordMark record) {
        List<Batch> originals = log.history().holding(record);
        boolean isCommitted = originals.stream().anyMatch(Batch::wasVisible);
        // A tombstone may equal one that was written here, and a marker of another topic of the name may have ended the
        // transaction.
        if (!originals.isEmpty()
                && !isCommitted
                && !(log.wasSwitched() && record.value() == null)
                && !log.excusesAmbiguity()) {
            throw MirrorRule.M4.violation("read_committed gives " + record + " of " + log.partition()
                    + ", which the source has not committed");
        }
    }

    /** Java's consumer takes each of these for a truncation, or ignores the leader for ever. */
    void onFall(long position, String what) {
        if (position > 0
                && !log.excuses(Excuse.TRIMMED_AT_SOURCE, position <= log.releasedBelow())
                && !log.excuses(Excuse.POSITION_BEHIND_LOSS, !log.isSoundPosition(position))) {
            throw MirrorRule.M7.violation("a consumer at offset " + position + " of " + log.partition() + " " + what);
        }
    }
}
