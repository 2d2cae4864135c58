package io.tidemark.server.autopilot;

import io.tidemark.model.AutopilotStatus.Duty;
import io.tidemark.model.ReassignmentStatus;
import io.tidemark.model.TopicPartition;
import java.time.Duration;
import java.util.List;

/** Evens out the bytes that brokers send, by changing preferred leaders. */
final class LeadersPlanner implements DutyPlanner {
    private static final Duration PATIENCE = Duration.ofMinutes(30);

    private final MoveLimits limits;
    private final TrafficMeans means;
    private final HotBrokers hot;

    LeadersPlanner(MoveLimits limits, TrafficMeans means) {
        this.limits = limits;
        this.means = means;
        this.hot = new HotBrokers(means, "sends", PATIENCE);
    }

    @Override
    public Duty duty() {
        return Duty.LEADERS;
    }

    @Override
    public Advice advise(Reading reading) {
        return hot.advise(
                reading, means.sent(), due -> limits.steps(reading, duty()).shedLeaders(due, means.sent()));
    }

    @Override
    public List<TopicPartition> obsolete(Reading reading, ReassignmentStatus running) {
        boolean cooled = hot.haveCooled(
                means.sent(), MoveLimits.open(running).map(move -> move.from().getFirst()));
        return limits.obsolete(reading, duty(), running, (move, partition) -> cooled);
    }
}
