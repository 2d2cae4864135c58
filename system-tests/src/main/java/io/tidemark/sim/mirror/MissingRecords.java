package io.tidemark.sim.mirror;

import io.tidemark.sim.check.RecordMark;
import io.tidemark.sim.excuse.Excuse;
import io.tidemark.sim.mirror.SourceHistory.Batch;
import java.util.List;
import java.util.Objects;

/** Which single records a settled partition may lack, and for what cause. It does not know what the final read has returned. */
final class MissingRecords {
    private final CopiedLog log;
    private final SourceHistory history;
    private final long stableOffset;
    private final boolean isPromoted;
    private final List<Batch> atSource;
    private final List<RecordMark> visibleAtSource;
    private final List<RecordMark> copied;
    private final List<RecordMark> own;
    private final List<RecordMark> notOwed;

    /** @param stableOffset up to which read_committed gets */
    MissingRecords(CopiedLog log, long stableOffset, boolean isPromoted) {
        this.log = log;
        this.history = log.history();
        this.stableOffset = stableOffset;
        this.isPromoted = isPromoted;
        this.atSource = history.current();
        this.visibleAtSource = SourceHistory.visible(history.last());
        this.copied = SourceHistory.visible(log.lastCopied().orElse(null));
        this.own = log.ownRecords();
        // A mirror that still copies gets again what a disaster has taken.
        this.notOwed = log.isIntact() || log.copies()
                ? List.of()
                : log.cluster().checks().durability().notOwed(log.partition());
    }

    CopiedLog log() {
        return log;
    }

    /** Whether the record may be gone from that offset, compaction aside. */
    boolean excuses(RecordMark record) {
        List<Batch> originals = history.holding(record);
        if (own.contains(record) || originals.isEmpty()) {
            return isTakenByDisaster(record);
        }
        return log.excuses(Excuse.TRIMMED_AT_SOURCE, record.offset() < log.releasedBelow())
                || log.excuses(Excuse.LOST_AT_SOURCE, originals.stream().anyMatch(batch -> isLost(batch, record)))
                || log.excuses(Excuse.SOURCE_WITHOUT_IDS, isBehindEarlierTopic(record))
                || isTakenByDisaster(record)
                || isUncopied(record);
    }

    /** Also if compaction was free to remove it for such a record. */
    boolean isTakenByDisaster(RecordMark record) {
        return log.excuses(Excuse.LOST_IN_MIRROR, notOwed.contains(record));
    }

    /** Whether a disaster has taken the marker that committed it, so that the switch has aborted its transaction. */
    boolean hasLostItsCommit(RecordMark record) {
        List<Batch> originals = history.holding(record);
        return originals.stream()
                .flatMap(batch -> batch.markers.stream())
                .flatMap(marker -> marker.records().stream())
                .anyMatch(this::isTakenByDisaster);
    }

    /** The source has lost the batch, or its transaction's marker. */
    private boolean isLost(Batch batch, RecordMark record) {
        return !atSource.contains(batch)
                || (batch.wasCommitted && (batch.wasAborted || !visibleAtSource.contains(record)));
    }

    /** The mirror may have that topic's records at the offset, or wait in front of it for the end of one of its transactions. */
    private boolean isBehindEarlierTopic(RecordMark record) {
        return history.isAmbiguous() && (record.offset() < history.deletedEnd() || record.offset() >= stableOffset);
    }

    private boolean isUncopied(RecordMark record) {
        if (log.copies() || (copied.contains(record) && record.offset() < stableOffset)) {
            return false;
        }
        return isPromoted
                ? hasLostItsCommit(record) || log.mayBeCompactedAway(record)
                : log.excuses(log.wasSwitched() ? Excuse.UNCOPIED_AT_FAILOVER : Excuse.STOPPED_MIRROR, true);
    }

    /** Whether the source has compacted it away, or a later record of its key was ever committed here. */
    boolean mayBeCompacted(RecordMark record) {
        return log.isCompacted()
                && (log.committedRecords().anyMatch(later -> supersedes(later, record))
                        || log.mayBeCompactedAway(record));
    }

    private boolean supersedes(RecordMark later, RecordMark record) {
        return later.offset() > record.offset()
                && Objects.equals(later.key(), record.key())
                && (own.contains(later)
                        || history.isAmbiguous()
                        || history.holding(later).stream().anyMatch(Batch::wasVisible));
    }
}
