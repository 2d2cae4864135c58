package io.tidemark.cli.mirror;

import com.google.gson.JsonObject;
import io.tidemark.cli.support.ClusterOptions;
import io.tidemark.cli.support.Confirmation;
import io.tidemark.cli.support.DryRun;
import io.tidemark.cli.support.ExitCode;
import io.tidemark.cli.support.Output;
import io.tidemark.cli.support.OutputOption;
import io.tidemark.cli.support.Printable;
import io.tidemark.model.mirror.MoveOutcome;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code tidemark mirror move-group}. */
@Command(
        name = "move-group",
        description = {
            "Copy a group's offsets a last time, so that its consumers can commit here.",
            "For consumers that assign their partitions; a group whose consumers join moves by itself. Stop them at the source"
                    + " first: the source does not show whether they run. The link never copies the group again.",
            "Prompts on a terminal; otherwise requires --yes."
        },
        footerHeading = "%nExamples:%n",
        footer = {"  tidemark mirror move-group old billing", "  tidemark mirror move-group old billing --force --yes"})
final class MirrorMoveGroup implements Callable<Integer> {
    @Mixin
    private ClusterOptions cluster = new ClusterOptions();

    @Mixin
    private OutputOption output = new OutputOption();

    @Mixin
    private Confirmation confirmation = new Confirmation();

    @Mixin
    private DryRun dryRun = new DryRun();

    @Parameters(index = "0", paramLabel = "NAME", description = "link name")
    private String name = "";

    @Parameters(index = "1", paramLabel = "GROUP", description = "group id")
    private String group = "";

    @Option(
            names = "--force",
            description =
                    "move even if the group has members at the source, the source is unreachable or a mirror is behind;"
                            + " records may be read twice; default: refuse")
    private boolean isForced;

    @Override
    public Integer call() {
        return cluster.talk(admin -> run(new MirrorSession(cluster, admin, "cannot move group " + group)));
    }

    private int run(MirrorSession session) {
        var _ = session.describe(name);
        confirmation.require(
                group,
                List.of(
                        "Link " + name + " will never copy the offsets of group " + group + " again.",
                        isForced
                                ? "What it has read or still reads at the source may be read again here."
                                : "Its consumers at the source must have stopped."),
                "nothing was moved");
        MoveOutcome outcome =
                session.answer(session.admin().mirrors().moveGroup(name, group, isForced, dryRun.effect()));
        if (outcome.kind() == MoveOutcome.Kind.REFUSED) {
            throw session.failure(
                    ExitCode.REFUSED,
                    outcome.message(),
                    isForced
                            ? "see tidemark mirror status " + name + ", then retry"
                            : "check the group's id; retry once that is over, or accept records that are read twice with --force");
        }
        print(output.output(), outcome);
        return ExitCode.OK;
    }

    private void print(Output out, MoveOutcome outcome) {
        boolean moves = outcome.kind() == MoveOutcome.Kind.MOVED;
        JsonObject json = new JsonObject();
        json.addProperty("link", name);
        json.addProperty("group", group);
        json.addProperty("changed", moves && !dryRun.isAsked());
        json.addProperty("hadMoved", !moves);
        json.addProperty("offsets", outcome.offsets());
        json.addProperty("warning", outcome.message());
        String subject = "group " + Printable.of(group);
        out.sentence(
                json,
                group,
                moves
                        ? (dryRun.isAsked() ? "would move " : "moved ") + subject + "; offsets from the source: "
                                + outcome.offsets()
                        : subject + " has already moved");
        if (!outcome.message().isEmpty()) {
            out.note("warning: " + outcome.message());
        }
    }
}
