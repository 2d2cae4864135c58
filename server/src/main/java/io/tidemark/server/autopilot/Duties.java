package io.tidemark.server.autopilot;

import io.tidemark.client.reassign.Plan;
import io.tidemark.coordination.internal.AutopilotView;
import io.tidemark.coordination.internal.AutopilotView.Run;
import io.tidemark.model.AutopilotStatus.AdvisedMove;
import io.tidemark.model.AutopilotStatus.Duty;
import io.tidemark.model.AutopilotStatus.DutyStatus;
import io.tidemark.model.AutopilotStatus.State;
import io.tidemark.model.DailyWindow;
import io.tidemark.model.PartitionMove;
import io.tidemark.model.ReassignmentSpec;
import io.tidemark.model.ReassignmentStatus;
import io.tidemark.model.ReassignmentStatus.Step;
import io.tidemark.model.TopicPartition;
import io.tidemark.server.autopilot.DutyPlanner.Advice;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;

/**
 * Decides, from the planners' advice, which reassignment the autopilot starts and which moves it cancels. An instance serves one
 * controller term. Pure.
 *
 * <p>One reassignment runs at a time, that of the most urgent duty. One that is stalled or cancelled does not count, since it may never end.
 * The controller itself pauses moves under a hold, and cancels those that the mode does not run.
 */
final class Duties {
    static final String OWNER = "autopilot";

    /** So many fit into one ZooKeeper request, even with the longest topic names. */
    static final int MAX_MOVES = 2_000;

    static final int MAX_OPEN_OF_A_DUTY = 3;

    /** A single refusal is usually a race with an election. After this many in a row, the duty tries once in a settle time. */
    static final int MAX_REFUSALS = 3;

    private static final Duration TUNING_PAUSE = Duration.ofHours(1);

    private final List<DutyPlanner> planners;
    private final ToLongFunction<List<PartitionMove>> inflow;
    private final Consumer<Throwable> onFailure;
    private final Map<Duty, DutyStatus> unable = new EnumMap<>(Duty.class);
    private final Map<Duty, Advice> advice = new EnumMap<>(Duty.class);
    private final Map<Duty, Refusal> refusals = new EnumMap<>(Duty.class);
    private final SortedMap<String, OpenRun> open = new TreeMap<>();
    private OptionalLong tunedNanos = OptionalLong.empty();
    private long nanos;
    private long wallMs;

    private record Refusal(int count, long nanos, String reason) {}

    /**
     * @param inflow the bytes per second that producers add to these partitions
     * @param onFailure receives what a planner throws
     */
    Duties(List<DutyPlanner> planners, ToLongFunction<List<PartitionMove>> inflow, Consumer<Throwable> onFailure) {
        this.onFailure = onFailure;
        this.planners = planners;
        this.inflow = inflow;
    }

    /** The commands to send, in order. Report the outcome of each with {@link #onOutcome}. */
    List<Command> decide(Reading reading) {
        nanos = reading.nanos();
        wallMs = reading.wallMs();
        List<Command> commands = new ArrayList<>();
        follow(reading.view());
        recallTuning(reading.view());
        unable.clear();
        planners.forEach(planner -> consult(planner, reading, commands));
        refusals.keySet().removeIf(duty -> movesOf(duty).isEmpty());
        // Advice leaves out the partitions that were moving, so after a cancel the next reading has a better plan.
        if (commands.isEmpty()) {
            Stream.of(Duty.values())
                    .filter(duty -> mayStart(duty, reading.view()))
                    .findFirst()
                    .ifPresent(duty -> commands.addAll(makeWayOrStart(duty, reading)));
        }
        long rate = reading.view().settings().throttleBytesPerSecond();
        open.values().forEach(run -> run.throttle(rate, inflow).ifPresent(commands::add));
        return commands;
    }

    /** @param refusal empty if the controller has carried the command out */
    void onOutcome(Command command, Optional<String> refusal) {
        if (command instanceof Command.Start start && refusal.isPresent()) {
            refusals.merge(
                    start.duty(),
                    new Refusal(1, nanos, refusal.get()),
                    (before, now) -> new Refusal(before.count() + 1, now.nanos(), now.reason()));
        } else if (command instanceof Command.Start start) {
            refusals.remove(start.duty());
            advice.computeIfPresent(start.duty(), (duty, taken) -> remainder(taken));
            tunedNanos = start.duty().isRepair() ? tunedNanos : OptionalLong.of(nanos);
        } else if (command instanceof Command.Cancel cancel && refusal.isPresent()) {
            Optional.ofNullable(open.get(cancel.id())).ifPresent(run -> run.onRefused(cancel));
        }
    }

