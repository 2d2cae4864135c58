package io.tidemark.replication.internal.tier;

import io.tidemark.core.log.LeaderEpochs.EpochStart;
import java.util.List;

/**
 * What a leader's confirmed manifest says.
 *
 * @param startOffset the log start offset
 * @param endOffset the next offset to upload
 * @param maxTimestampMs no tiered record has a larger one
 * @param epochs of the tiered batches
 */
public record TierRange(
        long startOffset, long endOffset, long sizeBytes, long maxTimestampMs, List<EpochStart> epochs) {
    public boolean hasRecords() {
        return startOffset < endOffset;
    }
}
