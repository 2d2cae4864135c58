package io.tidemark.cli.mirror;

import io.tidemark.cli.support.ClusterOptions;
import io.tidemark.cli.support.CommandFailure;
import io.tidemark.cli.support.ExitCode;
import io.tidemark.cli.support.OutputOption;
import io.tidemark.cli.support.Survey;
import io.tidemark.client.admin.Admin;
import io.tidemark.client.net.Metadata;
import io.tidemark.model.mirror.MirrorCheck;
import io.tidemark.model.mirror.MirrorLink;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code tidemark mirror check}. */
@Command(
        name = "check",
        description = {
            "Show what a link would not carry over, and the disk and time that it needs.",
            "It changes nothing, and the link need not exist. It reads the first batch of each partition, and fetches for up to 2 s"
                    + " to measure the speed; a large source needs a longer --timeout.",
            "Exit code 2 if there is a blocker. Warnings, and what could not be found out, are only listed."
        },
        footerHeading = "%nExamples:%n",
        footer = {"  tidemark mirror check old", "  tidemark mirror check old --topics 'orders.*' --timeout 2m -o json"
        })
final class MirrorCheckCommand implements Callable<Integer> {
    @Mixin
    private ClusterOptions cluster = new ClusterOptions();

    @Mixin
    private OutputOption output = new OutputOption();

    @Parameters(paramLabel = "NAME", description = "name of the source's file, without .properties")
    private String name = "";

    @Option(
            names = "--topics",
            paramLabel = "REGEX",
            description =
                    "topics whose whole name matches, beside the link's mirrors; repeatable; default: those of the link, else all")
    private List<String> topics = new ArrayList<>();

    @Mixin
    private ScopeOptions options = new ScopeOptions();

    @Option(names = "--no-acls", description = "check for a link that copies no ACLs; default: it copies them")
    private boolean omitsAcls;

    @Option(
            names = {"-r", "--replication-factor"},
            paramLabel = "R",
            description = "replicas per partition; default: those of the link, else default.replication.factor")
    private int replicationFactor;

    @Override
    public Integer call() {
        if (replicationFactor < 0) {
            throw new CommandFailure(ExitCode.USAGE, "--replication-factor must not be negative");
        }
        if (!MirrorLink.isLegalName(name)) {
            throw new CommandFailure(ExitCode.USAGE, MirrorLink.NAME_RULE);
        }
        return cluster.talk(admin -> {
            CheckReport report = check(new MirrorSession(cluster, admin, "cannot check source " + name));
            report.print(output.output());
            return report.isOk() ? ExitCode.OK : ExitCode.CHECK_FAILED;
        });
    }

    private CheckReport check(MirrorSession session) {
        Admin admin = session.admin();
        Metadata live = session.answer(admin.describeLiveBrokers());
        Survey<MirrorCheck> reach = Survey.of(
                cluster, session.what(), live, broker -> admin.mirrors().reach(broker, name));
        MirrorLink.Scope scope =
                scope(session.answer(admin.mirrors().describe(name)).links().get(name));
        Optional<MirrorCheck> check = reach.responses().keySet().stream()
                .findFirst()
                .map(id -> Objects.requireNonNull(live.brokers().get(id)).client())
                .map(broker -> session.answer(admin.mirrors().check(broker, name, scope)));
        return CheckReport.of(name, reach, check, Survey.of(cluster, session.what(), live, admin::describeReplicas));
    }

    /** As {@code create} would make it. Without patterns of its own, a link that exists gives its scope. */
    private MirrorLink.Scope scope(@Nullable MirrorLink link) {
        MirrorLink.Scope base = link == null ? MirrorLink.Scope.of(".*") : link.scope();
        return options.addedTo(
                new MirrorLink.Scope(
                        topics.isEmpty() ? base.topics() : List.of(),
                        base.excludedTopics(),
                        options.namesGroups() ? List.of() : base.groups(),
                        base.copiesAcls() && !omitsAcls,
                        base.principals(),
                        replicationFactor > 0 ? replicationFactor : base.replicationFactor(),
                        base.configs()),
                topics);
    }
}
