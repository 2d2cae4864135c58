package io.tidemark.replication.partition;

import io.tidemark.core.runtime.Invariant;

/**
 * The high watermark of one replica: the first offset that consumers may not read, and its position. Pure.
 *
 * <p>It survives role changes and falls only when the replica's own log is cut (I17). A cut below it is counted: on a
 * clean election that cannot happen.
 */
final class HighWatermark {
    private long offset;
    private long position = LogOffset.UNKNOWN_POSITION;
    private long cutsBelow;

    private HighWatermark(long offset) {
        this.offset = offset;
    }

    /** The checkpointed value, held within the bounds of the loaded log. */
    static HighWatermark loaded(long checkpointed, long logStart, long logEnd) {
        return new HighWatermark(Math.max(logStart, Math.min(checkpointed, logEnd)));
    }

    long offset() {
        return offset;
    }

    /** Position of {@link #offset()}; known in a leader only. */
    long position() {
        return position;
    }

    /** Number of cuts below the high watermark. */
    long cutsBelow() {
        return cutsBelow;
    }

    /** A leader takes over: its position is known from now on. */
    void locate(long positionOfOffset) {
        position = positionOfOffset;
    }

    /** Moves offset and position together if {@code to} is higher; whether it was. */
    boolean raiseTo(LogOffset to) {
        if (to.offset() <= offset) {
            return false;
        }
        Invariant.check(
                to.position() >= position,
                () -> "the high watermark position decreased from " + position + " to " + to);
        offset = to.offset();
        position = to.position();
        return true;
    }

    /** A follower learns of a higher one; whether it was higher. */
    boolean followTo(long to) {
        return raiseTo(new LogOffset(to, LogOffset.UNKNOWN_POSITION));
    }

    /** A role ended: positions mean nothing any more. */
    void forgetPosition() {
        position = LogOffset.UNKNOWN_POSITION;
    }

    /** The log is about to be truncated to {@code logEnd}. */
    void cutTo(long logEnd) {
        offset = Math.min(offset, logEnd);
    }

    /** Moves it into the log's range. In a log that was emptied, start, end and high watermark are one (KAFKA-9491). */
    void clampTo(long logStart, long logEnd) {
        offset = Math.max(logStart, Math.min(offset, logEnd));
    }

    /** The last cut was below the high watermark. */
    void countCut() {
        cutsBelow++;
    }
}
