package io.tidemark.chaos.run;

import io.tidemark.chaos.cluster.Cluster;
import io.tidemark.chaos.model.FaultSpan;
import io.tidemark.chaos.model.GroupPlan;
import io.tidemark.chaos.model.Host;
import io.tidemark.chaos.model.Recording;
import io.tidemark.chaos.nemesis.ActiveFault;
import io.tidemark.chaos.nemesis.Nemesis;
import io.tidemark.chaos.nemesis.Strike;
import io.tidemark.chaos.nemesis.Target;
import io.tidemark.chaos.observe.Observer;
import io.tidemark.chaos.schedule.Condition;
import io.tidemark.chaos.schedule.Fault;
import io.tidemark.chaos.schedule.Round;
import io.tidemark.chaos.schedule.Schedule;
import io.tidemark.chaos.workload.Workload;
import io.tidemark.cli.support.Pause;
import io.tidemark.client.net.Metadata;
import io.tidemark.model.TopicPartition;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/** Strikes and heals the faults of a schedule, on the calling thread, and records what really happened. */
final class SchedulePlayer {
    /** A round waits so long for fresh records: faults on a cluster that takes none would show little. */
    private static final Duration PROGRESS_PATIENCE = Duration.ofSeconds(10);

    private static final String STRIKING = "striking and healing";

    private final Cluster cluster;
    private final Workload workload;
    private final Observer observer;
    private final Recording recording;
    private final Consumer<String> progress;

    /** Where the time went, in nanoseconds. The schedule counts only the rests, and how long the faults hold. */
    private final Map<String, Long> spent = new LinkedHashMap<>();

    private long markNanos;

    private record Struck(Fault fault, List<Host> hosts, ActiveFault active, long beganNanos) {}

    SchedulePlayer(
            Cluster cluster, Workload workload, Observer observer, Recording recording, Consumer<String> progress) {
        this.cluster = cluster;
        this.workload = workload;
        this.observer = observer;
        this.recording = recording;
        this.progress = progress;
    }

    /** Returns with every fault healed. A cluster that does not recover between two rounds fails the run, and ends it. */
    void play(Schedule schedule, List<Round> rounds) {
        markNanos = recording.nowNanos();
        long needed = recording.info().promises().minimum().acknowledgedRecords();
        BooleanSupplier hasEnough = () -> workload.written() >= needed;
        // Producers wait for their acknowledgements, so thin links and a busy machine lower the rate. Faults go on
        // meanwhile: records that were sent in peace would prove nothing.
        if (playUntil(() -> false, schedule, rounds) && !hasEnough.getAsBoolean()) {
            progress.accept(workload.written() + " of " + needed + " records are acknowledged; repeating rounds");
            playUntil(hasEnough, schedule, rounds);
        }
        progress.accept(spent.entrySet().stream()
                .map(each -> Duration.ofNanos(each.getValue()).toSeconds() + " s " + each.getKey())
                .collect(Collectors.joining(", ", "the rounds took ", "")));
    }

    /** Books the time since the last call. */
    private void spent(String how) {
        long nowNanos = recording.nowNanos();
        spent.merge(how, nowNanos - markNanos, Long::sum);
        markNanos = nowNanos;
    }

    /** False if the cluster did not recover. */
    private boolean playUntil(BooleanSupplier isOver, Schedule schedule, List<Round> rounds) {
        long startNanos = recording.nowNanos();
        for (Round round : rounds) {
            if (!recovers(cluster::isUp, "waiting for brokers to start")) {
                return false;
            }
            long wanted = workload.acknowledged() + schedule.recordsPerSecond();
            cluster.await(() -> workload.acknowledged() >= wanted, PROGRESS_PATIENCE);
            spent("waiting for records");
            restUntil(startNanos, round.atMs());
            if (round.fromHealth() && !recovers(cluster::isHealthy, "waiting for replicas")) {
                return false;
            }
            // A late round moves all later ones: to catch up would squeeze out the quiet times.
            startNanos = recording.nowNanos() - Duration.ofMillis(round.atMs()).toNanos();
            playRound(round);
            spent(STRIKING);
            if (isOver.getAsBoolean()) {
                return true;
            }
        }
        restUntil(startNanos, schedule.durationMs());
        return true;
    }

    private boolean recovers(BooleanSupplier condition, String how) {
        Duration patience = Duration.ofMillis(recording.info().promises().recoveryMs());
        boolean recovered = cluster.await(condition, patience);
        spent(how);
        if (!recovered) {
            recording.expectationFailed(
                    "the cluster did not recover within " + patience.toSeconds() + " s between two rounds");
        }
        return recovered;
    }

