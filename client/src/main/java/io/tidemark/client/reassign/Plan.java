package io.tidemark.client.reassign;

import io.tidemark.model.PartitionMove;
import io.tidemark.model.ReassignmentStatus;
import io.tidemark.model.TopicPartition;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/**
 * Partition moves for an operator to review before they are applied.
 *
 * @param clusterId the id of the cluster that the plan was made for
 * @param moves in starting order, at most one per partition
 * @param unsatisfiable the partitions that cannot reach the goal
 * @param deferred how many more moves the goal needs beyond the plan's limits
 */
public record Plan(String clusterId, List<Move> moves, List<Problem> unsatisfiable, int deferred) {
    public Plan {
        moves = List.copyOf(moves);
        unsatisfiable = List.copyOf(unsatisfiable);
    }

    /**
     * A move and its cost.
     *
     * @param sizeBytes what one new replica copies
     * @param reason a human-readable reason for the move
     */
    public record Move(PartitionMove move, long sizeBytes, String reason) {
        /** The total bytes that the move's new replicas copy. */
        public long copyBytes() {
            return sizeBytes * move.adding().size();
        }
    }

    /** A partition's problem, with a human-readable reason. */
    public record Problem(TopicPartition partition, String reason) {}

    /** The reverse of the moves that a reassignment completed, last first. Sizes are left to {@link PlanCheck}. */
    public static Plan reverseOf(ReassignmentStatus status, String clusterId) {
        List<Move> back = new ArrayList<>();
        for (ReassignmentStatus.Move each : status.moves()) {
            PartitionMove move = each.move();
            if (each.step() == ReassignmentStatus.Step.DONE) {
                back.add(new Move(
                        new PartitionMove(
                                move.topicId(), move.partition(), move.partitionEpoch(), move.to(), move.from()),
                        0,
                        "rollback of " + status.id()));
            }
        }
        Collections.reverse(back);
        return new Plan(clusterId, back, List.of(), 0);
    }

    /** The total bytes that all moves copy. */
    public long copyBytes() {
        return moves.stream().mapToLong(Move::copyBytes).sum();
    }

    /**
     * Returns a copy with the moves that fit the limits. Any subset of a plan is valid, because no move depends on
     * space that another frees.
     */
    public Plan limitedTo(int maxMoves, long maxBytes) {
        List<Move> kept = new ArrayList<>();
        List<Problem> problems = new ArrayList<>(unsatisfiable);
        long roomBytes = maxBytes;
        int later = deferred;
        for (Move move : moves) {
            if (move.copyBytes() > maxBytes) {
                problems.add(new Problem(move.move().partition(), "this move alone exceeds the plan's byte limit"));
            } else if (kept.size() < maxMoves && move.copyBytes() <= roomBytes) {
                kept.add(move);
                roomBytes -= move.copyBytes();
            } else {
                later++;
            }
        }
        return new Plan(clusterId, kept, problems, later);
    }
}
