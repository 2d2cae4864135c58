package io.tidemark.server.autopilot;

import io.tidemark.client.reassign.Plan;
import io.tidemark.coordination.internal.AutopilotView;
import io.tidemark.model.AutopilotStatus.Duty;
import io.tidemark.model.AutopilotStatus.DutyStatus;
import io.tidemark.model.AutopilotStatus.Hold;
import io.tidemark.model.AutopilotStatus.Mode;
import io.tidemark.model.AutopilotStatus.Obstacle;
import io.tidemark.model.AutopilotStatus.State;
import io.tidemark.model.ReassignmentStatus;
import io.tidemark.model.ReassignmentStatus.Step;
import io.tidemark.model.TopicPartition;
import io.tidemark.server.autopilot.DutyPlanner.Advice;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Tells an operator how one duty stands, and what to do about it. Only obstacles name topics. Pure. */
record DutyReport(Duty duty, Advice advice, AutopilotView view) {
    static final int MAX_OBSTACLES = 20;

    private record Standing(State state, String detail, String remedy) {}

    /**
     * The duty's status.
     *
     * @param runs its open reassignments
     * @param delay what a new one would wait for, apart from holds
     * @param refusal why the controller keeps refusing to start one
     */
    DutyStatus status(List<OpenRun> runs, Optional<String> delay, Optional<String> refusal) {
        Optional<OpenRun> shown = runs.stream()
                .filter(OpenRun::isStalled)
                .findFirst()
                .or(() -> runs.stream().findFirst());
        Standing standing = shown.map(this::ofRun).orElseGet(() -> ofAdvice(delay, refusal.isPresent()));
        String cause = shown.map(OpenRun::reason).orElse(advice.reason());
        List<ReassignmentStatus.Move> open =
                runs.stream().flatMap(run -> OpenRun.openMoves(run.status())).toList();
        Stream<Obstacle> blocked = open.stream()
                .filter(each -> each.step() == Step.BLOCKED)
                .map(each -> obstacle(each.move().partition(), each.reason()));
        Stream<Obstacle> unplaced =
                advice.plan().unsatisfiable().stream().map(each -> obstacle(each.partition(), each.reason()));
        long all = open.stream().filter(each -> each.step() == Step.BLOCKED).count()
                + advice.plan().unsatisfiable().size();
        String more = all > MAX_OBSTACLES ? all + " obstacles, of which the first are listed" : "";
        return new DutyStatus(
                duty,
                standing.state(),
                Stream.of(cause, standing.detail(), more)
                        .filter(text -> !text.isEmpty())
                        .collect(Collectors.joining("; ")),
                standing.remedy(),
                runs.isEmpty() ? advice.plan().moves().size() : open.size(),
                Stream.concat(
                                refusal.map(why -> new Obstacle("", "the controller says: " + why)).stream(),
                                Stream.concat(blocked, unplaced))
                        .limit(MAX_OBSTACLES)
                        .toList());
    }

    private static Obstacle obstacle(TopicPartition partition, String reason) {
        return new Obstacle(partition.topic(), partition.topic() + "/" + partition.partition() + ": " + reason);
    }

    private Standing ofRun(OpenRun run) {
        ReassignmentStatus status = run.status();
        String name = "reassignment " + status.id();
        if (OpenRun.isPaused(status)) {
            return new Standing(
                    State.HELD, "an operator has paused " + name, "tidemark reassign resume " + status.id());
        }
        if (status.state() == ReassignmentStatus.State.WAITING) {
            String window = status.window().isAlways()
                    ? ""
                    : " for autopilot.window, " + status.window().text() + " UTC";
            return held().orElseGet(() -> new Standing(State.HELD, name + " waits" + window, ""));
        }
        return run.isStalled()
                ? new Standing(State.STUCK, name + " makes no progress", "tidemark reassign status " + status.id())
                : new Standing(State.RUNNING, name, advice.remedy());
    }

    private Standing ofAdvice(Optional<String> delay, boolean isRefused) {
        Plan plan = advice.plan();
        if (plan.moves().isEmpty()) {
            return plan.unsatisfiable().isEmpty()
                    ? new Standing(State.FINE, "", "")
                    : held().orElseGet(() -> new Standing(State.STUCK, "", advice.remedy()));
        }
        if (!view.settings().mode().runs(duty)) {
            return new Standing(
                    State.ADVISED,
                    "",
                    "tidemark config set cluster autopilot.mode=" + word(duty.isRepair() ? Mode.REPAIR : Mode.ON));
        }
        return held().orElseGet(() -> isRefused
                ? new Standing(State.STUCK, "the controller refuses its moves", "")
                : new Standing(State.HELD, delay.orElse("it waits for the next reading"), ""));
    }

    private Optional<Standing> held() {
        return holdOf(duty, view).map(hold -> new Standing(State.HELD, "held: " + hold.reason(), hold.remedy()));
    }

    static Optional<Hold> holdOf(Duty duty, AutopilotView view) {
        return view.holds().stream().filter(hold -> hold.stops(duty)).findFirst();
    }

    static String word(Enum<?> constant) {
        return constant.name().toLowerCase(Locale.ROOT);
    }
}
