package io.tidemark.replication.partition;

import io.tidemark.replication.internal.SlowFollowers;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Times how the followers of one leader confirm a batch: one batch at a time, and at most one in each threshold. Allocates nothing for
 * a batch. Not thread-safe.
 *
 * <p>A follower is late if it confirms more than the threshold after the first one, and takes more than three times as long. Without
 * the second condition, one of two equally slow followers would always be late, since their fetches are out of phase.
 *
 * <p>A sample ends when that time is up. If it waited for the late follower, a slower one would get fewer samples.
 */
final class BatchSampler {
    private static final int LATE_FACTOR = 3;

    private final SlowFollowers shared;
    private Timed[] followers = new Timed[0];

    /** The log end after the sampled batch. */
    private long offset;

    private long appendedNs;
    private long lateAfterNs;
    private boolean isConfirmed;
    private int awaited;

    private static final class Timed {
        private final FollowerProgress progress;
        private SlowFollowers.@Nullable Tally tally;
        private boolean isAwaited;

        Timed(FollowerProgress progress) {
            this.progress = progress;
        }
    }

    BatchSampler(SlowFollowers shared, long nowNs) {
        this.shared = shared;
        this.appendedNs = nowNs;
    }

    /** Compares these followers from now on, and drops an open sample. */
    void compare(List<FollowerProgress> compared) {
        followers = compared.stream().map(Timed::new).toArray(Timed[]::new);
        awaited = 0;
    }

    /** Handles a log end that may have grown. */
    void onAppended(long endOffset) {
        long thresholdNs = shared.thresholdNs();
        if (thresholdNs == 0 || followers.length < 2 || endOffset <= offset) {
            return;
        }
        long nowNs = shared.nowNs();
        expire(nowNs);
        if (awaited == 0 && nowNs - appendedNs >= thresholdNs && allLack(endOffset)) {
            offset = endOffset;
            appendedNs = nowNs;
            isConfirmed = false;
            awaited = followers.length;
            for (Timed follower : followers) {
                follower.isAwaited = true;
            }
        }
    }

    /** Handles a fetch by which the follower confirms all records below {@code fetchOffset}. */
    void onFetch(int followerId, long fetchOffset, long nowNs) {
        expire(nowNs);
        if (awaited == 0 || fetchOffset < offset) {
            return;
        }
        for (Timed follower : followers) {
            if (follower.isAwaited && follower.progress.brokerId() == followerId) {
                onConfirmed(nowNs);
                count(follower, false);
            }
        }
    }

    private void onConfirmed(long nowNs) {
        if (!isConfirmed) {
            isConfirmed = true;
            lateAfterNs = nowNs + Math.max(shared.thresholdNs(), (LATE_FACTOR - 1) * (nowNs - appendedNs));
        }
    }

    /** False also while a follower has not fetched from this leader: it may not have heard of it. */
    private boolean allLack(long endOffset) {
        for (Timed follower : followers) {
            LogOffset proved = follower.progress.proved();
            if (proved == null || proved.offset() >= endOffset) {
                return false;
            }
        }
        return true;
    }

    private void expire(long nowNs) {
        if (awaited == 0 || !isConfirmed || nowNs - lateAfterNs <= 0) {
            return;
        }
        for (Timed follower : followers) {
            if (follower.isAwaited) {
                count(follower, true);
            }
        }
    }

    private void count(Timed follower, boolean isLate) {
        if (follower.tally == null) {
            follower.tally = shared.tallyOf(follower.progress.brokerId());
        }
        follower.tally.count(isLate);
        follower.isAwaited = false;
        awaited--;
    }
}
