package io.tidemark.cli.mirror;

import com.google.gson.JsonObject;
import io.tidemark.cli.support.ClusterOptions;
import io.tidemark.cli.support.DryRun;
import io.tidemark.cli.support.ExitCode;
import io.tidemark.cli.support.OutputOption;
import io.tidemark.client.admin.Admin;
import io.tidemark.model.mirror.MirrorChange;
import io.tidemark.model.mirror.MirrorLink;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** {@code tidemark mirror pause}. */
@Command(
        name = "pause",
        description = {
            "Pause a link: it begins no new fetch until it is resumed.",
            "The source's retention and compaction go on, so a long pause can lose records, and stop compacted topics."
        },
        footerHeading = "%nExamples:%n",
        footer = {"  tidemark mirror pause old", "  tidemark mirror pause old --dry-run"})
final class MirrorPause implements Callable<Integer> {
    @Mixin
    private ClusterOptions cluster = new ClusterOptions();

    @Mixin
    private OutputOption output = new OutputOption();

    @Mixin
    private DryRun dryRun = new DryRun();

    @Parameters(paramLabel = "NAME", description = "link name")
    private String name = "";

    @Override
    public Integer call() {
        return cluster.talk(this::pause);
    }

    private int pause(Admin admin) {
        MirrorSession session = new MirrorSession(cluster, admin, "cannot pause link " + name);
        MirrorLink old = session.link(name);
        MirrorChange.AlterLink change =
                new MirrorChange.AlterLink(name, Optional.empty(), OptionalLong.empty(), Optional.of(true));
        session.answer(admin.alterMirror(change, dryRun.effect()));
        JsonObject json = MirrorFormat.json(change.appliedTo(old));
        json.addProperty("changed", !old.isPaused() && !dryRun.isAsked());
        String done = (dryRun.isAsked() ? "would pause" : "paused") + " link " + name;
        output.output().sentence(json, name, old.isPaused() ? "link " + name + " is already paused" : done);
        return ExitCode.OK;
    }
}
