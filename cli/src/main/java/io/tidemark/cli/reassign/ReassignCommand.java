package io.tidemark.cli.reassign;

import com.google.gson.JsonObject;
import io.tidemark.cli.support.CommandFailure;
import io.tidemark.cli.support.ExitCode;
import io.tidemark.cli.support.Output;
import io.tidemark.cli.support.Pause;
import io.tidemark.client.reassign.ClusterLayout;
import io.tidemark.client.reassign.Plan;
import io.tidemark.client.reassign.PlanCheck;
import io.tidemark.client.reassign.Verification;
import io.tidemark.model.ReassignmentStatus;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code tidemark reassign}. */
@Command(
        name = "reassign",
        description = "Move replicas between brokers.",
        footerHeading = "%nExamples:%n",
        footer = {
            "  tidemark reassign plan add-broker 4 -f plan.json",
            "  tidemark reassign apply -f plan.json --throttle 50MB --wait",
            "  tidemark reassign verify"
        },
        subcommands = {
            PlanCommand.class,
            ReassignCommand.Show.class,
            ReassignCommand.Check.class,
            ReassignCommand.Apply.class,
            ReassignCommand.ListActive.class,
            ReassignCommand.Status.class,
            AlterCommand.Throttle.class,
            AlterCommand.Pause.class,
            AlterCommand.Resume.class,
            AlterCommand.Cancel.class,
            ReassignCommand.Rollback.class,
            ReassignCommand.Verify.class,
            ReassignCommand.History.class
        })
public final class ReassignCommand {
    private static final String OPTIONAL_ID = "reassignment id; default: the only active one, else the newest";

    /** A command that holds a plan file against the cluster. */
    abstract static class OnFile extends SessionCommand {
        @Option(
                names = {"-f", "--file"},
                paramLabel = "FILE",
                required = true,
                description = "plan file, JSON or YAML, in Tidemark's or Kafka's format")
        private Path file = Path.of("");

        @Mixin
        RuleOptions rules = new RuleOptions();

        @Override
        final int run(Session session) {
            ClusterLayout layout = session.layoutForPlanning();
            return run(
                    session,
                    PlanCheck.of(PlanFile.read(file, layout, session.output()::note), layout, rules.rules()),
                    layout);
        }

        abstract int run(Session session, PlanCheck check, ClusterLayout layout);
    }

    @Command(
            name = "show",
            description = "Show a plan's effect on brokers and racks, and its duration.",
            footerHeading = "%nExamples:%n",
            footer = {
                "  tidemark reassign show -f plan.json",
                "  tidemark reassign show -f plan.json --throttle 200MB -o json"
            })
    static final class Show extends OnFile {
        @Mixin
        private ThrottleOption throttle = new ThrottleOption();

        @Override
        int run(Session session, PlanCheck check, ClusterLayout layout) {
            new PlanReport(check, layout, throttle.bytesPerSecond()).print(session.output());
            return ExitCode.OK;
        }
    }

    @Command(
            name = "check",
            description = {
                "Check whether a plan can still be applied.",
                "Exit code 2 if it conflicts with the current cluster state."
            },
            footerHeading = "%nExamples:%n",
            footer = {"  tidemark reassign check -f plan.json", "  tidemark reassign check -f plan.json -o json"})
    static final class Check extends OnFile {
        @Mixin
        private ThrottleOption throttle = new ThrottleOption();

        @Override
        int run(Session session, PlanCheck check, ClusterLayout layout) {
            new PlanReport(check, layout, throttle.bytesPerSecond()).print(session.output());
            session.output()
                    .remark(check.conflicts().isEmpty() ? "the plan can be applied" : "the plan cannot be applied");
            return check.conflicts().isEmpty() ? ExitCode.OK : ExitCode.CHECK_FAILED;
        }
    }

    @Command(
            name = "apply",
            description = {
                "Apply a plan, starting all of its moves or none.",
                "Partitions already at their target are skipped. Prompts on a terminal; otherwise requires --yes."
            },
            footerHeading = "%nExamples:%n",
            footer = {
                "  tidemark reassign apply -f plan.json --throttle 50MB --wait",
                "  tidemark reassign apply -f plan.json --dry-run",
                "  tidemark reassign apply -f plan.json --yes -o name"
            })
    static final class Apply extends OnFile {
        @Mixin
        private Submission submission = new Submission();

        @Mixin
        private Watch watch = new Watch();

        @Override
        int run(Session session, PlanCheck check, ClusterLayout layout) {
            if (check.remaining().moves().isEmpty() && check.conflicts().isEmpty()) {
                submission.report(check, layout).print(session.output());
                return ExitCode.OK;
            }
            if (!submission.approve(session, check, layout, "Replicas will be moved")) {
                return ExitCode.OK;
            }
            Optional<ReassignmentStatus> started = submission.start(session, check.remaining(), rules.rules(), "r-");
            // Without a move left, the second pass reports that there is nothing to do.
            return started.map(status -> Submission.announce(session, status, watch))
                    .orElseGet(() -> run(session));
        }
    }