    private void restUntil(long startNanos, long atMs) {
        Pause.rest(Duration.ofMillis(atMs).minusNanos(recording.nowNanos() - startNanos));
        spent("at rest");
    }

    private void playRound(Round round) {
        Random random = new Random(round.seed());
        List<TopicPartition> partitions = recording.info().workload().partitions();
        TopicPartition partition = partitions.get(random.nextInt(partitions.size()));
        Metadata view = cluster.view();
        List<Struck> latestFirst = new ArrayList<>();
        long previousMs = 0;
        for (long momentMs : round.momentsMs()) {
            spent(STRIKING);
            // Relative, so that a strike that takes long does not shorten the faults.
            Pause.rest(Duration.ofMillis(momentMs - previousMs));
            previousMs = momentMs;
            round.waits().stream()
                    .filter(wait -> wait.atMs() == momentMs)
                    .forEachOrdered(wait -> await(wait.condition(), partition, view));
            spent("under faults");
            latestFirst.stream()
                    .filter(struck -> struck.fault().untilMs() == momentMs)
                    .forEachOrdered(this::heal);
            for (Fault fault : round.faults()) {
                if (fault.fromMs() == momentMs) {
                    List<Host> hosts = fault.target()
                            .resolve(cluster.hosts(fault.nemesis().role()), view, partition, groups(), random);
                    Strike strike =
                            new Strike(cluster, workload, recording, hosts, partition, new Random(random.nextLong()));
                    strike(fault, strike).ifPresent(struck -> {
                        latestFirst.add(0, struck);
                        noteCoordinators(struck, view);
                    });
                }
            }
        }
    }

    private List<GroupPlan> groups() {
        return recording.info().workload().allGroups();
    }

    private void noteCoordinators(Struck struck, Metadata view) {
        for (GroupPlan group : groups()) {
            if (struck.fault().nemesis() != Nemesis.LEADER_TRANSFER
                    && struck.hosts().stream().anyMatch(host -> group.isCoordinator(host, view))) {
                recording.history().note(Recording.COORDINATOR_FAULT + group.name(), List.of());
            }
        }
    }

    /** A condition that does not come fails the run; the round goes on, so that its faults are healed. */
    private void await(Condition condition, TopicPartition partition, Metadata atBeginning) {
        List<TopicPartition> partitions = recording.info().workload().partitions();
        Host leader = Target.LEADER
                .resolve(cluster.brokers(), atBeginning, partition, groups(), new Random(0))
                .getFirst();
        Duration patience = Duration.ofMillis(recording.info().promises().recoveryMs());
        boolean held = observer.awaitSamples(
                samples -> condition.holds(new Condition.Evidence(
                        partitions.indexOf(partition),
                        partitions.size(),
                        leader.id(),
                        cluster.server(leader).pid().isPresent(),
                        samples)),
                patience);
        String outcome = (held ? "seen: " : "not within " + patience.toSeconds() + " s: ") + condition.description();
        progress.accept(outcome);
        if (!held) {
            recording.expectationFailed(outcome);
        }
    }

    private Optional<Struck> strike(Fault fault, Strike strike) {
        long beganNanos = recording.nowNanos();
        Optional<ActiveFault> active = fault.nemesis().strike(strike);
        if (active.isPresent()) {
            recording.struck(fault.nemesis().toString(), strike.hosts());
        } else if (recording.info().promises().minimum().faultsPerMinute() == 0) {
            // A mix has a minimum of faults instead.
            recording.history().note(Recording.LEFT_OUT, List.of(fault.nemesis().toString()));
        }
        String whom = strike.hosts().isEmpty() ? "" : " " + strike.hosts();
        progress.accept(
                fault.nemesis() + whom + ": " + active.map(ActiveFault::detail).orElse("skipped: not possible now"));
        return active.map(effect -> new Struck(fault, strike.hosts(), effect, beganNanos));
    }

    private void heal(Struck struck) {
        Nemesis nemesis = struck.fault().nemesis();
        struck.active().heal().run();
        recording.undone(new FaultSpan(
                nemesis.toString(),
                struck.hosts(),
                struck.active().detail(),
                struck.beganNanos(),
                recording.nowNanos(),
                nemesis.harm()));
        progress.accept("healed " + nemesis);
    }
}
