package io.tidemark.server.autopilot;

import io.tidemark.client.reassign.ClusterLayout;
import io.tidemark.client.reassign.Plan;
import io.tidemark.model.AutopilotStatus.Duty;
import io.tidemark.model.ReassignmentStatus;
import io.tidemark.model.TopicPartition;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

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
        long pinned = narrowAndPinned(reading);
        List<String> findings = new ArrayList<>();
        if (narrow > 0) {
            findings.add(AdviceParts.count(narrow, "partition") + " could be in more racks");
        }
        if (pinned > 0) {
            findings.add("autopilot.pinned keeps " + AdviceParts.count(pinned, "partition") + " in too few racks");
        }
        return AdviceParts.of(plan, findings, "add a broker or disk space in the racks that they lack");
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
                        && layout.racksOf(move.to()) <= layout.racksOf(move.from()));
    }

    /** This need not be the operator's choice: a rebuild moves pinned partitions too, if need be into a rack that they have. */
    private static long narrowAndPinned(Reading reading) {
        ClusterLayout layout = reading.layout();
        Set<Integer> live = layout.brokers().keySet();
        int all = layout.racksOf(live);
        return layout.partitions().values().stream()
                .filter(partition -> reading.pinned().contains(partition.name().topic()))
                .filter(partition -> !partition.state().isReassigning())
                .map(partition -> partition.state().replicas())
                .filter(ids -> all > 1 && live.containsAll(ids) && layout.racksOf(ids) < Math.min(all, ids.size()))
                .count();
    }
}
