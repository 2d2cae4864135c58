package io.tidemark.core.log;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Random steps on a log with transactions, and on the list of its batches. */
final class TransactionalLogModelTest {
    private static final int CASES = 400;
    private static final int STEPS = 50;

    // Fails if: Segment.truncateTo leaves the abort index alone, or AbortIndexes.load takes a missing file for an empty
    // one.
    @Test
    @Timeout(180)
    void shouldServeExactlyTheCommittedRecordsThroughTruncationsAndCrashes() {
        new ModelRun("transactions", STEPS, random -> new TransactionalLogModel(random, false)).run(CASES);
    }

    // Fails if: AbortIndexes.ofCleaned keeps the entry of a removed marker.
    @Test
    @Timeout(180)
    void shouldServeOnlyCommittedRecordsAndTheLastOfEachKeyWhileItIsCompacted() {
        new ModelRun("compacted transactions", STEPS, random -> new TransactionalLogModel(random, true)).run(CASES);
    }
}
