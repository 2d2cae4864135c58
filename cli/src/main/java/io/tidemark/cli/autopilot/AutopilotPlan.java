package io.tidemark.cli.autopilot;

import io.tidemark.cli.reassign.Layouts;
import io.tidemark.cli.reassign.PlanOutput;
import io.tidemark.cli.support.ClusterOptions;
import io.tidemark.cli.support.CommandFailure;
import io.tidemark.cli.support.ExitCode;
import io.tidemark.cli.support.Output;
import io.tidemark.cli.support.OutputOption;
import io.tidemark.client.admin.Admin;
import io.tidemark.client.reassign.ClusterLayout;
import io.tidemark.client.reassign.Plan;
import io.tidemark.model.AutopilotStatus;
import io.tidemark.model.AutopilotStatus.DutyStatus;
import io.tidemark.model.AutopilotStatus.Hold;
import io.tidemark.model.AutopilotStatus.Mode;
import io.tidemark.model.AutopilotStatus.State;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** {@code tidemark autopilot plan}. */
@Command(
        name = "plan",
        description = {
            "Show the autopilot's advice as a plan for tidemark reassign apply.",
            "The plan has the moves of the most urgent duty that has any. Nothing is moved.",
            "Exit code 2 if a duty is stuck; 1 if the autopilot is off, or has not read the cluster yet."
        },
        footerHeading = "%nExamples:%n",
        footer = {"  tidemark autopilot plan", "  tidemark autopilot plan -f plan.json"})
final class AutopilotPlan implements Callable<Integer> {
    private static final String WHAT = "cannot read the autopilot's advice";

    @Mixin
    private ClusterOptions cluster = new ClusterOptions();

    @Mixin
    private OutputOption output = new OutputOption();

    @Mixin
    private PlanOutput planOutput = new PlanOutput();

    @Override
    public Integer call() throws IOException {
        try {
            return cluster.talk(this::run);
        } catch (UncheckedIOException e) {
            throw e.getCause();
        }
    }

    private int run(Admin admin) {
        AutopilotStatus status = cluster.answer(WHAT, admin.describeAutopilot(true));
        requireAdvice(status);
        ClusterLayout layout = Layouts.read(
                admin, cluster.answer(WHAT, admin.describeCluster()), cluster.answer(WHAT, admin.listReassignments()));
        Output out = output.output();
        Plan plan = current(status, layout);
        if (plan.moves().size() < status.plan().size()) {
            out.note("left out " + (status.plan().size() - plan.moves().size()) + " of "
                    + status.plan().size() + " moves: their partitions are moving, or have changed since the advice");
        }
        warnings(status).forEach(out::note);
        return Math.max(planOutput.offer(plan, layout, out), AutopilotReport.exitCode(status));
    }

    /** An empty plan would say that all is well. */
    static void requireAdvice(AutopilotStatus status) {
        if (status.mode() == Mode.OFF) {
            throw new CommandFailure(
                    ExitCode.FAILED,
                    "the autopilot is off, so it has no advice",
                    "tidemark config set cluster autopilot.mode=advise");
        }
        if (status.readAtMs() == 0) {
            throw new CommandFailure(
                    ExitCode.FAILED,
                    "the autopilot has not read the cluster yet",
                    "try again in a minute, or see tidemark autopilot status");
        }
    }

    /** The advice is as old as the last reading. */
    private static Plan current(AutopilotStatus status, ClusterLayout layout) {
        List<Plan.Move> moves = status.plan().stream()
                .flatMap(advised -> layout
                        .partitionOf(advised.move())
                        .filter(now -> now.movedBy().isEmpty()
                                && now.state().replicas().equals(advised.move().from()))
                        .map(now ->
                                new Plan.Move(now.moveTo(advised.move().to()), advised.sizeBytes(), advised.reason()))
                        .stream())
                .toList();
        return new Plan(layout.clusterId(), moves, List.of(), 0);
    }

    /** No hold stops an operator's reassignment, so whoever applies the plan must know of them. */
    static List<String> warnings(AutopilotStatus status) {
        List<String> lines = new ArrayList<>();
        for (Hold hold : status.holds()) {
            if (status.duties().stream()
                    .filter(duty -> duty.moves() > 0)
                    .limit(1)
                    .anyMatch(duty -> hold.stops(duty.duty()))) {
                lines.add("warning: the autopilot would wait: " + hold.reason());
            }
        }
        for (DutyStatus duty : status.duties()) {
            if (duty.state() == State.RUNNING) {
                lines.add(Output.word(duty.duty()) + " is running; its open moves are in tidemark reassign list");
            }
            if (duty.state() == State.STUCK || !duty.obstacles().isEmpty()) {
                lines.add("warning: " + Output.word(duty.duty())
                        + " cannot move all that it should; see tidemark autopilot status");
            }
        }
        return lines;
    }
}
