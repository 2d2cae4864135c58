package io.tidemark.server.autopilot;

import io.tidemark.client.reassign.Plan;
import io.tidemark.model.AutopilotStatus.Duty;
import io.tidemark.model.ReassignmentStatus;
import io.tidemark.model.TopicPartition;
import java.util.List;

/** Finds the moves of one duty, whatever the mode and the holds. An instance serves one controller term. Pure. */
interface DutyPlanner {
    Duty duty();

    /** Called once for each reading, in order. Leaves out the partitions that a reassignment moves. */
    Advice advise(Reading reading);

    /** The open moves of this duty's reassignment whose reason has ended, or whose receiver is gone or too full. */
    List<TopicPartition> obsolete(Reading reading, ReassignmentStatus running);

    /** Whether moves that are blocked for long are cancelled and planned again. */
    default boolean replansBlockedMoves() {
        return true;
    }

    /**
     * What a duty would do now.
     *
     * @param plan without moves and problems if nothing is due
     * @param reason with the figures; without moves, what is being watched, or empty
     * @param remedy what an operator can do about the plan's problems, or empty
     */
    record Advice(Plan plan, String reason, String remedy) {}
}
