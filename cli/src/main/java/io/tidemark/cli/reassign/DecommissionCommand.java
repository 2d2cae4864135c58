package io.tidemark.cli.reassign;

import com.google.gson.JsonObject;
import io.tidemark.cli.support.CommandFailure;
import io.tidemark.cli.support.Confirmation;
import io.tidemark.cli.support.DryRun;
import io.tidemark.cli.support.ExitCode;
import io.tidemark.client.net.Wire;
import io.tidemark.client.reassign.ClusterLayout;
import io.tidemark.client.reassign.Plan;
import io.tidemark.client.reassign.PlanCheck;
import io.tidemark.model.BrokerAction;
import io.tidemark.model.ReassignmentAction;
import io.tidemark.model.ReassignmentSpec;
import io.tidemark.model.ReassignmentStatus;
import java.util.Optional;
import java.util.Set;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** The commands below {@code tidemark broker} that empty a broker. A decommission is a drain and a reassignment whose id names the broker; it has no state of its own. */
public abstract class DecommissionCommand extends SessionCommand {
    @Parameters(paramLabel = "ID", description = "broker id")
    int broker;

    final String idPrefix() {
        return "decommission-" + broker + "-";
    }

    final Optional<ReassignmentStatus> active(Session session) {
        return session.active().stream()
                .filter(each -> each.id().startsWith(idPrefix()))
                .findFirst();
    }

    /** By the controller's count. A mistyped id fails the command: it must not look like an empty broker. */
    final int replicasLeft(Session session) {
        return session
                .cluster()
                .answer("cannot describe broker " + broker, session.admin().describeBrokers())
                .stream()
                .filter(each -> each.id() == broker)
                .findAny()
                .orElseThrow(() ->
                        new CommandFailure(ExitCode.FAILED, "there is no broker " + broker, "tidemark broker list"))
                .replicas();
    }

    final JsonObject json(int replicas) {
        JsonObject json = new JsonObject();
        json.addProperty("broker", broker);
        json.addProperty("replicasLeft", replicas);
        return json;
    }

    /** How the broker stands, and what to do next. */
    final String standing(int replicas) {
        return "broker " + broker + " holds "
                + (replicas == 0
                        ? "no replicas; stop it, then: tidemark broker remove " + broker
                        : PlanFormat.count(replicas, "replica"));
    }

    /** {@code tidemark broker decommission}. */
    @Command(
            name = "decommission",
            description = {
                "Drain a broker and move all its replicas to other brokers.",
                "Changes nothing unless every replica can be placed. Prompts on a terminal; otherwise requires --yes."
            },
            footerHeading = "%nExamples:%n",
            footer = {
                "  tidemark broker decommission 2 --dry-run",
                "  tidemark broker decommission 2 --throttle 100MB --wait"
            })
    public static final class Start extends DecommissionCommand {
        @Mixin
        private RuleOptions rules = new RuleOptions();

        @Mixin
        private Submission submission = new Submission();

        @Mixin
        private Watch watch = new Watch();

        @Override
        int run(Session session) {
            Optional<ReassignmentStatus> active = active(session);
            if (active.isPresent()) {
                return follow(session, active.get());
            }
            requireNoneIncoming(session);
            ClusterLayout layout = session.layoutForPlanning();
            if (!layout.brokers().containsKey(broker) && replicasLeft(session) == 0) {
                return reportEmpty(session);
            }
            Plan plan = rules.plan(layout, topic -> true, planner -> planner.decommission(Set.of(broker)))
                    .limitedTo(ReassignmentSpec.MAX_MOVES, Long.MAX_VALUE);
            PlanCheck check = PlanCheck.of(plan, layout, rules.rules());
            if (!plan.unsatisfiable().isEmpty()) {
                submission.report(check, layout).print(session.output());
                throw new CommandFailure(
                        ExitCode.REFUSED,
                        "nothing was changed: "
                                + PlanFormat.count(plan.unsatisfiable().size(), "partition") + " cannot leave broker "
                                + broker,
                        "add a broker, or see --allow-rf-reduction, --allow-rack-reduction and --disk-limit");
            }
            if (layout.brokers().containsKey(broker)) {
                session.cluster()
                        .answer(
                                "cannot drain broker " + broker,
                                session.admin().alterBroker(broker, BrokerAction.DRAIN, Wire.Effect.VALIDATE_ONLY));
            }
            if (!submission.approve(session, check, layout, "Broker " + broker + " will be drained and emptied")) {
                return ExitCode.OK;
            }
            // A broker that is down gets nothing new as it is.
            if (layout.brokers().containsKey(broker)) {
                session.cluster()
                        .answer("cannot drain broker " + broker, session.admin().drainBroker(broker));
                session.output()
                        .progress("broker " + broker + " is drained; tidemark broker recommission " + broker
                                + " returns it to service");
            }
            if (plan.moves().isEmpty()) {
                return reportEmpty(session);
            }
            return submission
                    .start(session, plan, rules.rules(), idPrefix())
                    .map(status -> follow(session, status))
                    .orElseGet(() -> run(session));
        }

