package io.tidemark.replication.partition;

import io.tidemark.model.SafetyRule;
import io.tidemark.model.SafetyRules;
import java.time.Duration;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.IntPredicate;

/** How far a leader's followers have its tombstones and markers. Pure. */
final class DeletionProgress {
    private static final Comparator<FollowerProgress> SHORTEST_FIRST =
            Comparator.comparingLong(DeletionProgress::endOf).thenComparingInt(FollowerProgress::brokerId);

    private final Collection<FollowerProgress> followers;
    private final long maxWaitNs;
    private final SafetyRules rules;

    /** @param followers a view of all other assigned replicas */
    DeletionProgress(Collection<FollowerProgress> followers, Duration maxWait, SafetyRules rules) {
        this.followers = followers;
        this.maxWaitNs = TimeUnit.NANOSECONDS.convert(maxWait);
        this.rules = rules;
    }

    /** Every follower has the log below this offset. */
    long deliveredBelow() {
        long lowest = Long.MAX_VALUE;
        for (FollowerProgress follower : followers) {
            lowest = Math.min(lowest, deliveredTo(follower));
        }
        return lowest;
    }

    /** The followers that may lack the record at that offset. */
    List<Integer> lacking(long offset) {
        return followers.stream()
                .filter(follower -> deliveredTo(follower) <= offset)
                .map(FollowerProgress::brokerId)
                .toList();
    }

    /**
     * The followers that are away, and certainly lack a forgotten deletion.
     *
     * @param epochStart a follower that this leader has never heard from has nothing of its log from here on
     */
    List<Integer> awayTooLong(long forgottenBelow, long epochStart, long nowNs) {
        return followers.stream()
                .filter(follower -> !follower.confirmed() && !follower.isAdvancing() && !follower.isFetching(nowNs))
                .filter(follower -> (follower.proved() == null ? epochStart : endOf(follower)) < forgottenBelow)
                .map(FollowerProgress::brokerId)
                .toList();
    }

    /**
     * A follower that is out of sync may have lost power, so only what it has flushed counts. That would not do for the others: an idle
     * follower never flushes its last segment.
     */
    private static long deliveredTo(FollowerProgress follower) {
        return follower.confirmed() ? Math.max(follower.flushed(), endOf(follower)) : follower.flushed();
    }

    /** The lowest log end of the followers that are catching up, or that this leader saw doing so within the longest wait. */
    long copiedBelow() {
        long lowest = Long.MAX_VALUE;
        for (FollowerProgress follower : followers) {
            boolean hasPaused = follower.proved() != null && follower.stillNs() <= maxWaitNs;
            if (!follower.confirmed() && (follower.isAdvancing() || hasPaused)) {
                lowest = Math.min(lowest, endOf(follower));
            }
        }
        return lowest;
    }

    /**
     * Lets that follower empty its log, if it is its turn. One that is copying goes first; of those that stand still, the shortest. So a
     * record's only copy is the leader's only if there is no other way.
     *
     * @param keepsLog the followers that have no turn
     */
    boolean allowRestart(int brokerId, IntPredicate keepsLog, long forgottenBelow, long nowNs) {
        FollowerProgress asking = followers.stream()
                .filter(follower -> follower.brokerId() == brokerId)
                .findFirst()
                .orElse(null);
        if (asking == null || keepsLog.test(brokerId)) {
            return false;
        }
        boolean waits = followers.stream()
                .filter(other -> other.brokerId() != brokerId && !other.confirmed() && endOf(other) < forgottenBelow)
                .anyMatch(other ->
                        other.isAdvancing() || (!keepsLog.test(other.brokerId()) && goesFirst(other, asking, nowNs)));
        if (waits && rules.keeps(SafetyRule.RECOPIES_TAKE_TURNS)) {
            return false;
        }
        asking.onRestartAllowed(nowNs);
        return true;
    }

    private static boolean goesFirst(FollowerProgress other, FollowerProgress asking, long nowNs) {
        return other.mayBeRestarting(nowNs) || (other.isFetching(nowNs) && SHORTEST_FIRST.compare(other, asking) < 0);
    }

    long maxWaitNs() {
        return maxWaitNs;
    }

    /** How often that follower has stood still for so long that {@link #copiedBelow} left it out. */
    int endedWaits(int brokerId) {
        return followers.stream()
                .filter(follower -> follower.brokerId() == brokerId)
                .filter(follower -> rules.keeps(SafetyRule.ENDED_WAIT_IS_TOLD))
                .mapToInt(FollowerProgress::endedWaits)
                .sum();
    }

    private static long endOf(FollowerProgress follower) {
        LogOffset proved = follower.proved();
        return proved == null ? 0 : proved.offset();
    }
}
