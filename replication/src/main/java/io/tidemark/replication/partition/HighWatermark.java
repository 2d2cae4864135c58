package io.tidemark.replication.partition;

/**
 * The high watermark of one replica: the first offset that consumers may not read, and its position. Pure.
 *
 * <p>It survives role changes and falls only when the replica's own log is truncated (I17). Truncations below it are
 * counted, because they cannot happen after a clean election.
 */
final class HighWatermark {
    private long offset;
    private long position = LogOffset.UNKNOWN_POSITION;
    private long cutsBelow;

    private HighWatermark(long offset) {
        this.offset = offset;
    }

    /** Starts from the checkpointed value, clamped to the bounds of the loaded log. */
    static HighWatermark loaded(long checkpointed, long logStart, long logEnd) {
        return new HighWatermark(Math.max(logStart, Math.min(checkpointed, logEnd)));
    }

    long offset() {
        return offset;
    }

    /** Position of {@link #offset()}; known in a leader, and in a follower after an append. */
    long position() {
        return position;
    }

    /** The number of truncations below the high watermark. */
    long cutsBelow() {
        return cutsBelow;
    }

    /** Sets the byte position: in a new leader, and after each append of a follower. */
    void locate(long positionOfOffset) {
        position = positionOfOffset;
    }

    /** Moves offset and position together if {@code to} is higher, and returns whether it was. */
    boolean raiseTo(LogOffset to) {
        if (to.offset() <= offset) {
            return false;
        }
        offset = to.offset();
        // An offset in a corrupt range has the position of the range's start, which can be lower.
        position = Math.max(position, to.position());
        return true;
    }

    /** Raises a follower's high watermark if {@code to} is higher, and returns whether it was. Its position is then unknown. */
    boolean followTo(long to) {
        if (to > offset) {
            forgetPosition();
        }
        return raiseTo(new LogOffset(to, LogOffset.UNKNOWN_POSITION));
    }

    /** Drops the position when a role ends or the log is truncated. */
    void forgetPosition() {
        position = LogOffset.UNKNOWN_POSITION;
    }

    /** The log is about to be truncated to {@code logEnd}. */
    void cutTo(long logEnd) {
        offset = Math.min(offset, logEnd);
    }

    /** Clamps it to the log's range. In an emptied log, start, end and high watermark are equal (KAFKA-9491). */
    void clampTo(long logStart, long logEnd) {
        offset = Math.max(logStart, Math.min(offset, logEnd));
    }

    /** Counts a truncation below the high watermark. */
    void countCut() {
        cutsBelow++;
    }
}
