package io.tidemark.replication.fetch;

import io.tidemark.core.purgatory.Completion;
import io.tidemark.core.purgatory.Completion.Ending;
import io.tidemark.core.purgatory.DelayedOperation;
import io.tidemark.model.Isolation;
import io.tidemark.replication.partition.PartitionView;
import java.time.Duration;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * A consumer's fetch that waits until enough is readable: the sum of end position - fetch position reaches the
 * minimum; the end is the high watermark or the last stable offset. It ends at once when a partition's role ends, its log is truncated, or the offset is deleted. Holds numbers and compares them with what is published; never counts by itself.
 */
final class DelayedFetch extends DelayedOperation {
    private final List<Wait> waits;
    private final Isolation isolation;
    private final long minBytes;
    private final Runnable done;

    /**
     * Where one entry stands.
     *
     * @param view the partition's; one volatile read
     * @param serves whether the replica with that view serves this consumer
     * @param hasMoved whether the offset was deleted or evicted, the tier has given what the read needs, or the position may now be
     *     rejected; never blocks
     * @param leaderEpoch of the read that found too little
     * @param truncations of the log before that read
     */
    record Wait(
            Supplier<PartitionView> view,
            Predicate<PartitionView> serves,
            BooleanSupplier hasMoved,
            int leaderEpoch,
            long truncations,
            long fetchPosition) {
        /** Whether the positions may no longer be valid, so that the fetch must read again. */
        private boolean isOver(PartitionView now) {
            return !serves.test(now)
                    || now.leaderEpoch() != leaderEpoch
                    || now.truncations() != truncations
                    || hasMoved.getAsBoolean();
        }
    }

    /** @param done reads again and answers; called once, never after a cancellation */
    DelayedFetch(List<Wait> waits, Isolation isolation, long minBytes, Duration timeout, Runnable done) {
        super(timeout);
        this.waits = List.copyOf(waits);
        this.isolation = isolation;
        this.minBytes = minBytes;
        this.done = done;
    }

    @Override
    protected boolean isSatisfied() {
        long availableBytes = 0;
        for (Wait wait : waits) {
            PartitionView now = wait.view.get();
            if (wait.isOver(now)) {
                return true;
            }
            // Beyond the high watermark of a new leader there is nothing to read yet (I16).
            availableBytes += Math.max(0, now.endPosition(isolation) - wait.fetchPosition);
        }
        return availableBytes >= minBytes;
    }

    @Override
    protected void onComplete(Completion completion) {
        if (completion.ending() != Ending.CANCELLED) {
            done.run();
        }
    }
}
