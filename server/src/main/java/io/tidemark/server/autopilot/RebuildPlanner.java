package io.tidemark.server.autopilot;

import io.tidemark.client.reassign.Plan;
import io.tidemark.coordination.internal.AutopilotView;
import io.tidemark.model.AutopilotStatus.Duty;
import io.tidemark.model.ReassignmentStatus;
import io.tidemark.model.SafetyRule;
import io.tidemark.model.TopicPartition;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/** Replaces the replicas of brokers that are gone. It needs no history, and moves pinned and resting partitions too. */
record RebuildPlanner(MoveLimits limits) implements DutyPlanner {
    @Override
    public Duty duty() {
        return Duty.REBUILD;
    }

    @Override
    public Advice advise(Reading reading) {
        AutopilotView view = reading.view();
        SortedMap<Integer, Integer> held = new TreeMap<>();
        if (!view.down().isEmpty() || !view.gone().isEmpty()) {
            reading.layout()
                    .partitions()
                    .values()
                    .forEach(partition -> partition.state().replicas().forEach(id -> held.merge(id, 1, Integer::sum)));
        }
        String limit = AdviceParts.time(view.settings().gone());
        List<String> gone = new ArrayList<>();
        List<String> down = new ArrayList<>();
        held.forEach((id, replicas) -> {
            Duration time = view.down().get(id);
            if (view.gone().contains(id)) {
                gone.add("broker " + id + " has been down for over " + limit + " and holds "
                        + AdviceParts.count(replicas, "replica"));
            } else if (time != null) {
                down.add("broker " + id + " has been down for " + AdviceParts.time(time) + " and is rebuilt after "
                        + limit);
            }
        });
        if (gone.isEmpty()) {
            return AdviceParts.watching(reading, down);
        }
        Plan plan = limits.steps(reading, duty()).rebuild(view.gone());
        return AdviceParts.of(
                AdviceParts.withProblems(
                        plan,
                        Stream.concat(plan.unsatisfiable().stream(), leftOut(reading))
                                .toList()),
                gone,
                "start the broker again, add a broker, or remove the obstacles that are listed");
    }

    /** A new controller counts times afresh, so only a broker's return ends the reason. */
    @Override
    public List<TopicPartition> obsolete(Reading reading, ReassignmentStatus running) {
        return limits.obsolete(
                reading,
                duty(),
                running,
                (move, partition) -> move.removing().stream()
                        .allMatch(id -> !reading.view().down().containsKey(id)
                                && reading.layout().brokers().containsKey(id)
                                // A broker that keeps crashing must not discard the copy at each start.
                                && partition.state().isr().contains(id)));
    }

    @Override
    public boolean replansBlockedMoves() {
        return limits.rules().keeps(SafetyRule.DEAD_TARGET_IS_REPLANNED);
    }

    /** The partitions that were not planned, and that no move will repair. */
    private static Stream<Plan.Problem> leftOut(Reading reading) {
        Set<Integer> gone = reading.view().gone();
        Stream<Plan.Problem> taken = reading.view().runs().stream()
                .filter(run -> run.duty().isEmpty())
                .flatMap(run -> MoveLimits.open(run.status())
                        .filter(move -> !Collections.disjoint(gone, move.to()))
                        .map(move -> new Plan.Problem(
                                move.partition(),
                                "reassignment " + run.status().id() + " waits for a broker that is gone; cancel it")));
        Stream<Plan.Problem> unmeasured = reading.layout().partitions().values().stream()
                .filter(partition ->
                        !Collections.disjoint(gone, partition.state().replicas())
                                && partition.movedBy().isEmpty()
                                && !partition.state().isOffline()
                                && !MoveLimits.isMeasured(partition))
                .map(partition -> new Plan.Problem(partition.name(), "no replica in sync has reported its size"));
        return Stream.concat(taken, unmeasured);
    }
}
