package io.tidemark.model.mirror;

/**
 * Where a partition's log begins and ends, as its leader has said.
 *
 * @param problem why it has not; the numbers are then -1
 * @param endOffset the log end, which includes records that were acknowledged with {@code acks=1} only
 * @param epochEnd of the largest epoch up to the one that was asked for
 */
public record LogEnds(
        String problem,
        int leaderEpoch,
        long startOffset,
        long lastStableOffset,
        long highWatermark,
        long endOffset,
        EpochEnd epochEnd) {
    /** A leader epoch, and the offset after its last record. */
    public record EpochEnd(int epoch, long offset) {
        /** The log has no epochs, or none was asked for. */
        public static final EpochEnd NONE = new EpochEnd(-1, -1);
    }

    public static LogEnds unknown(String problem) {
        return new LogEnds(problem, -1, -1, -1, -1, -1, EpochEnd.NONE);
    }

    public boolean isKnown() {
        return problem.isEmpty();
    }
}
