package io.tidemark.sim.autopilot;

import io.tidemark.model.AutopilotStatus.Duty;
import io.tidemark.model.PartitionMove;
import io.tidemark.model.TopicPartition;
import java.util.Optional;

/**
 * One move of a reassignment, as ZooKeeper has it.
 *
 * @param duty empty for an operator's
 * @param mark its letter in the header
 */
record StoredMove(String reassignment, Optional<Duty> duty, PartitionMove move, char mark) {
    TopicPartition partition() {
        return move.partition();
    }

    boolean isOpen() {
        return mark == '.' || mark == 'c';
    }

    boolean isDone() {
        return mark == 'D';
    }

    boolean isOf(Duty wanted) {
        return duty.equals(Optional.of(wanted));
    }

    boolean isRepair() {
        return duty.filter(Duty::isRepair).isPresent();
    }

    @Override
    public String toString() {
        return "the move of " + partition() + " from " + move.from() + " to " + move.to() + " in " + reassignment;
    }
}
