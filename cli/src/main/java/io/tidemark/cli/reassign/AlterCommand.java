package io.tidemark.cli.reassign;

import com.google.gson.JsonObject;
import io.tidemark.cli.support.CommandFailure;
import io.tidemark.cli.support.Confirmation;
import io.tidemark.cli.support.DryRun;
import io.tidemark.cli.support.ExitCode;
import io.tidemark.cli.support.Output;
import io.tidemark.cli.support.PartitionName;
import io.tidemark.client.reassign.ClusterLayout;
import io.tidemark.model.ReassignmentAction;
import io.tidemark.model.ReassignmentStatus;
import io.tidemark.model.TopicPartition;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The commands that change a reassignment while it is active. */
abstract class AlterCommand extends SessionCommand {
    @Parameters(index = "0", paramLabel = "ID", description = "reassignment id")
    String id = "";

    @Mixin
    DryRun dryRun = new DryRun();

    /**
     * Carries the action out, unless this is a dry run, and says how the reassignment stands; answers the exit code.
     *
     * @param effect of the action, for people
     */
    final int alter(Session session, ReassignmentStatus before, ReassignmentAction action, String effect) {
        ReassignmentStatus status = session.alter(before.id(), action, dryRun);
        JsonObject json = StatusReport.header(status);
        json.addProperty("changed", !dryRun.isAsked());
        session.output()
                .sentence(
                        json,
                        status.id(),
                        (dryRun.isAsked()
                                        ? "dry run, nothing was changed; without --dry-run: "
                                        : status.id() + " is " + Output.word(status.state()) + ": ")
                                + effect);
        return ExitCode.OK;
    }

    @Command(
            name = "throttle",
            description = "Change the throttle of a reassignment.",
            footerHeading = "%nExamples:%n",
            footer = {"  tidemark reassign throttle r-5f3a09c1 100MB", "  tidemark reassign throttle r-5f3a09c1 none"})
    static final class Throttle extends AlterCommand {
        @Parameters(
                index = "1",
                paramLabel = "RATE",
                description = "rate per broker per second, with a unit (50MB, 400Mbit), or none")
        private String rate = "";

        @Option(
                names = "--force",
                description = "allow a throttle below 1MB or below the partitions' produce rate; default: reject it")
        private boolean force;

        @Override
        int run(Session session) {
            long bytesPerSecond = Arguments.throttle(rate);
            ReassignmentStatus status = session.status(id);
            if (!force) {
                session.requireEnough(
                        bytesPerSecond,
                        ClusterLayout.unfinished(status).toList(),
                        status.batchSize(),
                        status.movesPerBroker());
            }
            return alter(
                    session,
                    status,
                    new ReassignmentAction.Throttle(bytesPerSecond),
                    "the throttle changes from " + PlanFormat.throttle(status.throttleBytesPerSecond()) + " to "
                            + PlanFormat.throttle(bytesPerSecond));
        }
    }

    @Command(
            name = "pause",
            description = "Pause a reassignment so that no new moves start.",
            footerHeading = "%nExamples:%n",
            footer = {"  tidemark reassign pause r-5f3a09c1", "  tidemark reassign pause r-5f3a09c1 --hard"})
    static final class Pause extends AlterCommand {
        @Option(names = "--hard", description = "also stop copying; default: moves in progress finish")
        private boolean hard;

        @Override
        int run(Session session) {
            ReassignmentStatus status = session.status(id);
            return hard || !status.window().isAlways()
                    ? alter(session, status, new ReassignmentAction.HardPause(), "copying stops")
                    : alter(
                            session,
                            status,
                            new ReassignmentAction.Pause(),
                            "moves in progress finish, and no new moves start");
        }
    }

    @Command(
            name = "resume",
            description = "Resume a paused reassignment.",
            footerHeading = "%nExamples:%n",
            footer = {"  tidemark reassign resume r-5f3a09c1", "  tidemark reassign resume r-5f3a09c1 -o json"})
    static final class Resume extends AlterCommand {
        @Override
        int run(Session session) {
            ReassignmentStatus status = session.status(id);
            return alter(
                    session,
                    status,
                    new ReassignmentAction.Resume(),
                    "its moves resume" + PlanFormat.window(status.window()));
        }
    }

    @Command(
            name = "cancel",
            description = {
                "Cancel unfinished moves and delete their partial copies.",
                "Give TOPIC/PARTITION instead of ID to cancel one move. Finished moves are not undone: see rollback.",
                "Prompts on a terminal; otherwise requires --yes."
            },
            footerHeading = "%nExamples:%n",
            footer = {"  tidemark reassign cancel r-5f3a09c1 --wait", "  tidemark reassign cancel orders/3 --yes"})
    static final class Cancel extends AlterCommand {
        @Mixin
        private Confirmation confirmation = new Confirmation();

        @Mixin
        private Watch watch = new Watch();

        @Override
        int run(Session session) {
            if (id.contains("/")) {
                return cancelMove(session, PartitionName.parse(id));
            }
            ReassignmentStatus status = session.status(id);
            String effect =
                    confirmed(PlanFormat.count(ClusterLayout.unfinished(status).count(), "partition"));
            if (watch.isWanted() && !dryRun.isAsked()) {
                return watch.await(
                        session,
                        session.alter(id, new ReassignmentAction.Cancel(), dryRun),
                        ReassignmentStatus.State.CANCELLED);
            }
            return alter(session, status, new ReassignmentAction.Cancel(), effect);
        }

        private int cancelMove(Session session, TopicPartition partition) {
            if (watch.isWanted()) {
                throw new CommandFailure(
                        ExitCode.USAGE, "--wait applies to a whole reassignment, not to one partition");
            }
            ReassignmentStatus status = session.active().stream()
                    .filter(each -> ClusterLayout.unfinished(each)
                            .anyMatch(move -> move.partition().equals(partition)))
                    .findAny()
                    .orElseThrow(() -> new CommandFailure(
                            ExitCode.FAILED, "no reassignment is moving " + id, "tidemark reassign list"));
            return alter(session, status, new ReassignmentAction.CancelMove(partition), confirmed(id));
        }

        /** Asks the person, and returns the effect. */
        private String confirmed(String partitions) {
            String effect = partitions + " will revert to the original replicas, and partial copies will be deleted";
            confirmation.require(effect + ".", "nothing was cancelled");
            return effect;
        }
    }
}
