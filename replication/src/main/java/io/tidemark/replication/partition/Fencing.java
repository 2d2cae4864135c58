package io.tidemark.replication.partition;

import io.tidemark.core.log.LeaderEpochs;
import io.tidemark.core.log.LeaderEpochs.EpochEnd;
import io.tidemark.model.ErrorCode;
import io.tidemark.model.PartitionState;
import io.tidemark.model.TopicPartition;
import io.tidemark.replication.fetch.FetchEntry;
import io.tidemark.replication.partition.PartitionView.Role;
import java.util.Optional;

/**
 * The epoch checks that precede all other work on a request (I4, I5). Pure.
 *
 * <p>A request with an epoch below the replica's is fenced permanently. A higher epoch means that this replica has not
 * yet learned of the change, so the caller retries.
 */
final class Fencing {
    /** The epoch sent by a client that knows none. */
    static final int ANY_EPOCH = -1;

    private Fencing() {}

    /** Checks a follower's request: it must have this replica's leader epoch, and this replica must be the leader. */
    static ErrorCode follower(PartitionView view, ErrorCode idleError, int askedEpoch) {
        return check(view, idleError, askedEpoch, view.role() == Role.LEADER);
    }

    /** Checks a client's write like a follower's request, but {@link #ANY_EPOCH} matches every epoch. */
    static ErrorCode client(PartitionView view, ErrorCode idleError, int askedEpoch) {
        return follower(view, idleError, orCurrent(askedEpoch, view));
    }

    /** Checks a consumer's offset lookup. {@link #ANY_EPOCH} matches every epoch. */
    static ErrorCode consumer(PartitionView view, ErrorCode idleError, int askedEpoch) {
        return consumer(view, idleError, askedEpoch, view.servesConsumers());
    }

    /** The same for a read, which a follower may serve too. */
    static ErrorCode consumer(PartitionView view, ErrorCode idleError, int askedEpoch, boolean roleServes) {
        return check(view, idleError, orCurrent(askedEpoch, view), roleServes);
    }

    private static ErrorCode check(PartitionView view, ErrorCode idleError, int askedEpoch, boolean roleServes) {
        if (view.role() == Role.NONE) {
            return idleError;
        }
        if (askedEpoch != view.leaderEpoch()) {
            return askedEpoch < view.leaderEpoch() ? ErrorCode.FENCED_LEADER_EPOCH : ErrorCode.UNKNOWN_LEADER_EPOCH;
        }
        return roleServes ? ErrorCode.NONE : ErrorCode.NOT_LEADER_OR_FOLLOWER;
    }

    private static int orCurrent(int askedEpoch, PartitionView view) {
        return askedEpoch == ANY_EPOCH ? view.leaderEpoch() : askedEpoch;
    }

    /** The leader to name in a refusal; none if it is this broker, which has just refused. */
    static int otherLeader(PartitionView view, int localBrokerId) {
        return view.leader() == localBrokerId ? PartitionState.NO_LEADER : view.leader();
    }

    /** A human-readable reason for a refusal. */
    static String message(ErrorCode error, TopicPartition partition) {
        return switch (error) {
            case NOT_LEADER_OR_FOLLOWER -> "this broker does not lead " + partition;
            case FENCED_LEADER_EPOCH -> "the request has a stale leader epoch for " + partition;
            case UNKNOWN_LEADER_EPOCH -> "the request's leader epoch for " + partition + " is newer than this broker's";
            case NOT_ENOUGH_REPLICAS -> partition + " has fewer in-sync replicas than min.insync.replicas";
            default -> error + " for " + partition;
        };
    }

    /**
     * Checks whether a reader that has read up to {@code fetchOffset}, ending in {@code lastFetchedEpoch}, diverges
     * from this log. Empty if it does not, or if it has read nothing ({@code lastFetchedEpoch} is -1).
     *
     * @return this log's largest epoch at or below the reader's, and its end offset; the reader truncates there and
     *     fetches again
     */
    static Optional<EpochEnd> divergence(LeaderEpochs epochs, int lastFetchedEpoch, long fetchOffset) {
        if (lastFetchedEpoch < 0) {
            return Optional.empty();
        }
        return epochs.endOf(lastFetchedEpoch)
                .filter(end -> end.epoch() < lastFetchedEpoch || end.endOffset() < fetchOffset);
    }

    /**
     * Whether a follower's records end at this log's start, in an epoch that retention has removed from the history. Then
     * {@link #divergence} finds nothing, although they may never have been committed.
     */
    static boolean isUnverifiable(LeaderEpochs epochs, long logStart, FetchEntry entry) {
        return entry.fetchOffset() == logStart
                && entry.followerLogStart() < logStart
                && entry.lastFetchedEpoch() >= 0
                && entry.lastFetchedEpoch() < epochs.epochAt(logStart);
    }
}
