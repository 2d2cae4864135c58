package io.tidemark.cli.topic;

import io.tidemark.cli.config.ConfigConfirmation;
import io.tidemark.cli.support.CommandFailure;
import io.tidemark.cli.support.Confirmation;
import io.tidemark.cli.support.DryRun;
import io.tidemark.cli.support.ExitCode;
import io.tidemark.cli.support.Pause;
import io.tidemark.cli.support.SpareReplicas;
import io.tidemark.cli.topic.TopicPlan.Acls;
import io.tidemark.cli.topic.TopicPlan.Alter;
import io.tidemark.cli.topic.TopicPlan.Create;
import io.tidemark.cli.topic.TopicPlan.Difference;
import io.tidemark.cli.topic.TopicPlan.Grow;
import io.tidemark.cli.topic.TopicPlan.Step;
import io.tidemark.client.admin.Admin;
import io.tidemark.client.net.Wire;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** {@code tidemark topic apply}. */
@Command(
        name = "apply",
        description = {
            "Create and change topics and ACLs to match a file.",
            "Validates the whole plan before the first change, and can be repeated after a failure.",
            "Never deletes a topic. Exit code 4 if the file has fewer partitions or another replication factor.",
            "A change that can lose records or access prompts on a terminal; otherwise it requires --yes."
        },
        footerHeading = "%nExamples:%n",
        footer = {
            "  tidemark topic apply -f topics.yaml --dry-run",
            "  tidemark topic apply -f topics.yaml",
            "  tidemark topic apply -f topics.yaml --prune-acls --yes"
        })
final class TopicApply extends TopicsFileCommand {
    private static final String UNCHANGED = "nothing was changed";
    private static final Duration PROPAGATION = Duration.ofSeconds(3);

    @Mixin
    private DryRun dryRun = new DryRun();

    @Mixin
    private Confirmation confirmation = new Confirmation();

    private int done;

    @Override
    int run(Admin admin, TopicsFile wanted, TopicPlan plan) {
        if (plan.isEmpty()) {
            report(plan, 0, "no differences");
            return ExitCode.OK;
        }
        try {
            refuseUnsupported(plan.unsupported());
            plan.steps().forEach(step -> validate(admin, step));
            plan.steps().forEach(this::warnWithoutSpareReplica);
            boolean risky = warnOfRisks(admin, plan.steps());
            confirm(admin, plan.steps(), risky);
            if (dryRun.isAsked()) {
                report(plan, 0, "the plan is valid and would be applied; " + UNCHANGED);
                return ExitCode.OK;
            }
        } catch (CommandFailure e) {
            report(plan, 0, UNCHANGED);
            throw e;
        }
        apply(admin, plan);
        // Brokers learn of changes after the controller has responded, and a diff may follow at once.
        boolean _ = Pause.until(() -> isVisible(admin, wanted), PROPAGATION);
        return ExitCode.OK;
    }

    private void apply(Admin admin, TopicPlan plan) {
        try {
            for (Step step : plan.steps()) {
                send(admin, step, Wire.Effect.APPLIED);
                done++;
                output.output().remark("done: " + step.title());
            }
        } finally {
            int all = plan.steps().size();
            report(
                    plan,
                    done,
                    "applied " + done + " of " + all + " changes"
                            + (done < all ? "; run the command again to apply the rest" : ""));
        }
    }

    private static void refuseUnsupported(List<Difference> unsupported) {
        if (unsupported.isEmpty()) {
            return;
        }
        Difference first = unsupported.getFirst();
        throw new CommandFailure(
                ExitCode.REFUSED,
                "cannot change " + first.key() + " of topic " + first.name() + " from " + first.current() + " to "
                        + first.wanted(),
                first.action() == TopicPlan.Action.REMOVE_PARTITIONS
                        ? "a topic cannot shrink; correct the file"
                        : "correct the file, or move the replicas first: tidemark reassign plan set-rf " + first.name()
                                + "=" + first.wanted());
    }

