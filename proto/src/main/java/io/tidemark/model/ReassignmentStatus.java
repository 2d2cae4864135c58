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
 * @param duty the autopilot's, in lower case; empty for an operator's reassignment
 * @param reason why the autopilot started it, for people
 * @param endedAtMs wall time; 0 while it is open, or if an older release ended it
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
        List<Move> moves,
        String duty,
        String reason,
        long endedAtMs) {
    public ReassignmentStatus {
        moves = List.copyOf(moves);
    }

    /** An operator's, without the time of its end. */
    public ReassignmentStatus(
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
        this(
                id,
                owner,
                state,
                throttleBytesPerSecond,
                batchSize,
                movesPerBroker,
                window,
                acceptedAtMs,
                blockedSinceMs,
                moves,
                "",
                "",
                0);
    }

    /** Whether the autopilot started it. Its moves then give way to anyone else's. */
    public boolean isAutopilots() {
        return !duty.isEmpty();
    }

    /** How far the whole is. */
    public enum State {
        RUNNING,
        PAUSED,
        HARD_PAUSED,
        /** Outside its window, or the autopilot's under a hold: as a hard pause that ends by itself. */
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
