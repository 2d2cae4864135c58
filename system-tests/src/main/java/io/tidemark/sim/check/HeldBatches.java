package io.tidemark.sim.check;

import java.util.Optional;

/** How much of what was committed a replica was seen to hold, so that each batch is looked for once. */
final class HeldBatches {
    private int generation = -1;
    private int reinstated;
    private int seen;

    /** The first committed and not excused batch that reaches the offset, and that the replica lacks. */
    Optional<BatchMark> firstMissing(ReplicaMirror mirror, Accountable committed, long fromOffset) {
        if (mirror.generation() != generation || committed.reinstated() != reinstated) {
            reinstated = committed.reinstated();
            generation = mirror.generation();
            seen = 0;
        }
        while (seen < committed.size()) {
            BatchMark batch = committed.batch(seen);
            if (batch.lastOffset() >= fromOffset
                    && !committed.isExcused(seen)
                    && !mirror.holds(batch)
                    && !mirror.holds(
                            committed.records().undeleted(committed.records().stillOwed(seen), mirror.logEnd()))) {
                return Optional.of(batch);
            }
            seen++;
        }
        return Optional.empty();
    }
}
