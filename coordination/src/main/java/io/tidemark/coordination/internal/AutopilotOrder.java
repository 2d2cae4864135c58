package io.tidemark.coordination.internal;

import io.tidemark.model.AutopilotStatus.Duty;
import io.tidemark.model.ReassignmentSpec;
import io.tidemark.model.TopicPartition;
import java.util.List;

/** A change that {@link AutopilotControl} asks of the controller. */
public sealed interface AutopilotOrder {
    /** Of the reassignment. */
    String id();

    /** @param nowMs wall time */
    record Start(Duty duty, String reason, ReassignmentSpec spec, long nowMs) implements AutopilotOrder {
        @Override
        public String id() {
            return spec.id();
        }
    }

    /** Cancels the open moves of these partitions. */
    record Cancel(String id, List<TopicPartition> partitions) implements AutopilotOrder {
        public Cancel {
            partitions = List.copyOf(partitions);
        }
    }

    /** Changes the rate, unless an operator has set one. */
    record Throttle(String id, long bytesPerSecond) implements AutopilotOrder {}
}
