package io.tidemark.server.autopilot;

import io.tidemark.client.reassign.ClusterLayout;
import io.tidemark.client.reassign.Plan;
import io.tidemark.client.reassign.internal.Steps;
import io.tidemark.model.AutopilotStatus.Duty;
import io.tidemark.model.ReassignmentStatus;
import io.tidemark.model.TopicPartition;
import io.tidemark.model.internal.AutopilotSettings;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;

/** Relieves the disks that have been above {@code autopilot.disk.percent} for a settle time. What is on its way out counts as gone. */
final class DiskPlanner implements DutyPlanner {
    private final MoveLimits limits;
    private final DiskSpace disks;
    private final Streaks<String> above = new Streaks<>();
    private final Streaks<String> relieved = new Streaks<>();

    /** The volumes whose relief has begun and not ended, by name. */
    private final Map<String, Volume> due = new HashMap<>();

    DiskPlanner(MoveLimits limits, DiskSpace disks) {
        this.limits = limits;
        this.disks = disks;
    }

    @Override
    public Duty duty() {
        return Duty.DISK;
    }

    @Override
    public Advice advise(Reading reading) {
        AutopilotSettings settings = reading.view().settings();
        int goal = DiskSpace.limitPercent(duty(), settings);
        List<Volume> over = fullerThan(settings.diskPercent());
        track(reading, over, goal);
        List<Volume> full = fullerThan(goal).stream()
                .filter(volume -> due.containsKey(volume.name()))
                .toList();
        if (full.isEmpty()) {
            String consequence = "is relieved if that lasts for " + AdviceParts.time(settings.settle());
            return AdviceParts.watching(reading, describe(reading, over, consequence));
        }
        Map<TopicPartition, List<Integer>> removing = removals(reading);
        List<Steps.Excess> excesses = new ArrayList<>();
        List<Plan.Problem> pinned = new ArrayList<>();
        for (Volume volume : full) {
            List<ClusterLayout.Partition> held = partitionsOn(reading, volume);
            long bytes = volume.bytesAbove(goal) - leavingBytes(held, volume.broker(), removing);
            if (bytes > 0) {
                excesses.add(new Steps.Excess(volume.broker(), volume.directories(), bytes));
                held.stream()
                        .filter(partition ->
                                reading.pinned().contains(partition.name().topic()))
                        .forEach(partition -> pinned.add(new Plan.Problem(partition.name(), "its topic is pinned")));
            }
        }
        List<String> findings = describe(reading, full, "should fall to " + goal + " %");
        if (excesses.isEmpty()) {
            return AdviceParts.watching(reading, findings);
        }
        Plan plan = limits.steps(reading, duty()).relieve(excesses);
        List<Plan.Problem> problems = new ArrayList<>(plan.unsatisfiable());
        if (plan.moves().isEmpty()) {
            pinned.stream().distinct().forEach(problems::add);
        }
        // A disk between the two levels needs no operator.
        return AdviceParts.of(
                AdviceParts.withProblems(plan, Collections.disjoint(over, full) ? List.of() : problems),
                findings,
                "add a broker, enlarge the disk, or shorten a retention");
    }

    @Override
    public List<TopicPartition> obsolete(Reading reading, ReassignmentStatus running) {
        int goal = DiskSpace.limitPercent(duty(), reading.view().settings());
        return limits.obsolete(
                reading,
                duty(),
                running,
                (move, partition) -> move.removing().stream()
                        .allMatch(id -> disks.volumeOf(partition, id)
                                .filter(volume -> volume.bytesAbove(goal) <= 0 && isRelieved(volume, reading))
                                .isPresent()));
    }

    private void track(Reading reading, List<Volume> over, int goal) {
        above.update(over.stream().map(Volume::name).toList(), reading.nanos());
        relieved.update(
                disks.volumes().stream()
                        .filter(volume -> volume.bytesAbove(goal) <= 0)
                        .map(Volume::name)
                        .toList(),
                reading.nanos());
        over.stream()
                .filter(volume ->
                        above.hasLasted(volume.name(), reading.view().settings().settle(), reading.nanos()))
                .forEach(volume -> due.put(volume.name(), volume));
        due.values()
                .removeIf(volume -> isRelieved(volume, reading)
                        || !reading.layout().brokers().containsKey(volume.broker()));
    }

    /** It takes two readings: one that meets a deletion counts its bytes as both free and about to be freed. */
    private boolean isRelieved(Volume volume, Reading reading) {
        return relieved.hasLasted(volume.name(), Duration.ofNanos(1), reading.nanos());
    }

    /** The fullest first. */
    private List<Volume> fullerThan(int percent) {
        return disks.volumes().stream()
                .filter(volume -> volume.bytesAbove(percent) > 0)
                .sorted(Comparator.comparingLong(volume -> -percentOf(volume)))
                .toList();
    }

    /** The brokers that each partition is leaving. Another's reassignment counts only while it runs. */
    private Map<TopicPartition, List<Integer>> removals(Reading reading) {
        Map<TopicPartition, List<Integer>> removing = new HashMap<>();
        reading.view().runs().stream()
                .filter(run -> run.status().state() == ReassignmentStatus.State.RUNNING
                        || run.duty().equals(Optional.of(duty())))
                .flatMap(run -> ClusterLayout.unfinished(run.status()))
                .forEach(move -> removing.put(move.partition(), move.removing()));
        return removing;
    }

    private static long leavingBytes(
            List<ClusterLayout.Partition> held, int broker, Map<TopicPartition, List<Integer>> removing) {
        return held.stream()
                .filter(partition ->
                        removing.getOrDefault(partition.name(), List.of()).contains(broker)
                                // A move may have ended since the broker's report.
                                || !partition.state().replicas().contains(broker))
                .mapToLong(partition -> DiskSpace.sizeOn(partition, broker))
                .sum();
    }

    private static List<ClusterLayout.Partition> partitionsOn(Reading reading, Volume volume) {
        return Objects.requireNonNull(reading.reports().get(volume.broker())).replicas().stream()
                .filter(copy -> volume.directories().contains(copy.directory()))
                .flatMap(copy -> Stream.ofNullable(reading.layout().partitions().get(copy.partition())))
                .toList();
    }

    /** Also names the live brokers without a report, whose disks may be just as full. */
    private static List<String> describe(Reading reading, List<Volume> volumes, String consequence) {
        Stream<String> full = volumes.stream()
                .map(volume -> volume.name() + " is " + percentOf(volume) + " % full and " + consequence);
        Stream<String> unknown = reading.layout().brokers().keySet().stream()
                .filter(id -> !reading.reports().containsKey(id))
                .map(id -> "broker " + id + " has not reported its disks");
        return Stream.concat(full, unknown).toList();
    }

    private static long percentOf(Volume volume) {
        return (long) Math.ceil(100.0 * volume.usedBytes() / volume.totalBytes());
    }
}
