package io.tidemark.replication.partition;

import io.tidemark.model.ErrorCode;
import io.tidemark.model.PartitionState;
import io.tidemark.model.SafetyRule;
import io.tidemark.model.SafetyRules;
import io.tidemark.model.TopicPartition;
import io.tidemark.replication.fetch.ConsumerFetch;
import io.tidemark.replication.internal.LeadershipChecks;
import io.tidemark.replication.partition.LocalReplicaState.Published;
import org.jspecify.annotations.Nullable;

/**
 * Holds back a leader's rejection of a position that a successor's log could have, until {@link LeadershipChecks} has confirmed that there
 * is no successor (F2). The consumer gets OFFSET_NOT_AVAILABLE meanwhile, and LEADER_NOT_AVAILABLE once the check is overdue. Thread-safe.
 */
final class PositionRejections {
    /** The offset of a position that is only an epoch. */
    private static final long NO_OFFSET = -1;

    private final TopicPartition partition;
    private final SafetyRules rules;

    /** Null for a replica outside a cluster, which has no successor. */
    private volatile @Nullable LeadershipChecks checks;

    PositionRejections(TopicPartition partition, SafetyRules rules) {
        this.partition = partition;
        this.rules = rules;
    }

    void confirmBy(LeadershipChecks used) {
        if (rules.keeps(SafetyRule.REJECTING_LEADER_IS_CONFIRMED)) {
            checks = used;
        }
    }

    /** The read, or the refusal that stands for it. */
    ConsumerRead screen(Published now, ConsumerFetch.Entry entry, ConsumerRead read, ReplicaTier tier) {
        ErrorCode error =
                mayBeWrong(entry, read) ? errorFor(now, entry.fetchOffset(), entry.lastFetchedEpoch()) : ErrorCode.NONE;
        if (error == ErrorCode.NONE) {
            return read;
        }
        String message = "this broker's log of " + partition + " does not have the position at offset "
                + entry.fetchOffset() + ", and ZooKeeper has not confirmed that this broker still leads";
        return new ConsumerRead.Refused(
                error, message, PartitionState.NO_LEADER, now.view().leaderEpoch(), tier.logStartOffset());
    }

    /** The end of an epoch, by which the consumer will judge its position, or the refusal that stands for it. */
    OffsetLookup screen(Published now, int epoch, OffsetLookup end) {
        ErrorCode error = end instanceof OffsetLookup.Found && mayBeWrong(now, epoch)
                ? errorFor(now, NO_OFFSET, epoch)
                : ErrorCode.NONE;
        return error == ErrorCode.NONE
                ? end
                : new OffsetLookup.Refused(
                        error, PartitionState.NO_LEADER, now.view().leaderEpoch());
    }

    /** Whether a rejection of the entry's position is being held back. */
    boolean isHeld(Published now, ConsumerFetch.Entry entry) {
        LeadershipChecks used = checks;
        PartitionState state = now.state();
        return used != null
                && state != null
                && used.isUnconfirmed(state, entry.fetchOffset(), entry.lastFetchedEpoch());
    }

    /** An offset below the log start is deleted whoever leads. The largest offset stands for a negative one. */
    private static boolean mayBeWrong(ConsumerFetch.Entry entry, ConsumerRead read) {
        return switch (read) {
            case ConsumerRead.Data _ -> false;
            case ConsumerRead.Diverging _ -> true;
            case ConsumerRead.Refused refused ->
                refused.error() == ErrorCode.OFFSET_OUT_OF_RANGE
                        && entry.fetchOffset() > refused.logStartOffset()
                        && entry.fetchOffset() < Long.MAX_VALUE;
        };
    }

    /**
     * A successor may have a later epoch. It may also have more of an earlier epoch, but not
     * once it has truncated to this log. So the usual validation after a failover needs no check.
     */
    private static boolean mayBeWrong(Published now, int epoch) {
        int own = now.view().leaderEpoch();
        return epoch > own || (epoch >= 0 && epoch < own && hasUnseenSuccessor(now));
    }

    /** Whether a replica that could be elected has yet to fetch in this leader epoch. */
    private static boolean hasUnseenSuccessor(Published now) {
        PartitionState state = now.state();
        return state != null
                && now.logStarts().entrySet().stream()
                        .anyMatch(follower -> follower.getValue() == FollowerProgress.UNTOLD_START
                                && LocalReplicaState.isCountedOn(state, follower.getKey()));
    }

    /**
     * A single replica has no successor. A mirror lets every position wait that a successor could have copied ({@link MirrorReach}), and
     * must reject one that a reset has removed before the copy goes on (M7).
     */
    private static boolean needsCheck(PartitionState state) {
        return state.replicas().size() > 1 && !state.mirror().isMirror();
    }

    private ErrorCode errorFor(Published now, long offset, int epoch) {
        LeadershipChecks used = checks;
        PartitionState state = now.state();
        if (used == null || state == null || !now.view().servesConsumers() || !needsCheck(state)) {
            return ErrorCode.NONE;
        }
        return switch (used.check(state, offset, epoch)) {
            case CONFIRMED -> ErrorCode.NONE;
            case PENDING -> ErrorCode.OFFSET_NOT_AVAILABLE;
            case OVERDUE -> ErrorCode.LEADER_NOT_AVAILABLE;
        };
    }
}
