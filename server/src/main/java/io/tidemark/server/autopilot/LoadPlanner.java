package io.tidemark.server.autopilot;

import io.tidemark.model.AutopilotStatus.Duty;
import io.tidemark.model.ReassignmentStatus;
import io.tidemark.model.TopicPartition;
import java.time.Duration;
import java.util.List;

/** Evens out the bytes that brokers receive, by exchanging replicas. */
final class LoadPlanner implements DutyPlanner {
    private static final Duration PATIENCE = Duration.ofHours(6);

    private final MoveLimits limits;
    private final TrafficMeans means;
    private final HotBrokers hot;

    LoadPlanner(MoveLimits limits, TrafficMeans means) {
        this.limits = limits;
        this.means = means;
        this.hot = new HotBrokers(means, "receives", PATIENCE);
    }

    @Override
    public Duty duty() {
        return Duty.LOAD;
    }

    @Override
    public Advice advise(Reading reading) {
        return hot.advise(
                reading,
                means.received(),
                due -> limits.steps(reading, duty()).shedLoad(due, means.sent(), means.received()));
    }

    @Override
    public List<TopicPartition> obsolete(Reading reading, ReassignmentStatus running) {
        boolean cooled =
                hot.haveCooled(means.received(), MoveLimits.open(running).flatMap(move -> move.removing().stream()));
        return limits.obsolete(reading, duty(), running, (move, partition) -> cooled);
    }
}
