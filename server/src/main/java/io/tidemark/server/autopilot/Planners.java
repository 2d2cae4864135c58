package io.tidemark.server.autopilot;

import io.tidemark.model.AutopilotStatus.Duty;
import io.tidemark.model.PartitionMove;
import io.tidemark.model.SafetyRules;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The planners of all duties, and what they remember of one controller term. Pure; not thread-safe. */
final class Planners {
    /** The most moves that one broker sends or receives at once, as {@link #inflow} assumes. */
    static final int MOVES_PER_BROKER = 10;

    private final TrafficMeans traffic;
    private final DiskSpace disks;
    private final Rests rests = new Rests();
    private final MoveLimits limits;
    private final List<DutyPlanner> all;
    private @Nullable Reading last;

    Planners(SafetyRules rules) {
        traffic = new TrafficMeans(rules);
        disks = new DiskSpace(rules);
        limits = new MoveLimits(disks, rests, rules);
        all = List.of(
                new RebuildPlanner(limits),
                new DiskPlanner(limits, disks),
                new RacksPlanner(limits),
                new LeadersPlanner(limits, traffic),
                new FillPlanner(limits, traffic),
                new LoadPlanner(limits, traffic));
    }

    /** One for each duty, the most urgent first. */
    List<DutyPlanner> all() {
        return all;
    }

    /** Called once for each reading, before any planner gets it. */
    void observe(Reading reading) {
        last = reading;
        traffic.observe(reading);
        disks.observe(reading);
        rests.observe(reading);
    }

    /** The bytes per second that the busiest broker must copy just to keep up with producers; 0 until there are two readings. */
    long inflow(List<PartitionMove> moves) {
        return last == null ? 0 : limits.steps(last, Duty.REBUILD).inflow(moves, MOVES_PER_BROKER, traffic::inflow);
    }
}
