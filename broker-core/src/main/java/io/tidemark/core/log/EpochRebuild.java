package io.tidemark.core.log;

import io.tidemark.core.log.segment.BadStretch;
import io.tidemark.core.log.segment.BatchScan;
import io.tidemark.core.log.segment.Segment;
import io.tidemark.core.log.segment.Segments;
import io.tidemark.record.RecordBatch;
import java.io.IOException;

/**
 * Works out the epochs of a log from its batch headers.
 *
 * <p>An epoch begins right behind the last batch of the one before, not at its own first batch: compaction may have taken the
 * batches that it really began with. Too early a start has whoever asks where the epoch before ended cut what this log has none of,
 * and fetch again what it has. Too late a one leaves records there that this log never had (I2, I3). Behind a damage it is the other
 * way round: this log had batches there and cannot give them again, so an epoch begins with what can be read, and nobody cuts
 * what may be the last copy.
 */
final class EpochRebuild {
    private LeaderEpochHistory epochs = LeaderEpochHistory.EMPTY;
    private long behind;

    /** The history without the epoch that the last batch began; the same if it began none. */
    private LeaderEpochHistory beforeLast = epochs;

    private final long endOffset;
    private int batchesFromEnd;

    private EpochRebuild(long startOffset, long endOffset) {
        this.endOffset = endOffset;
        this.behind = startOffset;
    }

    static LeaderEpochHistory of(Segments segments) throws IOException {
        return upTo(segments, Long.MAX_VALUE);
    }

    /** Adds the epochs before the first of {@code known}, which must have one. Reads no further than that takes. */
    static LeaderEpochHistory completing(LeaderEpochHistory known, Segments segments) throws IOException {
        return upTo(segments, known.entries().getFirst().startOffset()).followedBy(known);
    }

    private static LeaderEpochHistory upTo(Segments segments, long endOffset) throws IOException {
        EpochRebuild rebuild = new EpochRebuild(segments.first().base(), endOffset);
        for (Segment segment : segments.all()) {
            if (rebuild.isDone()) {
                break;
            }
            segment.scanSound(0, rebuild::add);
            for (BadStretch bad : segment.bad()) {
                rebuild.behind = Math.max(rebuild.behind, bad.behindOffset());
            }
        }
        return rebuild.epochs;
    }

    /** The epoch of the first batch from the end offset on may begin in a gap before it, and the second batch may contradict it. */
    private boolean isDone() {
        return batchesFromEnd >= 2;
    }

    private boolean add(BatchScan scan) throws IOException {
        boolean isBehindDamage = true;
        while (!isDone() && scan.next()) {
            RecordBatch batch = scan.header();
            behind = isBehindDamage && scan.position() > 0 ? batch.baseOffset() : behind;
            isBehindDamage = false;
            note(batch.partitionLeaderEpoch());
            behind = batch.nextOffset();
            batchesFromEnd = batch.baseOffset() >= endOffset ? batchesFromEnd + 1 : 0;
        }
        return true;
    }

    /**
     * An epoch that falls has a flipped bit, or the one in front has. The history contradicts one of the two then, which makes that
     * batch a damage, and no other.
     */
    private void note(int epoch) {
        boolean isPossible = epoch >= Math.max(0, beforeLast.latest());
        if (isPossible && epoch < epochs.latest()) {
            epochs = beforeLast;
        }
        beforeLast = epochs;
        if (isPossible) {
            epochs = epochs.assign(epoch, behind);
        }
    }
}
