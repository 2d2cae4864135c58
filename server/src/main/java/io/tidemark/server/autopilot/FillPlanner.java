package io.tidemark.server.autopilot;

import io.tidemark.client.reassign.ClusterLayout;
import io.tidemark.client.reassign.Plan;
import io.tidemark.model.AutopilotStatus.Duty;
import io.tidemark.model.ReassignmentStatus;
import io.tidemark.model.TopicPartition;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/** Gives the brokers that have few replicas their share of each topic. It needs no history of traffic. */
final class FillPlanner implements DutyPlanner {
    /** A fill begins below this share of the mean. Each plan aims at the mean. */
    private static final double FEW = 0.8;

    /** Further plans follow until the broker has this share. */
    private static final double ENOUGH = 0.9;

    private final MoveLimits limits;
    private final TrafficMeans means;
    private final Set<Integer> filling = new TreeSet<>();

    /** The replicas of each broker that is ready, without those that are being copied. */
    private record Counts(Map<Integer, Integer> byBroker, double mean) {
        static Counts of(Reading reading) {
            ClusterLayout layout = reading.layout();
            Map<Integer, Integer> counts = new HashMap<>();
            layout.brokers().values().stream()
                    .filter(broker -> broker.availability() == ClusterLayout.Availability.READY)
                    .forEach(broker -> counts.put(broker.id(), 0));
            for (ClusterLayout.Partition partition : layout.partitions().values()) {
                partition.state().replicas().forEach(id -> counts.computeIfPresent(id, (key, count) -> count + 1));
                partition.state().adding().forEach(id -> counts.computeIfPresent(id, (key, count) -> count - 1));
            }
            // The small half of an exchange ends first. A fill for that imbalance would cancel the large half's copy.
            reading.view().runs().stream()
                    .filter(run -> run.duty().equals(Optional.of(Duty.LOAD)))
                    .flatMap(run -> MoveLimits.open(run.status()))
                    .forEach(move -> {
                        move.adding().forEach(id -> counts.computeIfPresent(id, (key, count) -> count + 1));
                        move.removing().forEach(id -> counts.computeIfPresent(id, (key, count) -> count - 1));
                    });
            return new Counts(
                    counts,
                    counts.values().stream().mapToInt(count -> count).average().orElse(0));
        }

        int on(int broker) {
            return byBroker.getOrDefault(broker, 0);
        }

        /** A move between brokers that differ by one replica evens out nothing. */
        boolean isBelow(int broker, double share) {
            return on(broker) < share * mean && Collections.max(byBroker.values()) - on(broker) > 1;
        }
    }

    FillPlanner(MoveLimits limits, TrafficMeans means) {
        this.limits = limits;
        this.means = means;
    }

    @Override
    public Duty duty() {
        return Duty.FILL;
    }

    @Override
    public Advice advise(Reading reading) {
        Counts counts = Counts.of(reading);
        counts.byBroker().keySet().stream()
                .filter(id -> counts.isBelow(id, FEW))
                .forEach(filling::add);
        filling.removeIf(id -> !reading.layout().brokers().containsKey(id) || !counts.isBelow(id, ENOUGH));
        Set<Integer> due = new TreeSet<>(filling);
        due.retainAll(counts.byBroker().keySet());
        List<String> findings = due.stream()
                .map(id -> "broker " + id + " has " + AdviceParts.count(counts.on(id), "replica")
                        + " against a mean of " + String.format(Locale.ROOT, "%.1f", counts.mean()))
                .toList();
        // A plan would not count the replicas that queued moves bring.
        reading.view().runs().stream()
                .flatMap(run -> MoveLimits.open(run.status()))
                .forEach(move -> move.adding().forEach(due::remove));
        if (due.isEmpty()) {
            return AdviceParts.watching(reading, findings);
        }
        Plan plan = limits.steps(reading, duty()).fill(due, means.sent(), means.received());
        String ending = plan.moves().isEmpty() ? ", but no replica may move there now" : "";
        return AdviceParts.of(
                plan,
                findings.stream().map(finding -> finding + ending).toList(),
                "make room on the broker; its disk counts with its highest use in "
                        + AdviceParts.time(reading.view().settings().scaled(TrafficMeans.DAY)));
    }

    @Override
    public List<TopicPartition> obsolete(Reading reading, ReassignmentStatus running) {
        Counts counts = Counts.of(reading);
        // Without one broker's report the mean is another.
        boolean complete = reading.reports()
                .keySet()
                .containsAll(reading.layout().brokers().keySet());
        return limits.obsolete(
                reading,
                duty(),
                running,
                (move, partition) -> complete && move.adding().stream().allMatch(id -> counts.on(id) >= counts.mean()));
    }
}
