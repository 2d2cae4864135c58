package io.tidemark.cli.mirror;

import com.google.gson.JsonObject;
import io.tidemark.cli.support.ClusterOptions;
import io.tidemark.cli.support.CommandFailure;
import io.tidemark.cli.support.Confirmation;
import io.tidemark.cli.support.DryRun;
import io.tidemark.cli.support.ExitCode;
import io.tidemark.cli.support.Output;
import io.tidemark.cli.support.Progress;
import io.tidemark.cli.support.ProgressOption;
import io.tidemark.cli.support.ReportOption;
import io.tidemark.cli.support.Seconds;
import io.tidemark.cli.support.TopicLookup;
import io.tidemark.client.net.Metadata;
import io.tidemark.client.net.Wire;
import io.tidemark.model.TopicPartition;
import io.tidemark.model.mirror.BrokerMirrors;
import io.tidemark.model.mirror.LogEnds;
import io.tidemark.model.mirror.MirrorChange;
import io.tidemark.model.mirror.MirrorLink;
import io.tidemark.model.mirror.SourceEnds;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code tidemark mirror reverse}. */
@Command(
        name = "reverse",
        description = {
            "Make topics mirrors of the Tidemark that has taken over from them.",
            "Run it at the old cluster, after a failover or promote. It creates the link NAME, if there is none.",
            "Writes stop; the records that only this cluster has are saved to files and removed; the groups' offsets are deleted."
        },
        footerHeading = "%nExamples:%n",
        footer = {
            "  tidemark mirror reverse west --dry-run",
            "  tidemark mirror reverse west orders --save-dir /var/tmp"
        })
final class MirrorReverse implements Callable<Integer> {
    @Mixin
    private ClusterOptions cluster = new ClusterOptions();

    @Mixin
    private ReportOption output = new ReportOption();

    @Mixin
    private ProgressOption progress = new ProgressOption();

    @Mixin
    private DryRun dryRun = new DryRun();

    @Mixin
    private Confirmation confirmation = new Confirmation();

    @Mixin
    private TailFiles files = new TailFiles();

    @Parameters(
            index = "0",
            paramLabel = "NAME",
            description = "name of the other cluster's source file, and so of the link")
    private String name = "";

    @Parameters(
            index = "1..*",
            paramLabel = "TOPIC",
            description = "topic names; default: all that the other cluster has taken over from this one")
    private List<String> named = new ArrayList<>();

    @Option(
            names = "--wait",
            paramLabel = "TIME",
            converter = Seconds.class,
            defaultValue = "2m",
            description = "how long open transactions may take to end; default ${DEFAULT-VALUE}")
    private int waitSeconds;

    @Option(
            names = "--accept-later-start",
            description =
                    "let the link delete the records below the other cluster's log start, without saving them; default: refuse")
    private boolean acceptsLaterStart;

    @Override
    public Integer call() {
        if (!MirrorLink.isLegalName(name)) {
            throw new CommandFailure(ExitCode.USAGE, MirrorLink.NAME_RULE);
        }
        return cluster.talk(admin -> reverse(new MirrorSession(cluster, admin, "cannot reverse link " + name)));
    }

    private int reverse(MirrorSession session) {
        named.forEach(topic -> new TopicLookup(cluster, session.what()).find(session.admin(), topic));
        Metadata metadata = session.answer(session.admin().describeCluster());
        BrokerMirrors mirrors = session.answer(session.admin().mirrors().describe(""));
        ReversePlan plan = ReversePlan.of(session, name, metadata, mirrors, named);
        Set<String> topics = plan.sourceIds().keySet();
        if (topics.isEmpty() && plan.done().isEmpty()) {
            throw session.failure(
                    ExitCode.REFUSED,
                    "the other cluster has taken over none of this cluster's topics",
                    "run it at the old cluster, with a source file that names the new one; name a topic to learn more");
        }
        if (!named.isEmpty() && !plan.done().isEmpty()) {
            confirmation.require(
                    name,
                    LinkTopics.some(plan.done())
                            + " already are mirrors. The groups' offsets in them will be deleted again, also of groups that have moved here.",
                    session.what());
            if (!dryRun.isAsked()) {
                StaleOffsets.forget(session, name, plan.done(), output.output());
            }
        }
        if (topics.isEmpty()) {
            if (!dryRun.isAsked()) {
                widenScope(session, plan);
            }
            return print(plan, List.of(), List.of());
        }
        return prepare(
                session,
                metadata,
                plan,
                mirrors.links().containsKey(name) ? Optional.empty() : Optional.of(newLink(plan)));
    }

