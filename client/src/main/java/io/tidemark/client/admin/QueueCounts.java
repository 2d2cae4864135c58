package io.tidemark.client.admin;

/**
 * Counts of a queue's records, as of the last save of the partition's leader.
 *
 * @param delayed those that wait for their next attempt
 * @param pendingDeadLetters those that are given up, and not yet in the dead-letter topic
 * @param givenUp all that were rejected or reached the delivery limit so far
 */
public record QueueCounts(long held, long delayed, long pendingDeadLetters, long givenUp) {
    /** No records of any kind. */
    public static final QueueCounts ZERO = new QueueCounts(0, 0, 0, 0);

    /** Returns the sums, as over several partitions. */
    public QueueCounts plus(QueueCounts other) {
        return new QueueCounts(
                held + other.held,
                delayed + other.delayed,
                pendingDeadLetters + other.pendingDeadLetters,
                givenUp + other.givenUp);
    }
}
