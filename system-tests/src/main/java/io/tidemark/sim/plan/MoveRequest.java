package io.tidemark.sim.plan;

import io.tidemark.model.ReassignmentAction;
import io.tidemark.model.ReassignmentSpec;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;

/** What an operator asks about the replicas of the partition that faults aim at. */
public sealed interface MoveRequest extends SimFault {
    @Override
    default FaultFamily family() {
        return FaultFamily.REASSIGNMENT;
    }

    /**
     * @param to brokers in order of preference
     * @param bytesPerSecond the throttle; 0 for none
     */
    record Reassign(List<Integer> to, int bytesPerSecond) implements MoveRequest {
        public Reassign {
            to = List.copyOf(to);
        }

        @Override
        public String text() {
            return "reassign " + to.stream().map(Object::toString).collect(Collectors.joining(" ")) + " throttle "
                    + bytesPerSecond;
        }
    }

    /** What is done to the reassignment that is under way, if one is. */
    enum Alter implements MoveRequest {
        CANCEL,
        PAUSE,
        HARD_PAUSE,
        RESUME,
        UNTHROTTLE;

        /** What the controller is asked for. */
        public ReassignmentAction action() {
            return switch (this) {
                case CANCEL -> new ReassignmentAction.Cancel();
                case PAUSE -> new ReassignmentAction.Pause();
                case HARD_PAUSE -> new ReassignmentAction.HardPause();
                case RESUME -> new ReassignmentAction.Resume();
                case UNTHROTTLE -> new ReassignmentAction.Throttle(ReassignmentSpec.UNTHROTTLED);
            };
        }

        String word() {
            return name().toLowerCase(Locale.ROOT).replace('_', '-');
        }

        @Override
        public String text() {
            return "reassignment " + word();
        }
    }
}
