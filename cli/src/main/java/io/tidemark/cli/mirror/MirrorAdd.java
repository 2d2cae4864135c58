package io.tidemark.cli.mirror;

import io.tidemark.cli.support.ClusterOptions;
import io.tidemark.cli.support.DryRun;
import io.tidemark.cli.support.ExitCode;
import io.tidemark.cli.support.Output;
import io.tidemark.cli.support.OutputOption;
import io.tidemark.cli.support.Seconds;
import io.tidemark.client.admin.Admin;
import io.tidemark.model.mirror.MirrorChange;
import io.tidemark.model.mirror.MirrorLink;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code tidemark mirror add}. */
@Command(
        name = "add",
        description = {
            "Add topics, groups, exclusions or settings to a link.",
            "A pattern of --topics takes back an equal one of --exclude.",
            "Returns when the topics exist; their records follow. Exit code 1 if one cannot be created, and 3 if the time is over."
        },
        footerHeading = "%nExamples:%n",
        footer = {
            "  tidemark mirror add old --topics 'invoices.*'",
            "  tidemark mirror add old --exclude scratch --principal alice=shop"
        })
final class MirrorAdd implements Callable<Integer> {
    @Mixin
    private ClusterOptions cluster = new ClusterOptions();

    @Mixin
    private OutputOption output = new OutputOption();

    @Mixin
    private DryRun dryRun = new DryRun();

    @Parameters(paramLabel = "NAME", description = "link name")
    private String name = "";

    @Option(names = "--topics", paramLabel = "REGEX", description = "more topics to copy; repeatable; default: none")
    private List<String> topics = new ArrayList<>();

    @Mixin
    private ScopeOptions options = new ScopeOptions();

    @Option(names = "--acls", description = "copy ACLs from now on; default: as before")
    private boolean copiesAcls;

    @Option(
            names = "--wait",
            paramLabel = "TIME",
            converter = Seconds.class,
            defaultValue = "2m",
            description = "how long the link may take to create the topics, or 0 not to wait; default ${DEFAULT-VALUE}")
    private int waitSeconds;

    @Override
    public Integer call() {
        return cluster.talk(this::add);
    }

    private int add(Admin admin) {
        MirrorSession session = new MirrorSession(cluster, admin, "cannot change link " + name);
        MirrorLink old = session.link(name);
        MirrorLink.Scope wider = options.addedTo(old.scope(), topics);
        MirrorLink.Scope scope = with(wider, wider.topics());
        // Without new topics, a link can be changed while its source is down.
        NewTopics added = topics.isEmpty()
                ? new NewTopics(name, List.of(), 0)
                : NewTopics.read(
                        session, name, session.answer(admin.mirrors().describeSource(name, with(wider, topics))));
        MirrorChange.AlterLink change =
                new MirrorChange.AlterLink(name, Optional.of(scope), OptionalLong.empty(), Optional.empty());
        session.answer(admin.alterMirror(change, dryRun.effect()));
        Output out = output.output();
        boolean differs = !scope.equals(old.scope());
        String verb = dryRun.isAsked() ? "would change" : "changed";
        added.print(
                change.appliedTo(old),
                differs && !dryRun.isAsked(),
                (differs ? verb : "nothing is new for") + " link " + name,
                out);
        if (!topics.isEmpty()) {
            added.warnIfEmpty(out);
        }
        if (old.isPaused()) {
            out.note("the link is paused; tidemark mirror resume " + name + " lets it copy");
        } else if (!dryRun.isAsked()) {
            added.await(
                    new MirrorSession(cluster, admin, "link " + name + " was changed"),
                    Duration.ofSeconds(waitSeconds),
                    out);
        }
        return ExitCode.OK;
    }

    private MirrorLink.Scope with(MirrorLink.Scope scope, List<String> patterns) {
        return new MirrorLink.Scope(
                patterns,
                scope.excludedTopics(),
                scope.groups(),
                scope.copiesAcls() || copiesAcls,
                scope.principals(),
                scope.replicationFactor(),
                scope.configs());
    }
}
