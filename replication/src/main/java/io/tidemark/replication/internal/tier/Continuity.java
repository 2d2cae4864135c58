package io.tidemark.replication.internal.tier;

import io.tidemark.core.log.LeaderEpochs;
import io.tidemark.core.log.LogEnd;
import io.tidemark.core.log.internal.RestartPoint;

/** Whether a log continues a tier (R4). Pure. */
public enum Continuity {
    CONTINUES,
    /** The log ends at the tier end, and has lost the epoch of its last batch. */
    UNKNOWN,
    /** The log ends below the tier end, or has other batches there. */
    DIFFERS;

    /**
     * @param end where the log ended when this replica was elected
     * @param epochs the log's, which begin at its local start
     */
    public static Continuity of(long localStart, LogEnd end, LeaderEpochs epochs, RestartPoint tierEnd) {
        if (tierEnd.lastEpoch() < 0) {
            // A new tier begins at the local start, which a trim may have raised since the election.
            return Math.max(localStart, end.offset()) < tierEnd.offset() ? DIFFERS : CONTINUES;
        }
        if (end.offset() < tierEnd.offset()) {
            return DIFFERS;
        }
        if (localStart < tierEnd.offset()) {
            return epochs.epochAt(tierEnd.offset() - 1) == tierEnd.lastEpoch() ? CONTINUES : DIFFERS;
        }
        if (end.offset() == tierEnd.offset()) {
            return end.lastEpoch() == tierEnd.lastEpoch() ? CONTINUES : end.lastEpoch() < 0 ? UNKNOWN : DIFFERS;
        }
        // The batch before the tier end is gone, so only an epoch that falls can show another history.
        int next = localStart < end.offset() ? epochs.epochAt(localStart) : end.lastEpoch();
        return next < 0 || next >= tierEnd.lastEpoch() ? CONTINUES : DIFFERS;
    }
}
