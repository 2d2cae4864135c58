package io.tidemark.server.autopilot;

import io.tidemark.client.reassign.ClusterLayout;
import io.tidemark.client.reassign.Plan;
import io.tidemark.model.AutopilotStatus.Duty;
import io.tidemark.model.ReassignmentStatus;
import io.tidemark.model.TopicPartition;
import java.util.List;
import java.util.stream.Stream;

/** Spreads the partitions that could be in more racks. */
record RacksPlanner(MoveLimits limits) implements DutyPlanner {
    @Override
    public Duty duty() {
        return Duty.RACKS;
    }

    @Override
    public Advice advise(Reading reading) {
        Plan plan = limits.steps(reading, duty()).repairRacks();
        int narrow = plan.moves().size() + plan.unsatisfiable().size() + plan.deferred();
        return AdviceParts.of(
                plan,
                narrow == 0 ? List.of() : List.of(AdviceParts.count(narrow, "partition") + " could be in more racks"),
                "add a broker or disk space in the racks that they lack");
    }

    /** A broker may have come back in another rack. */
    @Override
    public List<TopicPartition> obsolete(Reading reading, ReassignmentStatus running) {
        ClusterLayout layout = reading.layout();
        return limits.obsolete(
                reading,
                duty(),
                running,
                (move, partition) -> layout.brokers().keySet().containsAll(move.to())
                        && racks(layout, move.to()) <= racks(layout, move.from()));
    }

    private static long racks(ClusterLayout layout, List<Integer> brokers) {
        return brokers.stream()
                .flatMap(id -> Stream.ofNullable(layout.brokers().get(id)))
                .map(ClusterLayout.Broker::rack)
                .filter(rack -> !rack.isEmpty())
                .distinct()
                .count();
    }
}
