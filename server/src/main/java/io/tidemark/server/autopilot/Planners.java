package io.tidemark.server.autopilot;

import io.tidemark.client.reassign.ClusterLayout;
import io.tidemark.model.AutopilotStatus.Duty;
import io.tidemark.model.PartitionMove;
import io.tidemark.model.SafetyRules;
import io.tidemark.model.TopicPartition;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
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
    private final Map<TopicPartition, Sighting> earlier = new LinkedHashMap<>();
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
        Map<TopicPartition, ClusterLayout.Partition> partitions =
                reading.layout().partitions();
        earlier.entrySet().removeIf(each -> !each.getValue().isOf(partitions.get(each.getKey())));
        traffic.observe(reading, earlier);
        disks.observe(reading, earlier);
        rests.observe(reading, earlier);
        partitions.forEach((name, partition) -> earlier.put(name, new Sighting(partition)));
    }

    /** Lets go of the reading once all is decided, so that two are never in the heap together. */
    void release() {
        last = null;
    }

    /** The bytes per second that the busiest broker must copy just to keep up with producers; 0 until there are two readings. */
    long inflow(List<PartitionMove> moves) {
        return limits.steps(Objects.requireNonNull(last, "no reading"), Duty.REBUILD)
                .inflow(moves, MOVES_PER_BROKER, traffic::inflow);
    }
}
