package io.tidemark.cli.mirror;

import com.google.gson.JsonObject;
import io.tidemark.cli.reassign.Arguments;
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

/** {@code tidemark mirror throttle}. */
@Command(
        name = "throttle",
        description = {"Limit how fast each broker copies from a link's source."},
        footerHeading = "%nExamples:%n",
        footer = {"  tidemark mirror throttle old 100MB", "  tidemark mirror throttle old none"})
final class MirrorThrottle implements Callable<Integer> {
    @Mixin
    private ClusterOptions cluster = new ClusterOptions();

    @Mixin
    private OutputOption output = new OutputOption();

    @Mixin
    private DryRun dryRun = new DryRun();

    @Parameters(index = "0", paramLabel = "NAME", description = "link name")
    private String name = "";

    @Parameters(
            index = "1",
            paramLabel = "RATE",
            description = "per broker and second, with a unit (50MB, 400Mbit), or none")
    private String rate = "";

    @Override
    public Integer call() {
        long bytesPerSecond = Arguments.throttle(rate);
        return cluster.talk(admin -> throttle(admin, bytesPerSecond));
    }

    private int throttle(Admin admin, long bytesPerSecond) {
        MirrorSession session = new MirrorSession(cluster, admin, "cannot throttle link " + name);
        MirrorLink old = session.link(name);
        MirrorChange.AlterLink change =
                new MirrorChange.AlterLink(name, Optional.empty(), OptionalLong.of(bytesPerSecond), Optional.empty());
        session.answer(admin.alterMirror(change, dryRun.effect()));
        JsonObject json = MirrorFormat.json(change.appliedTo(old));
        json.addProperty("changed", old.bytesPerSecond() != bytesPerSecond && !dryRun.isAsked());
        output.output()
                .sentence(
                        json,
                        name,
                        "link " + name + (dryRun.isAsked() ? " would be " : " is ")
                                + MirrorFormat.throttle(bytesPerSecond));
        return ExitCode.OK;
    }
}
