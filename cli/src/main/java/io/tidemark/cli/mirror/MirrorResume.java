package io.tidemark.cli.mirror;

import com.google.gson.JsonObject;
import io.tidemark.cli.support.ClusterOptions;
import io.tidemark.cli.support.Confirmation;
import io.tidemark.cli.support.DryRun;
import io.tidemark.cli.support.ExitCode;
import io.tidemark.cli.support.OutputOption;
import io.tidemark.client.admin.Admin;
import io.tidemark.model.MirrorState;
import io.tidemark.model.mirror.MirrorChange;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code tidemark mirror resume}. */
@Command(
        name = "resume",
        description = {
            "Resume a paused link, and let stopped partitions try again.",
            "It also clears the counts of skipped offsets. A partition stops again if its reason remains. With topics, a paused link stays paused."
        },
        footerHeading = "%nExamples:%n",
        footer = {"  tidemark mirror resume old", "  tidemark mirror resume old orders --accept-missed-tombstones"})
final class MirrorResume implements Callable<Integer> {
    @Mixin
    private ClusterOptions cluster = new ClusterOptions();

    @Mixin
    private OutputOption output = new OutputOption();

    @Mixin
    private DryRun dryRun = new DryRun();

    @Parameters(index = "0", paramLabel = "NAME", description = "link name")
    private String name = "";

    @Parameters(
            index = "1..*",
            paramLabel = "TOPIC",
            description = "topic names; default: the link, and all its topics")
    private List<String> named = new ArrayList<>();

    @Option(
            names = "--accept-missed-tombstones",
            description =
                    "go on with compacted topics that were behind for longer than delete.retention.ms; default: they stop again")
    private boolean acceptsMissedTombstones;

    @Mixin
    private Confirmation confirmation = new Confirmation();

    @Override
    public Integer call() {
        return cluster.talk(this::resume);
    }

    private int resume(Admin admin) {
        MirrorSession session = new MirrorSession(cluster, admin, "cannot resume link " + name);
        boolean isPaused = session.link(name).isPaused();
        boolean unpauses = isPaused && named.isEmpty();
        List<String> topics = topics(session);
        if (acceptsMissedTombstones) {
            confirmation.require(
                    "Keys that the source has deleted may stay here for good, and aborted records may count as committed.",
                    session.what());
        }
        // The topics first: if they are refused, the link stays as it was.
        if (!topics.isEmpty()) {
            session.answer(
                    admin.alterMirror(new MirrorChange.Resume(name, topics, acceptsMissedTombstones), dryRun.effect()));
        }
        if (unpauses) {
            session.answer(admin.alterMirror(
                    new MirrorChange.AlterLink(name, Optional.empty(), OptionalLong.empty(), Optional.of(false)),
                    dryRun.effect()));
        }
        print(unpauses, topics);
        if (isPaused && !unpauses) {
            output.output().note("the link is still paused; tidemark mirror resume " + name + " lets it copy");
        }
        return ExitCode.OK;
    }

    /** Those that have something to resume. */
    private List<String> topics(MirrorSession session) {
        SortedSet<String> mirrors = new TreeSet<>();
        SortedSet<String> troubled = new TreeSet<>();
        session.describe(name).partitions().forEach((partition, each) -> {
            MirrorState state = each.state();
            if (state.isMirror()) {
                mirrors.add(partition.topic());
                if (state.mode() == MirrorState.Mode.STOPPED || state.skippedOffsets() > 0) {
                    troubled.add(partition.topic());
                }
            }
        });
        for (String topic : named) {
            if (!mirrors.contains(topic)) {
                throw session.failure(
                        ExitCode.FAILED,
                        "topic " + topic + " is not one of its mirrors",
                        "tidemark mirror status " + name);
            }
        }
        return troubled.stream()
                .filter(topic -> named.isEmpty() || named.contains(topic))
                .toList();
    }

    private void print(boolean unpauses, List<String> topics) {
        String verb = dryRun.isAsked() ? "would resume " : "resumed ";
        List<String> lines = new ArrayList<>();
        if (unpauses) {
            lines.add(verb + "link " + name);
        }
        topics.forEach(topic -> lines.add(verb + "topic " + topic));
        JsonObject json = new JsonObject();
        json.addProperty("name", name);
        json.addProperty("changed", !lines.isEmpty() && !dryRun.isAsked());
        json.add("topics", MirrorFormat.strings(topics));
        output.output().lines(json, name, lines.isEmpty() ? List.of("nothing to resume") : lines);
    }
}