    /** Makes every check that can come before the first change. */
    private int prepare(MirrorSession session, Metadata metadata, ReversePlan plan, Optional<MirrorChange> creation) {
        Set<String> topics = plan.sourceIds().keySet();
        creation.ifPresent(change -> session.answer(session.admin().alterMirror(change, Wire.Effect.VALIDATE_ONLY)));
        SortedMap<String, List<Tail>> tails = plan.tails(new Leaders(session)
                .knownEnds(Leaders.withoutEpochs(plan.offsets().keySet())));
        tails.forEach((topic, each) -> Tail.refuseTiered(session, topic(metadata, topic), each));
        checkStarts(
                session,
                metadata,
                plan,
                tails.values().stream().flatMap(List::stream).toList());
        StaleOffsets offsets = StaleOffsets.of(session, topics);
        List<Tail> all = new ArrayList<>();
        tails.values().forEach(all::addAll);
        if (!dryRun.isAsked()) {
            files.requireWritable(session, all);
        }
        confirmation.require(
                name,
                List.of(
                        LinkTopics.some(topics) + " will take no more writes here, and copy cluster "
                                + plan.other().clusterId() + ".",
                        Tail.extent(all) + " will be saved and removed, and the offsets of "
                                + offsets.byGroup().size() + " groups deleted."
                                + (plan.compacted().isEmpty()
                                        ? ""
                                        : " Compacted topics are emptied, and copied again.")),
                session.what());
        if (dryRun.isAsked()) {
            List<Tail> counted = new ArrayList<>();
            tails.forEach((topic, each) -> counted.addAll(files.count(session, topic(metadata, topic), each)));
            return print(plan, counted, offsets.byGroup().keySet());
        }
        creation.ifPresent(change -> session.answer(session.admin().alterMirror(change, Wire.Effect.APPLIED)));
        return apply(session, metadata, plan);
    }

    private void checkStarts(MirrorSession session, Metadata metadata, ReversePlan plan, List<Tail> tails) {
        SourceEnds other = plan.other();
        List<String> heads = acceptsLaterStart ? List.of() : LogStarts.onlyHere(session, metadata, tails, other);
        if (!heads.isEmpty()) {
            throw session.failure(
                    ExitCode.REFUSED,
                    "the other cluster's logs start later, so the link would delete the only copy of "
                            + Waiting.summary(heads),
                    "nothing was changed; save what you need with tidemark consume, and add --accept-later-start");
        }
        SortedMap<TopicPartition, LogEnds> kept = new TreeMap<>();
        tails.stream()
                .filter(tail -> !plan.compacted().contains(tail.partition().topic()))
                .forEach(tail -> kept.put(tail.partition(), tail.log()));
        LogStarts.warningOfUncopied(kept, other).ifPresent(output.output()::note);
    }

