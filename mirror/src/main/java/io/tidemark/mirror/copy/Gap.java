package io.tidemark.mirror.copy;

import io.tidemark.core.log.LeaderEpochs.EpochEnd;
import io.tidemark.record.Placeholder;
import io.tidemark.record.RecordBatch;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Offsets that the source has compacted away, between batches of different epochs. It finds where each epoch begins, from the last to the
 * first, so that a consumer's position is valid here if it was there. Pure.
 */
final class Gap {
    /** Each placeholder of this size takes a segment. */
    static final long MAX_OFFSETS = 1_024L << (Integer.SIZE - 1);

    private static final int MAX_EPOCHS = 4_096;

    private final long from;
    private final int epochBefore;
    private final long timestampMs;

    /** Of the offsets from {@link #to} on. */
    private final Deque<Placeholder> found = new ArrayDeque<>();

    private long to;
    private int epoch;
    private @Nullable EpochEnd heard;

    /** @param epochBefore -1 if the log has none */
    Gap(long from, int epochBefore, RecordBatch next) {
        this.from = from;
        this.epochBefore = Math.max(0, epochBefore);
        this.timestampMs = next.ageTimestampMs();
        this.to = next.baseOffset();
        this.epoch = next.partitionLeaderEpoch();
        fillUnlessOpen();
    }

    boolean isFilled() {
        return to == from;
    }

    /** The epoch whose end is to be asked for next. */
    int question() {
        return epoch - 1;
    }

    /** A response counts when it is repeated. A source that does not know leaves the rest to the epoch before the gap. */
    void onEpochEnd(int endedEpoch, long endOffset) {
        EpochEnd response = new EpochEnd(endedEpoch, endOffset);
        if (!response.equals(heard)) {
            heard = response;
            return;
        }
        heard = null;
        if (endedEpoch < 0 || endedEpoch >= epoch || endOffset < 0 || found.size() >= MAX_EPOCHS) {
            epoch = epochBefore;
        } else {
            fillDownTo(Math.max(from, endOffset));
            epoch = Math.max(epochBefore, endedEpoch);
        }
        fillUnlessOpen();
    }

    /** Once it is filled. */
    List<ByteBuffer> placeholders() {
        return found.stream().map(Placeholder::bytes).toList();
    }

    private void fillUnlessOpen() {
        if (epoch <= epochBefore) {
            fillDownTo(from);
        }
    }

    private void fillDownTo(long offset) {
        while (to > offset) {
            long base = Math.max(offset, to - 1 - Integer.MAX_VALUE);
            found.addFirst(new Placeholder(base, to - 1, epoch, timestampMs));
            to = base;
        }
    }
}