        private int reportEmpty(Session session) {
            session.output().sentence(json(0), String.valueOf(broker), standing(0));
            return ExitCode.OK;
        }

        /** A queued move is in no replica list yet, so the plan would miss it. The drain cancels the autopilot's. */
        private void requireNoneIncoming(Session session) {
            for (ReassignmentStatus other : session.active()) {
                if (!other.isAutopilots()
                        && ClusterLayout.unfinished(other)
                                .anyMatch(move -> move.to().contains(broker))) {
                    throw new CommandFailure(
                            ExitCode.REFUSED,
                            "reassignment " + other.id() + " has broker " + broker + " as a target",
                            "wait for it, or: tidemark reassign cancel " + other.id());
                }
            }
        }

        private int follow(Session session, ReassignmentStatus status) {
            int code = Submission.announce(session, status, watch);
            if (code != ExitCode.OK || !watch.isWanted()) {
                return code;
            }
            // The plan may have been cut to its limit, a topic created before the drain, or one move cancelled.
            if (replicasLeft(session) > 0) {
                throw new CommandFailure(
                        ExitCode.FAILED, "broker " + broker + " still holds replicas", "run this command again");
            }
            session.output().remark(standing(0));
            return ExitCode.OK;
        }
    }

    /** {@code tidemark broker decommission-status}. */
    @Command(
            name = "decommission-status",
            description = {
                "Show the progress of a decommission and what blocks it.",
                "Exit code 2 if the broker still holds replicas."
            },
            footerHeading = "%nExamples:%n",
            footer = {"  tidemark broker decommission-status 2", "  tidemark broker decommission-status 2 -o json"})
    public static final class Status extends DecommissionCommand {
        @Override
        int run(Session session) {
            Optional<StatusReport> report = active(session).map(status -> Watch.look(session, status));
            int replicas = replicasLeft(session);
            JsonObject json = json(replicas);
            json.add("reassignment", report.map(StatusReport::json).orElse(null));
            if (!session.output().isForPrograms()) {
                report.ifPresent(each -> each.print(session.output()));
            }
            session.output()
                    .sentence(
                            json,
                            String.valueOf(broker),
                            standing(replicas)
                                    + (replicas > 0 && report.isEmpty() ? ", and no decommission is running" : ""));
            return replicas == 0 ? ExitCode.OK : ExitCode.CHECK_FAILED;
        }
    }

    /** {@code tidemark broker recommission}. */
    @Command(
            name = "recommission",
            description = {
                "Cancel a broker's decommission and undrain it.",
                "Replicas that have already moved are not moved back: see reassign plan add-broker."
            },
            footerHeading = "%nExamples:%n",
            footer = {"  tidemark broker recommission 2", "  tidemark broker recommission 2 --yes -o json"})
    public static final class Undo extends DecommissionCommand {
        @Mixin
        private Confirmation confirmation = new Confirmation();

        @Mixin
        private DryRun dryRun = new DryRun();

        @Override
        int run(Session session) {
            Optional<String> active = active(session).map(ReassignmentStatus::id);
            if (active.isPresent()) {
                confirmation.require(
                        "Reassignment " + active.get() + " will be cancelled, and its partial copies deleted.",
                        "nothing was changed");
            }
            active.ifPresent(id -> session.alter(id, new ReassignmentAction.Cancel(), dryRun));
            session.cluster()
                    .answer(
                            "cannot undrain broker " + broker,
                            session.admin().alterBroker(broker, BrokerAction.UNDRAIN, dryRun.effect()));
            JsonObject json = new JsonObject();
            json.addProperty("broker", broker);
            json.addProperty("cancelled", active.orElse(null));
            json.addProperty("changed", !dryRun.isAsked());
            String verb = dryRun.isAsked() ? " would be " : " is ";
            session.output()
                    .sentence(
                            json,
                            String.valueOf(broker),
                            "broker " + broker + verb + "in service again"
                                    + active.map(id -> "; " + id + verb + "cancelled")
                                            .orElse(""));
            return ExitCode.OK;
        }
    }
}
