package io.tidemark.server.autopilot;

import io.tidemark.model.AutopilotStatus.Duty;
import io.tidemark.model.ReassignmentSpec;
import io.tidemark.model.TopicPartition;
import java.util.List;

/** What the autopilot asks of the controller. */
sealed interface Command {
    /** The reassignment's id. */
    String id();

    /** Starts a reassignment. */
    record Start(Duty duty, String reason, ReassignmentSpec spec) implements Command {
        @Override
        public String id() {
            return spec.id();
        }
    }

    /** Cancels some moves. */
    record Cancel(String id, List<TopicPartition> partitions, String reason) implements Command {}

    /** Changes a reassignment's rate. */
    record Throttle(String id, long bytesPerSecond) implements Command {}
}
