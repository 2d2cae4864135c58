package io.tidemark.server.lag;

import io.tidemark.groups.share.ShareState;
import java.util.function.Predicate;

/**
 * Counts of a queue's records, as of the last save of the partitions' leaders.
 *
 * @param delayed those that wait for their next attempt
 * @param pendingDeadLetters those that are given up, and not yet in the dead-letter topic
 * @param givenUp all that were rejected or reached the delivery limit so far
 */
public record QueueCounts(long held, long delayed, long pendingDeadLetters, long givenUp) {
    static QueueCounts of(ShareState state) {
        return new QueueCounts(
                count(state, run -> run.status() == ShareState.Status.HELD),
                count(state, run -> run.status() == ShareState.Status.AVAILABLE && run.delayMs() > 0),
                count(state, run -> run.status() == ShareState.Status.DEAD),
                state.givenUp());
    }

    QueueCounts plus(QueueCounts other) {
        return new QueueCounts(
                held + other.held,
                delayed + other.delayed,
                pendingDeadLetters + other.pendingDeadLetters,
                givenUp + other.givenUp);
    }

    private static long count(ShareState state, Predicate<ShareState.Run> test) {
        return state.runs().stream().filter(test).mapToLong(ShareState.Run::size).sum();
    }
}
