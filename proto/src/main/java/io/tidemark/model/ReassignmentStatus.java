package io.tidemark.model;

import java.util.List;

/**
 * A reassignment as the controller sees it. The controller knows no sizes: those are asked of the brokers.
 *
 * @param throttleBytesPerSecond as {@link ReassignmentSpec#throttleBytesPerSecond}; none once the reassignment has ended
 * @param movesPerBroker as {@link ReassignmentSpec#movesPerBroker}
 * @param acceptedAtMs wall time, milliseconds since the epoch
 * @param blockedSinceMs wall time since which, without a break, at least one move is blocked; 0 if none is
 * @param moves in the order in which they begin
 */
public record ReassignmentStatus(
        String id,
        String owner,
        State state,
        long throttleBytesPerSecond,
        int batchSize,
        int movesPerBroker,
        DailyWindow window,
        long acceptedAtMs,
        long blockedSinceMs,
        List<Move> moves) {
    public ReassignmentStatus {
        moves = List.copyOf(moves);
    }

    /** How far the whole is. */
    public enum State {
        RUNNING,
        PAUSED,
        HARD_PAUSED,
        /** Outside its window: as a hard pause, which ends when the window opens. */
        WAITING,
        /** Running, and nothing that is left can go on. */
        BLOCKED,
        CANCELLING,
        COMPLETED,
        CANCELLED;

        /** Whether nothing more will happen. */
        public boolean hasEnded() {
            return this == COMPLETED || this == CANCELLED;
        }
    }

    /** How far one partition is. */
    public enum Step {
        QUEUED,
        /** Replicas of the target are not in sync yet. */
        COPYING,
        /** Copying, and each new replica lacks less than a tenth of the log. Only a client that knows the sizes says so. */
        CATCHING_UP,
        /** The whole target is in sync, and its first replica leads; the write that ends the move is due. */
        IN_SYNC,
        /** The whole target is in sync; the write that ends the move is due, and changes the leader too. */
        SWITCHING_LEADER,
        /** At its target, or back at its origin; a live broker has yet to confirm that its copy is gone. */
        DELETING_OLD,
        DONE,
        BLOCKED,
        /** At its origin again, or its topic is deleted. */
        CANCELLED
    }

    /** @param reason why it is blocked or was cancelled, for people; else empty */
    public record Move(PartitionMove move, Step step, String reason) {}
}
