package io.tidemark.tiering.write;

import io.tidemark.tiering.format.Manifest;

/**
 * What a leader's next manifest changes. Pure.
 *
 * @param startOffset the new log start
 * @param parts how many parts to upload at most
 * @param limitOffset they end at or below this
 */
record CommitPlan(long startOffset, int parts, long limitOffset) {
    /** The parts of one commit are put at the same time. */
    static final int MAX_PARTS = 4;

    /**
     * A leader at one moment.
     *
     * @param logStart as a trim or retention wants it
     * @param stableBytes between the tier end and {@code stableOffset}
     * @param isOverdue those bytes must not wait for a full part any longer
     */
    record Facts(
            long logStart,
            long localStart,
            long stableOffset,
            long stableBytes,
            boolean isGateOpen,
            boolean isOverdue,
            boolean isCopyDisabled) {}

    static CommitPlan decide(Manifest tier, Facts leader, int partBytes) {
        long end = tier.endOffset();
        // With the gate closed, an eligible replica may lack records that are below this leader's high watermark (R4).
        long start = Math.max(
                tier.startOffset(), leader.isGateOpen() ? leader.logStart() : Math.min(leader.logStart(), end));
        boolean mayUpload = leader.isGateOpen()
                && !leader.isCopyDisabled()
                && start <= end
                && leader.localStart() <= end
                && leader.stableOffset() > end
                && leader.stableBytes() > 0;
        long parts = leader.isOverdue() ? MAX_PARTS : Math.min(MAX_PARTS, leader.stableBytes() / partBytes);
        return new CommitPlan(start, mayUpload ? (int) parts : 0, leader.stableOffset());
    }
}