    private void validate(Admin admin, Step step) {
        if (step instanceof Grow grow) {
            String name = grow.topic().name();
            StrayChecks.requireNoRecords(
                    admin,
                    cluster.answer("cannot " + step.title(), admin.describeTopic(name)),
                    name,
                    grow.topic().partitions());
        }
        send(admin, step, Wire.Effect.VALIDATE_ONLY);
    }

    private void send(Admin admin, Step step, Wire.Effect effect) {
        CompletableFuture<?> response = switch (step) {
            case Create create -> {
                TopicSpec topic = create.topic();
                yield admin.createTopic(new Wire.TopicCreation(
                        topic.name(),
                        topic.partitions(),
                        topic.replicationFactor(),
                        topic.configs(),
                        List.of(),
                        effect));
            }
            case Grow grow ->
                admin.addPartitions(grow.topic().name(), grow.topic().partitions(), List.of(), effect);
            case Alter alter ->
                admin.alterTopic(new Wire.TopicAlteration(alter.topic().name(), alter.set(), alter.unset(), effect));
            case Acls acls -> admin.alterAcls(acls.change(), effect);
        };
        var _ = cluster.answer("cannot " + step.title(), response);
    }

    private void warnWithoutSpareReplica(Step step) {
        if (step instanceof Create create) {
            TopicSpec topic = create.topic();
            SpareReplicas.ofSettings(topic.name(), topic.replicationFactor(), topic.configs())
                    .ifPresent(output.output()::note);
        } else if (step instanceof Alter alter) {
            TopicSpec topic = alter.topic();
            SpareReplicas.ofSettings(topic.name(), topic.replicationFactor(), alter.set())
                    .ifPresent(output.output()::note);
        }
    }

    /** Returns whether the plan can lose records or access. */
    private boolean warnOfRisks(Admin admin, List<Step> steps) {
        List<String> risks = new ArrayList<>();
        for (Step step : steps) {
            if (step instanceof Acls acls) {
                risks.addAll(AclRisks.of(cluster.answer("cannot read the ACLs", admin.describeAcls()), acls.change()));
            }
        }
        if (alters(steps).stream().anyMatch(alter -> deletes(admin, alter))) {
            risks.add(ConfigConfirmation.DELETION);
        }
        if (!risks.isEmpty()) {
            output.output().note("warning: " + String.join(" ", risks));
        }
        return !risks.isEmpty();
    }

    private boolean deletes(Admin admin, Alter alter) {
        return !ConfigConfirmation.ofTopic(cluster, admin, alter.topic().name())
                .deletions(alter.set(), alter.unset())
                .isEmpty();
    }

    private static List<Alter> alters(List<Step> steps) {
        return steps.stream()
                .filter(Alter.class::isInstance)
                .map(Alter.class::cast)
                .toList();
    }

    /** One question for retention and ACLs, however many topics change; one more for each topic that may elect uncleanly. */
    private void confirm(Admin admin, List<Step> steps, boolean risky) {
        if (risky) {
            confirmation.require("The plan can lose records or access.", "the file was not applied");
        }
        Predicate<String> asked = ConfigConfirmation::canDelete;
        for (Alter alter : alters(steps)) {
            Map<String, String> set = new TreeMap<>(alter.set());
            set.keySet().removeIf(asked);
            ConfigConfirmation.ofTopic(cluster, admin, alter.topic().name())
                    .require(
                            confirmation,
                            set,
                            alter.unset().stream().filter(asked.negate()).toList(),
                            alter.topic().configs());
        }
    }

    private boolean isVisible(Admin admin, TopicsFile wanted) {
        try {
            return plan(admin, wanted).isEmpty();
        } catch (CommandFailure e) {
            // The changes are durable, and the new ACLs may deny this caller.
            return true;
        }
    }
}
