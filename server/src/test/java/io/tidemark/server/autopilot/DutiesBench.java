package io.tidemark.server.autopilot;

import io.tidemark.client.net.Metadata;
import io.tidemark.client.reassign.ClusterLayout;
import io.tidemark.client.reassign.Plan;
import io.tidemark.coordination.internal.AutopilotView;
import io.tidemark.coordination.internal.AutopilotView.Run;
import io.tidemark.core.runtime.Invariant;
import io.tidemark.model.AutopilotStatus.Duty;
import io.tidemark.model.AutopilotStatus.DutyStatus;
import io.tidemark.model.AutopilotStatus.Hold;
import io.tidemark.model.AutopilotStatus.Mode;
import io.tidemark.model.BrokerReplicas;
import io.tidemark.model.DailyWindow;
import io.tidemark.model.Finding;
import io.tidemark.model.PartitionMove;
import io.tidemark.model.ReassignmentSpec;
import io.tidemark.model.ReassignmentStatus;
import io.tidemark.model.ReassignmentStatus.State;
import io.tidemark.model.ReassignmentStatus.Step;
import io.tidemark.model.TopicId;
import io.tidemark.model.TopicPartition;
import io.tidemark.model.internal.AutopilotSettings;
import io.tidemark.server.autopilot.DutyPlanner.Advice;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** {@link Duties} between scripted planners and a controller that only stores. Each move is of topic t, from broker 1 to 2. */
final class DutiesBench {
    private static final TopicId TOPIC = new TopicId(1, 1);

    final List<Hold> holds = new ArrayList<>();
    final SortedSet<Integer> gone = new TreeSet<>();
    final List<TopicPartition> obsolete = new ArrayList<>();
    final Map<Duty, List<Plan.Problem>> problems = new EnumMap<>(Duty.class);
    final Set<Duty> refused = EnumSet.noneOf(Duty.class);
    final List<Stored> stored = new ArrayList<>();
    final Set<Duty> broken = EnumSet.noneOf(Duty.class);
    final List<Throwable> failures = new ArrayList<>();
    Mode mode = Mode.ON;
    DailyWindow window = DailyWindow.ALWAYS;
    long rate = 1_000;
    long inflowOfAMove;
    long copiedPerRound = 1;
    long wallOffsetMs;
    List<Finding> findings = List.of();
    Duties duties;

    private final Map<Duty, List<Plan.Move>> wanted = new EnumMap<>(Duty.class);
    private final AutopilotFindings health = new AutopilotFindings();
    private Duration now = Duration.ZERO;
    private long copied;

    /** A reassignment, all of whose moves are at one step. */
    static final class Stored {
        final Command.Start start;
        final long atMs;
        State state = State.RUNNING;
        Step step = Step.COPYING;
        long rate;
        boolean throttleFixed;

        Stored(Command.Start start, long atMs) {
            this.start = start;
            this.atMs = atMs;
            rate = start.spec().throttleBytesPerSecond();
        }

        void complete() {
            state = State.COMPLETED;
            step = Step.DONE;
        }

        Run run() {
            ReassignmentSpec spec = start.spec();
            List<ReassignmentStatus.Move> moves = spec.moves().stream()
                    .map(move -> new ReassignmentStatus.Move(move, step, "why"))
                    .toList();
            return new Run(
                    new ReassignmentStatus(spec.id(), spec.owner(), state, rate, 1, 0, spec.window(), atMs, 0, moves),
                    Optional.of(start.duty()),
                    start.reason(),
                    0,
                    throttleFixed);
        }
    }

    private record Scripted(Duty duty, DutiesBench bench) implements DutyPlanner {
        @Override
        public Advice advise(Reading reading) {
            Invariant.check(!bench.broken.contains(duty), "a bug");
            return new Advice(
                    new Plan(
                            "c",
                            bench.wanted.getOrDefault(duty, List.of()),
                            bench.problems.getOrDefault(duty, List.of()),
                            0),
                    "cause",
                    "add a broker");
        }

        @Override
        public List<TopicPartition> obsolete(Reading reading, ReassignmentStatus running) {
            return bench.obsolete;
        }
    }

    DutiesBench() {
        newTerm();
    }

    void newTerm() {
        duties = new Duties(
                Stream.of(Duty.values())
                        .<DutyPlanner>map(duty -> new Scripted(duty, this))
                        .toList(),
                moves -> inflowOfAMove * moves.size(),
                failures::add);
    }

    static TopicPartition t(int number) {
        return new TopicPartition("t", number);
    }

    /** The duty advises these moves until they are started. */
    void want(Duty duty, int... partitions) {
        wanted.put(
                duty,
                IntStream.of(partitions)
                        .mapToObj(number ->
                                new Plan.Move(new PartitionMove(TOPIC, t(number), 0, List.of(1), List.of(2)), 1, ""))
                        .toList());
    }

    /** The commands of so many rounds, a minute apart. The first round of all is at 00:01. */
    List<String> rounds(int count) {
        List<String> sent = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            now = now.plusMinutes(1);
            copied += copiedPerRound;
            duties.decide(new Reading(
                            now.toNanos(),
                            now.toMillis() + wallOffsetMs,
                            view(),
                            layout(),
                            new TreeMap<>(),
                            new TreeSet<>()))
                    .forEach(command -> sent.add(apply(command)));
            findings = health.after(now.toNanos(), view().settings(), duties.statuses(view()));
        }
        return sent;
    }

    DutyStatus status(Duty duty) {
        return duties.statuses(view()).stream()
                .filter(each -> each.duty() == duty)
                .findFirst()
                .orElseThrow();
    }

    AutopilotView view() {
        AutopilotSettings settings = new AutopilotSettings(
                mode, Duration.ofMinutes(15), Duration.ofMinutes(10), 80, rate, window, Duration.ZERO, Duration.ZERO);
        return new AutopilotView(
                7,
                settings,
                holds,
                new TreeMap<>(),
                gone,
                stored.stream().map(Stored::run).toList());
    }

    private String apply(Command command) {
        if (refused.stream().anyMatch(duty -> command.id().contains(DutyReport.word(duty)))) {
            duties.onOutcome(command, Optional.of("no room for t-0"));
            return "refused";
        }
        duties.onOutcome(command, Optional.empty());
        if (command instanceof Command.Start start) {
            stored.add(new Stored(start, now.toMillis()));
            wanted.remove(start.duty());
            return "start " + DutyReport.word(start.duty());
        }
        if (command instanceof Command.Throttle throttle) {
            stored.get(0).rate = throttle.bytesPerSecond();
            return "throttle " + throttle.bytesPerSecond();
        }
        return "cancel " + ((Command.Cancel) command).partitions();
    }

    /** Only the progress of t/0 is visible. */
    private ClusterLayout layout() {
        var state = new Metadata.Partition(0, 1, 0, 0, List.of(1, 2), List.of(1), List.of(), 1, List.of(2), List.of(1));
        var copy =
                new BrokerReplicas.Replica(t(0), "d", BrokerReplicas.Role.FOLLOWER, 0, 0, copied, 0, true, List.of());
        return new ClusterLayout(
                "c",
                new TreeMap<>(),
                new TreeMap<>(Map.of(t(0), new ClusterLayout.Partition(TOPIC, t(0), state, Map.of(2, copy), ""))));
    }
}
