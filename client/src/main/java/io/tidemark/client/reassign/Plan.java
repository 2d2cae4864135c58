package io.tidemark.client.reassign;

import io.tidemark.model.PartitionMove;
import io.tidemark.model.ReassignmentStatus;
import io.tidemark.model.TopicPartition;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/**
 * Moves for a person to review before they are applied.
 *
 * @param clusterId of the cluster that it was made for
 * @param moves in the order in which they begin, one for a partition at most
 * @param unsatisfiable partitions that the goal concerns and that cannot reach it
 * @param deferred how many further moves the goal needs beyond the plan's limits
 */
public record Plan(String clusterId, List<Move> moves, List<Problem> unsatisfiable, int deferred) {
    public Plan {
        moves = List.copyOf(moves);
        unsatisfiable = List.copyOf(unsatisfiable);
    }

    /**
     * A move and its cost.
     *
     * @param sizeBytes of one copy
     * @param reason why it is in the plan, for people
     */
    public record Move(PartitionMove move, long sizeBytes, String reason) {
        /** What all its new replicas copy. */
        public long copyBytes() {
            return sizeBytes * move.adding().size();
        }
    }

    /** What is wrong with a partition, for people. */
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

    /** What all new replicas copy. */
    public long copyBytes() {
        return moves.stream().mapToLong(Move::copyBytes).sum();
    }

    /** This with the moves that fit the limits. Any part of a plan is valid: no move counts on the room that another frees. */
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
