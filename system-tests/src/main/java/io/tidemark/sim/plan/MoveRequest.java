package io.tidemark.sim.plan;

import io.tidemark.model.BrokerAction;
import io.tidemark.model.ReassignmentAction;
import io.tidemark.model.ReassignmentSpec;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;

/** What an operator asks about where replicas and leaders are. */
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

    /** As {@code each}, but for all partitions, one after the other, and not only the one that faults aim at. */
    record ReassignAll(Reassign each) implements MoveRequest {
        @Override
        public String text() {
            return each.text().replace("reassign", "reassign-all");
        }
    }

    /** Drains or undrains a broker. */
    record AlterBroker(BrokerAction action, int brokerId) implements MoveRequest {
        @Override
        public String text() {
            return action.name().toLowerCase(Locale.ROOT) + " " + brokerId;
        }
    }

    /** Requests without an argument. */
    enum Plain implements MoveRequest {
        ADD_PARTITION,
        ELECT_PREFERRED,
        RESIGN;

        @Override
        public String text() {
            return name().toLowerCase(Locale.ROOT).replace('_', '-');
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
