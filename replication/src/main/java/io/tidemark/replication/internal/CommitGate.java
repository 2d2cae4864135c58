package io.tidemark.replication.internal;

import io.tidemark.core.log.LeaderEpochs;
import io.tidemark.core.log.LogEnd;
import io.tidemark.model.internal.InheritedCommit;
import java.util.function.Consumer;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;

/**
 * Decides when a new leader may commit the batches that it has inherited (I23).
 *
 * <p>After a restore of ZooKeeper logs are compared by their last batch. A leader between those batches' epoch and this one may have
 * left other batches in their place, which would win. So they are committed all at once: with a batch of this leader, or when an
 * {@link InheritedCommit} is durable. An ordinary failover has no epoch in between, and waits for nothing.
 */
public final class CommitGate {
    /** Lets the high watermark go anywhere. */
    public static final LongPredicate OPEN = offset -> true;

    private volatile @Nullable Consumer<InheritedCommit> recorder;
    private volatile @Nullable InheritedCommit recorded;
    private @Nullable InheritedCommit requested;

    /** Until this call the gate is open. The recorder runs under the partition's lock, and must not block. */
    public void recordWith(Consumer<InheritedCommit> asynchronous) {
        recorder = asynchronous;
    }

    /** The commit is durable. Callable from any thread. */
    public void onRecorded(InheritedCommit commit) {
        recorded = commit;
    }

    /** Whether this leadership may raise the high watermark to an offset that all in-sync replicas have; under the partition's lock. */
    public LongPredicate of(int leaderEpoch, LogEnd epochStart, long highWatermark, LeaderEpochs epochs) {
        Consumer<InheritedCommit> target = recorder;
        if (target == null
                || highWatermark >= epochStart.offset()
                || epochs.epochAt(highWatermark) + 1 >= leaderEpoch) {
            return OPEN;
        }
        InheritedCommit commit = new InheritedCommit(leaderEpoch, epochStart.lastEpoch(), epochStart.offset());
        return offset -> offset > commit.endOffset() || (offset == commit.endOffset() && isRecorded(commit, target));
    }

    private boolean isRecorded(InheritedCommit commit, Consumer<InheritedCommit> target) {
        if (!commit.equals(requested)) {
            requested = commit;
            target.accept(commit);
        }
        return commit.equals(recorded);
    }
}
