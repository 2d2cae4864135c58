package io.tidemark.cli.mirror;

import io.tidemark.cli.reassign.Arguments;
import io.tidemark.cli.support.ClusterOptions;
import io.tidemark.cli.support.CommandFailure;
import io.tidemark.cli.support.DryRun;
import io.tidemark.cli.support.ExitCode;
import io.tidemark.cli.support.Output;
import io.tidemark.cli.support.OutputOption;
import io.tidemark.cli.support.Seconds;
import io.tidemark.client.admin.Admin;
import io.tidemark.model.BrokerStatus;
import io.tidemark.model.mirror.MirrorChange;
import io.tidemark.model.mirror.MirrorLink;
import io.tidemark.model.mirror.SourceTopics;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code tidemark mirror create}. */
@Command(
        name = "create",
        description = {
            "Create a link, and begin to copy topics from its source.",
            "Topics that match later are copied too. Patterns are RE2's, and match whole names.",
            "Returns when the topics exist; their records follow. Exit code 1 if one cannot be created, and 3 if the time is over."
        },
        footerHeading = "%nExamples:%n",
        footer = {
            "  tidemark mirror create old --topics '.*' --exclude 'test-.*' --dry-run",
            "  tidemark mirror create old --topics 'orders|payments' --throttle 100MB",
            "  tidemark mirror create old --topics '.*' -c remote.storage.enable=true"
        })
final class MirrorCreate implements Callable<Integer> {
    @Mixin
    private ClusterOptions cluster = new ClusterOptions();

    @Mixin
    private OutputOption output = new OutputOption();

    @Mixin
    private DryRun dryRun = new DryRun();

    @Parameters(
            paramLabel = "NAME",
            description = "name of the source's file in mirror.sources.dir, without .properties")
    private String name = "";

    @Option(
            names = "--topics",
            paramLabel = "REGEX",
            required = true,
            description = "the topics to copy; repeatable; required")
    private List<String> topics = new ArrayList<>();

    @Mixin
    private ScopeOptions options = new ScopeOptions();

    @Option(names = "--no-groups", description = "copy no offsets of groups; default: copy them")
    private boolean omitsGroups;

    @Option(names = "--no-acls", description = "copy no ACLs; default: copy them")
    private boolean omitsAcls;

    @Option(
            names = {"-r", "--replication-factor"},
            paramLabel = "R",
            defaultValue = "0",
            description = "replicas per partition; default: the cluster's default.replication.factor")
    private int replicationFactor;

    @Option(
            names = "--throttle",
            paramLabel = "RATE",
            defaultValue = "none",
            description =
                    "what each broker may copy per second, with a unit (50MB, 400Mbit), or none; default ${DEFAULT-VALUE}")
    private String throttle = "";

    @Option(
            names = "--wait",
            paramLabel = "TIME",
            converter = Seconds.class,
            defaultValue = "2m",
            description = "how long the link may take to create the topics, or 0 not to wait; default ${DEFAULT-VALUE}")
    private int waitSeconds;

    @Override
    public Integer call() {
        if (omitsGroups && options.namesGroups()) {
            throw new CommandFailure(ExitCode.USAGE, "--groups and --no-groups exclude each other");
        }
        if (replicationFactor < 0) {
            throw new CommandFailure(ExitCode.USAGE, "--replication-factor must not be negative");
        }
        if (!MirrorLink.isLegalName(name)) {
            throw new CommandFailure(ExitCode.USAGE, MirrorLink.NAME_RULE);
        }
        List<String> groups = omitsGroups || options.namesGroups() ? List.of() : List.of(".*");
        MirrorLink.Scope scope = options.addedTo(
                new MirrorLink.Scope(
                        List.of(), List.of(), groups, !omitsAcls, new TreeMap<>(), replicationFactor, new TreeMap<>()),
                topics);
        long bytesPerSecond = Arguments.throttle(throttle);
        return cluster.talk(admin -> create(admin, scope, bytesPerSecond));
    }

    private int create(Admin admin, MirrorLink.Scope scope, long bytesPerSecond) {
        MirrorSession session = new MirrorSession(cluster, admin, "cannot create link " + name);
        SourceTopics source = session.answer(admin.mirrors().describeSource(name, scope));
        if (source.clusterId().equals(session.answer(admin.clusterId()))) {
            throw session.failure(
                    ExitCode.REFUSED,
                    "its source is this cluster itself",
                    "check bootstrap.servers in " + name
                            + ".properties, and run the command against the cluster that is to get the copy");
        }
        MirrorLink wanted = new MirrorLink(name, source.clusterId(), scope, bytesPerSecond, false);
        MirrorLink old = session.answer(admin.mirrors().describe(name)).links().get(name);
        if (old != null && !old.equals(wanted)) {
            throw session.failure(
                    ExitCode.FAILED,
                    "it exists with other settings",
                    "see tidemark mirror status " + name + "; mirror add, throttle and resume change it. "
                            + "Another replication factor needs a new link: see mirror delete");
        }
        if (old == null) {
            requireEnoughBrokers(session);
        }
        NewTopics added = NewTopics.read(session, name, source);
        session.answer(admin.alterMirror(new MirrorChange.CreateLink(wanted), dryRun.effect()));
        Output out = output.output();
        String verb = dryRun.isAsked() ? "would create" : "created";
        String headline =
                (old == null ? verb : "there already is") + " link " + name + " from cluster " + source.clusterId();
        added.print(wanted, old == null && !dryRun.isAsked(), headline, out);
        added.warnIfEmpty(out);
        if (!dryRun.isAsked()) {
            added.await(
                    new MirrorSession(cluster, admin, "link " + name + " was created"),
                    Duration.ofSeconds(waitSeconds),
                    out);
        }
        return ExitCode.OK;
    }

    /**
     * A link keeps its replication factor, so one that asks for too many replicas would have to be deleted again. Brokers that are down or
     * drained count, since the link creates its topics once they are back.
     */
    private void requireEnoughBrokers(MirrorSession session) {
        if (replicationFactor == 0) {
            return;
        }
        long usable = session.answer(session.admin().describeBrokers()).stream()
                .filter(broker -> broker.state() != BrokerStatus.State.REMOVED && !broker.emptied())
                .count();
        if (replicationFactor > usable) {
            throw session.failure(
                    ExitCode.FAILED,
                    "the replication factor " + replicationFactor + " exceeds the number of brokers, " + usable,
                    "pass a lower --replication-factor, or start more brokers");
        }
    }
}
