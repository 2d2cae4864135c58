package io.tidemark.replication.partition;

import io.tidemark.core.log.Log;
import io.tidemark.core.log.LogTransactions.Start;
import io.tidemark.model.SafetyRule;
import io.tidemark.model.SafetyRules;
import org.jspecify.annotations.Nullable;

/**
 * The last stable offset of one replica, and its position. It follows from the log and the high watermark alone, so a new role or a
 * truncation needs no step of its own. It rises only with the high watermark or the log start offset, and both wake the waiting fetches.
 */
final class StableOffset {
    private final Log log;
    private final SafetyRules rules;
    private @Nullable Start unstable;
    private long offset;
    private long position;

    StableOffset(Log log, SafetyRules rules) {
        this.log = log;
        this.rules = rules;
    }

    long offset() {
        return offset;
    }

    /** Known while the high watermark's is. */
    long position() {
        return position;
    }

    void update(HighWatermark highWatermark) {
        Start first = log.transactions().firstUnstable(highWatermark.offset()).orElse(null);
        if (first == null && unstable != null && !rules.keeps(SafetyRule.STABLE_OFFSET_FOLLOWS_MARKERS)) {
            first = unstable;
        }
        unstable = first;
        offset = highWatermark.offset();
        position = highWatermark.position();
        if (first != null && first.offset() < offset) {
            long firstOpen = first.offset() + (rules.keeps(SafetyRule.STABLE_AT_FIRST_OPEN_RECORD) ? 0 : 1);
            offset = Math.min(offset, Math.max(firstOpen, log.startOffset()));
            position = Math.min(position, first.position());
        }
    }
}