    /** How each duty stands, by the last advice and a view that shows the effect of the commands. */
    List<DutyStatus> statuses(AutopilotView view) {
        follow(view);
        return Stream.of(Duty.values())
                .map(duty -> new DutyReport(duty, adviceOf(duty), view)
                        .status(
                                runsOf(duty),
                                delay(duty, view),
                                lastingRefusal(duty).map(Refusal::reason)))
                .map(status -> unable.getOrDefault(status.duty(), status))
                .toList();
    }

    /** The advised moves of the first duty that has any. */
    List<AdvisedMove> plan() {
        return Stream.of(Duty.values())
                .map(this::movesOf)
                .filter(moves -> !moves.isEmpty())
                .limit(1)
                .flatMap(List::stream)
                .limit(ReassignmentSpec.MAX_MOVES)
                .map(each -> new AdvisedMove(each.move(), each.sizeBytes(), each.reason()))
                .toList();
    }

    /** The duty has no advice, and is stuck until the next decision. */
    void giveUp(Duty duty, String reason, String remedy) {
        advice.remove(duty);
        unable.put(duty, new DutyStatus(duty, State.STUCK, reason, remedy, 0, List.of()));
    }

    /** A bug in one planner must not stop the other duties. */
    private void consult(DutyPlanner planner, Reading reading, List<Command> commands) {
        try {
            runsOf(planner.duty()).forEach(run -> run.measure(reading));
            advice.put(planner.duty(), planner.advise(reading));
            runsOf(planner.duty()).forEach(run -> commands.addAll(prune(run, planner, reading)));
        } catch (RuntimeException | AssertionError | StackOverflowError e) {
            giveUp(planner.duty(), "its planner has failed", "see the controller's log");
            onFailure.accept(e);
        }
    }

    private void follow(AutopilotView view) {
        SortedSet<String> ids = new TreeSet<>();
        for (Run run : view.runs()) {
            ReassignmentStatus status = run.status();
            if (run.duty().isPresent() && !status.state().hasEnded()) {
                ids.add(status.id());
                open.computeIfAbsent(status.id(), id -> new OpenRun(run.duty().get(), run))
                        .update(run);
            }
        }
        open.keySet().retainAll(ids);
    }

    /** Of an earlier controller's tuning only the wall time is known. A wrong clock can delay the next by one pause at most. */
    private void recallTuning(AutopilotView view) {
        if (tunedNanos.isEmpty()) {
            long pauseMs = view.settings().scaled(TUNING_PAUSE).toMillis();
            tunedNanos = view.runs().stream()
                    .filter(run -> run.duty().filter(duty -> !duty.isRepair()).isPresent())
                    .mapToLong(run -> Math.max(0, wallMs - run.status().acceptedAtMs()))
                    .filter(ageMs -> ageMs < pauseMs)
                    .map(ageMs -> nanos - Duration.ofMillis(ageMs).toNanos())
                    .max();
        }
    }

    private static List<Command> prune(OpenRun run, DutyPlanner planner, Reading reading) {
        AutopilotView view = reading.view();
        Set<TopicPartition> obsolete = new TreeSet<>(planner.obsolete(reading, run.status()));
        List<Optional<Command>> cancels = new ArrayList<>();
        cancels.add(run.cancel(
                each -> obsolete.contains(each.move().partition()),
                "their reason has ended, or a broker of their target is gone or too full"));
        if (run.duty() != Duty.REBUILD && DutyReport.holdOf(Duty.REBUILD, view).isEmpty()) {
            cancels.add(run.cancel(
                    each -> !Collections.disjoint(each.move().from(), view.gone()),
                    "a rebuild needs their partitions"));
        }
        if (!run.status().window().equals(windowOf(run.duty(), view))) {
            cancels.add(run.cancel(each -> true, "autopilot.window has changed"));
        }
        if (run.isStalled()
                && planner.replansBlockedMoves()
                && DutyReport.holdOf(run.duty(), view).isEmpty()) {
            cancels.add(run.cancel(
                    each -> each.step() == Step.BLOCKED || each.step() == Step.QUEUED,
                    "they make no progress, and are planned again"));
        }
        return cancels.stream().flatMap(Optional::stream).toList();
    }