    @Command(
            name = "list",
            description = "List active reassignments and their owners.",
            footerHeading = "%nExamples:%n",
            footer = {"  tidemark reassign list", "  tidemark reassign list -o name"})
    static final class ListActive extends SessionCommand {
        @Override
        int run(Session session) {
            session.output().list(StatusReport.REASSIGNMENTS, session.active());
            return ExitCode.OK;
        }
    }

    @Command(
            name = "history",
            description = "List recently finished reassignments, oldest first.",
            footerHeading = "%nExamples:%n",
            footer = {"  tidemark reassign history", "  tidemark reassign history -o json"})
    static final class History extends SessionCommand {
        @Override
        int run(Session session) {
            session.output()
                    .list(
                            StatusReport.REASSIGNMENTS,
                            session.reassignments().stream()
                                    .filter(each -> each.state().hasEnded())
                                    .toList());
            return ExitCode.OK;
        }
    }

    @Command(
            name = "status",
            description = {
                "Show each move's step, remaining bytes, rate and ETA.",
                "Exit code with --watch: 0 completed, 1 cancelled, 3 timed out."
            },
            footerHeading = "%nExamples:%n",
            footer = {"  tidemark reassign status --watch", "  tidemark reassign status r-5f3a09c1 --watch -o jsonl"})
    static final class Status extends SessionCommand {
        @Parameters(arity = "0..1", paramLabel = "ID", description = OPTIONAL_ID)
        private @Nullable String id;

        @Mixin
        private Watch watch = new Watch();

        @Override
        int run(Session session) {
            ReassignmentStatus status = session.statusOrLatest(id);
            if (watch.isWanted()) {
                return watch.await(session, status, ReassignmentStatus.State.COMPLETED);
            }
            Watch.look(session, status).print(session.output());
            return ExitCode.OK;
        }
    }

    @Command(
            name = "rollback",
            description = "Plan the reverse of a reassignment, without applying it.",
            footerHeading = "%nExamples:%n",
            footer = {"  tidemark reassign rollback r-5f3a09c1", "  tidemark reassign rollback r-5f3a09c1 -f back.json"
            })
    static final class Rollback extends SessionCommand {
        @Parameters(paramLabel = "ID", description = "id of a finished reassignment")
        private String id = "";

        @Mixin
        private RuleOptions rules = new RuleOptions();

        @Mixin
        private PlanOutput proposal = new PlanOutput();

        @Override
        int run(Session session) {
            ReassignmentStatus status = session.status(id);
            if (!status.state().hasEnded()) {
                throw new CommandFailure(
                        ExitCode.REFUSED,
                        "reassignment " + id + " has not finished",
                        "tidemark reassign cancel " + id + " cancels it");
            }
            ClusterLayout layout = session.layoutForPlanning();
            PlanCheck check = PlanCheck.of(Plan.reverseOf(status, layout.clusterId()), layout, rules.rules());
            return proposal.offer(
                    new Plan(layout.clusterId(), check.remaining().moves(), check.conflicts(), 0),
                    layout,
                    session.output());
        }
    }

    @Command(
            name = "verify",
            description = {
                "Verify that a reassignment has reached its targets.",
                "Changes nothing. Exit code 0: verified; 1: not verified; 2: still running."
            },
            footerHeading = "%nExamples:%n",
            footer = {"  tidemark reassign verify", "  tidemark reassign verify r-5f3a09c1 -o json"})
    static final class Verify extends SessionCommand {
        @Parameters(arity = "0..1", paramLabel = "ID", description = OPTIONAL_ID)
        private @Nullable String id;

        @Override
        int run(Session session) {
            ReassignmentStatus status = session.statusOrLatest(id);
            boolean completed = status.state() == ReassignmentStatus.State.COMPLETED;
            List<Plan.Problem> problems =
                    status.state().hasEnded() ? Verification.problems(status, session.layout()) : List.of();
            if (completed && !problems.isEmpty()) {
                // Brokers hear of the end a moment after the controller.
                Pause.rest(Session.SAMPLE);
                problems = Verification.problems(status, session.layout());
            }
            boolean verified = completed && problems.isEmpty();
            JsonObject json = StatusReport.header(status);
            json.addProperty("verified", verified);
            json.add("problems", PlanFormat.array(problems, PlanFormat::problem));
            if (!session.output().isForPrograms()) {
                PlanReport.table(session.output(), PlanFormat.PROBLEMS, problems);
            }
            session.output()
                    .sentence(
                            json,
                            status.id(),
                            status.id() + " is " + Output.word(status.state())
                                    + (verified
                                            ? ": targets reached and in sync, preferred leaders, no throttle, no old copies"
                                            : ": not verified"));
            if (!status.state().hasEnded()) {
                return ExitCode.CHECK_FAILED;
            }
            return verified ? ExitCode.OK : ExitCode.FAILED;
        }
    }
}