    private int apply(MirrorSession session, Metadata metadata, ReversePlan plan) {
        Waiting waiting = new Waiting();
        List<Tail> removed = new ArrayList<>();
        StaleOffsets offsets;
        try (Progress shown = progress.start(progress.mode(output.output()), waiting::line)) {
            LocalFence fence = new LocalFence(session, plan.offsets().keySet());
            SortedMap<String, List<Tail>> tails = plan.tails(fence.set(waiting, Duration.ofSeconds(waitSeconds)));
            shown.step("stopped the writes to " + LinkTopics.some(tails.keySet()) + " with read.only");
            shown.end();
            tails.forEach((topic, each) -> Tail.refuseTiered(session, topic(metadata, topic), each));
            tails.replaceAll((topic, each) -> files.save(session, topic(metadata, topic), each));
            tails.values().forEach(removed::addAll);
            // Before the first removal, so that no failure hides where the records are.
            removed.stream()
                    .flatMap(tail -> tail.file().stream())
                    .distinct()
                    .forEach(file -> shown.step("saved " + file));
            offsets = StaleOffsets.of(session, tails.keySet());
            // A group that has moved with other topics of the link is copied again only if the last step finds these
            // offsets.
            if (hasOnly(session, tails.keySet())) {
                offsets.delete(Wire.Effect.APPLIED);
            }
            fence.requireUnchanged(removed);
            tails.forEach((topic, each) -> SwitchReport.apply(
                    session, plan.change(name, topic, each), "repeat the command, and keep the files of both runs"));
        }
        widenScope(session, plan);
        StaleOffsets.forget(session, name, plan.sourceIds().keySet(), output.output());
        return print(plan, removed, offsets.byGroup().keySet());
    }

    /** Whether the link has no other topics. */
    private boolean hasOnly(MirrorSession session, Set<String> topics) {
        return session.answer(session.admin().mirrors().describe(name)).partitions().keySet().stream()
                .allMatch(partition -> topics.contains(partition.topic()));
    }

    private MirrorChange newLink(ReversePlan plan) {
        return new MirrorChange.CreateLink(
                new MirrorLink(name, plan.other().clusterId(), ReversedScope.EMPTY, 0, false));
    }

    /** A failure is only noted: mirrors are copied also outside the scope, and the report of what was removed must follow. */
    private void widenScope(MirrorSession session, ReversePlan plan) {
        try {
            MirrorLink.Scope scope = Objects.requireNonNull(
                            session.describe(name).links().get(name))
                    .scope();
            SortedSet<String> topics = new TreeSet<>(plan.sourceIds().keySet());
            // An earlier attempt has not come this far. Any other scope that lacks a mirror is an operator's choice.
            if (scope.topics().isEmpty()) {
                topics.addAll(plan.done());
            }
            MirrorChange change = new MirrorChange.AlterLink(
                    name, Optional.of(ReversedScope.with(scope, topics)), OptionalLong.empty(), Optional.empty());
            session.answer(session.admin().alterMirror(change));
        } catch (CommandFailure e) {
            output.output()
                    .note("warning: the link's scope lacks the topics; tidemark mirror add adds them (" + e.getMessage()
                            + ")");
        }
    }

    private static Metadata.Topic topic(Metadata metadata, String topic) {
        return Objects.requireNonNull(metadata.topics().get(topic));
    }

    private int print(ReversePlan plan, List<Tail> tails, Collection<String> groups) {
        Output out = output.output();
        Set<String> topics = plan.sourceIds().keySet();
        JsonObject json = new JsonObject();
        json.addProperty("link", name);
        json.addProperty("dryRun", dryRun.isAsked());
        json.add("topics", MirrorFormat.strings(topics));
        json.add("copiedAgain", MirrorFormat.strings(plan.compacted()));
        json.add("alreadyMirrors", MirrorFormat.strings(plan.done()));
        json.add("notTakenOver", MirrorFormat.strings(plan.left()));
        json.add("groups", MirrorFormat.strings(groups));
        String head = topics.isEmpty()
                ? "already mirrors: " + LinkTopics.some(plan.done())
                : (dryRun.isAsked() ? "would reverse " : "reversed ") + LinkTopics.some(topics);
        Tail.print(out, json, head, tails);
        if (!plan.compacted().isEmpty()) {
            out.remark(
                    "compacted, and so emptied and copied again from the start: " + LinkTopics.some(plan.compacted()));
        }
        if (!groups.isEmpty()) {
            out.remark((dryRun.isAsked() ? "would delete" : "deleted") + " the offsets of the groups "
                    + LinkTopics.some(groups));
        }
        if (!plan.left().isEmpty()) {
            out.remark("not taken over by the other cluster, and left as they are: " + LinkTopics.some(plan.left()));
        }
        out.remark("keep the link for a standby; to move the clients here instead: tidemark mirror status " + name
                + " --wait 1h, then tidemark mirror promote " + name);
        return ExitCode.OK;
    }
}