    private boolean mayStart(Duty duty, AutopilotView view) {
        long settleNanos = view.settings().settle().toNanos();
        return view.settings().mode().runs(duty)
                && !movesOf(duty).isEmpty()
                && DutyReport.holdOf(duty, view).isEmpty()
                && delay(duty, view).isEmpty()
                && runsOf(duty).size() < MAX_OPEN_OF_A_DUTY
                && lastingRefusal(duty)
                        .filter(last -> nanos - last.nanos() < settleNanos)
                        .isEmpty();
    }

    /** What the duty waits for, apart from holds. */
    private Optional<String> delay(Duty duty, AutopilotView view) {
        DailyWindow window = windowOf(duty, view);
        if (!window.isOpen(wallMs)) {
            return Optional.of("it waits for autopilot.window, " + window.text() + " UTC");
        }
        Optional<String> ahead = open.values().stream()
                .filter(run -> run.duty().compareTo(duty) <= 0 && run.isInTheWay())
                .findFirst()
                .map(run -> "it waits for reassignment " + run.status().id());
        if (ahead.isPresent() || duty.isRepair() || tunedNanos.isEmpty()) {
            return ahead;
        }
        long leftNanos = view.settings().scaled(TUNING_PAUSE).toNanos() - (nanos - tunedNanos.getAsLong());
        return leftNanos <= 0
                ? Optional.empty()
                : Optional.of("tuning starts again in " + AdviceParts.time(Duration.ofNanos(leftNanos)));
    }

    private List<Command> makeWayOrStart(Duty duty, Reading reading) {
        // A duty that will probably be refused again must not keep cancelling the others.
        List<Command> cancels = open.values().stream()
                .filter(run ->
                        run.duty().compareTo(duty) > 0 && lastingRefusal(duty).isEmpty())
                .flatMap(run -> run.cancel(move -> true, "the duty " + DutyReport.word(duty) + " goes first").stream())
                .toList();
        if (!cancels.isEmpty()) {
            return cancels;
        }
        AutopilotView view = reading.view();
        List<PartitionMove> moves =
                movesOf(duty).stream().limit(MAX_MOVES).map(Plan.Move::move).toList();
        int batch = Math.max(
                Planners.MOVES_PER_BROKER, 2 * reading.layout().brokers().size());
        long rate = view.settings().throttleBytesPerSecond()
                + inflow.applyAsLong(moves.subList(0, Math.min(batch, moves.size())));
        return List.of(new Command.Start(
                duty,
                adviceOf(duty).reason(),
                new ReassignmentSpec(
                        nextId(duty, view),
                        OWNER,
                        rate,
                        batch,
                        Planners.MOVES_PER_BROKER,
                        windowOf(duty, view),
                        moves)));
    }

    /** Counts on from the ids that the controller remembers. */
    private static String nextId(Duty duty, AutopilotView view) {
        long last = view.runs().stream()
                .map(run -> run.status().id())
                .filter(id -> id.matches(OWNER + "-[a-z]+-" + view.controllerEpoch() + "-[0-9]{1,15}"))
                .mapToLong(id -> Long.parseLong(id.substring(id.lastIndexOf('-') + 1)))
                .max()
                .orElse(0);
        return OWNER + "-" + DutyReport.word(duty) + "-" + view.controllerEpoch() + "-" + (last + 1);
    }

    /** Only tuning's copies keep to the window. */
    private static DailyWindow windowOf(Duty duty, AutopilotView view) {
        return duty == Duty.FILL || duty == Duty.LOAD ? view.settings().window() : DailyWindow.ALWAYS;
    }

    private static Advice remainder(Advice taken) {
        Plan plan = taken.plan();
        List<Plan.Move> left = plan.moves().stream().skip(MAX_MOVES).toList();
        return new Advice(
                new Plan(plan.clusterId(), left, plan.unsatisfiable(), plan.deferred()),
                taken.reason(),
                taken.remedy());
    }

    private Optional<Refusal> lastingRefusal(Duty duty) {
        return Optional.ofNullable(refusals.get(duty)).filter(refusal -> refusal.count() >= MAX_REFUSALS);
    }

    private List<OpenRun> runsOf(Duty duty) {
        return open.values().stream().filter(run -> run.duty() == duty).toList();
    }

    private Advice adviceOf(Duty duty) {
        return advice.getOrDefault(duty, new Advice(new Plan("", List.of(), List.of(), 0), "", ""));
    }

    private List<Plan.Move> movesOf(Duty duty) {
        return adviceOf(duty).plan().moves();
    }
}
