package io.tidemark.coordination.internal;

import io.tidemark.model.AutopilotStatus.Duty;
import io.tidemark.model.ReassignmentSpec;
import io.tidemark.model.TopicPartition;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * The autopilot's requests to the controller in its own broker. Thread-safe; callbacks run on the controller's loop, once, and receive
 * the reason of a refusal or nothing. A request with another controller epoch than the current one is refused.
 */
public interface AutopilotControl {
    /** Empty while this broker is not the controller, or has not loaded its state. */
    void view(Consumer<Optional<AutopilotView>> result);

    /** Starts a reassignment, unless the mode or a hold forbids the duty. The controller keeps it waiting under later holds. */
    void start(
            int controllerEpoch, Duty duty, String reason, ReassignmentSpec spec, Consumer<Optional<String>> refusal);

    /** Cancels those of the moves that are open. A repair whose new replica is in sync ends on its target instead (I21). */
    void cancel(int controllerEpoch, String id, List<TopicPartition> partitions, Consumer<Optional<String>> refusal);

    /** Changes the rate of one of the autopilot's reassignments. */
    void throttle(int controllerEpoch, String id, long bytesPerSecond, Consumer<Optional<String>> refusal);
}
