package io.tidemark.cli.mirror;

import com.google.gson.JsonObject;
import io.tidemark.cli.support.ClusterOptions;
import io.tidemark.cli.support.CommandFailure;
import io.tidemark.cli.support.Confirmation;
import io.tidemark.cli.support.DryRun;
import io.tidemark.cli.support.ExitCode;
import io.tidemark.cli.support.OutputOption;
import io.tidemark.client.TidemarkException;
import io.tidemark.client.admin.Admin;
import io.tidemark.client.net.Wire;
import io.tidemark.model.ErrorCode;
import io.tidemark.model.MirrorState;
import io.tidemark.model.mirror.MirrorChange;
import io.tidemark.model.mirror.MirrorLink;
import java.util.List;
import java.util.SortedSet;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** {@code tidemark mirror delete}. */
@Command(
        name = "delete",
        description = {
            "Delete a link that has no mirrors left.",
            "Promote its topics, fail over, or delete them first. The topics, and the ACLs and offsets that were copied, stay."
        },
        footerHeading = "%nExamples:%n",
        footer = {"  tidemark mirror delete old --dry-run", "  tidemark mirror delete old --yes"})
final class MirrorDelete implements Callable<Integer> {
    @Mixin
    private ClusterOptions cluster = new ClusterOptions();

    @Mixin
    private OutputOption output = new OutputOption();

    @Mixin
    private DryRun dryRun = new DryRun();

    @Parameters(paramLabel = "NAME", description = "link name")
    private String name = "";

    @Mixin
    private Confirmation confirmation = new Confirmation();

    @Override
    public Integer call() {
        return cluster.talk(this::delete);
    }

    private int delete(Admin admin) {
        MirrorSession session = new MirrorSession(cluster, admin, "cannot delete link " + name);
        MirrorLink old = session.link(name);
        MirrorChange change = new MirrorChange.DeleteLink(name);
        try {
            session.answer(admin.alterMirror(change, Wire.Effect.SAID));
        } catch (CommandFailure e) {
            // The usual advice for this error is about other rules.
            boolean hasMirrors =
                    e.getCause() instanceof TidemarkException cause && cause.error() == ErrorCode.POLICY_VIOLATION;
            throw hasMirrors
                    ? new CommandFailure(
                            e.exitCode(),
                            String.valueOf(e.getMessage()),
                            "tidemark mirror status " + name + " lists its mirrors")
                    : e;
        }
        requireNothingLeft(session, old);
        confirmation.require(
                "Groups that have not moved yet will begin at the offsets that were copied last, and nothing will watch the source of link "
                        + name + " any more.",
                session.what());
        if (!dryRun.isAsked()) {
            session.answer(admin.alterMirror(change));
        }
        JsonObject json = MirrorFormat.json(old);
        json.addProperty("changed", !dryRun.isAsked());
        output.output().sentence(json, name, (dryRun.isAsked() ? "would delete" : "deleted") + " link " + name);
        return ExitCode.OK;
    }

    /** The source is switched off next, so this is the last time to say what only it has. */
    private void requireNothingLeft(MirrorSession session, MirrorLink link) {
        LinkTopics topics = new LinkTopics(link, session.describe(name).partitions());
        if (topics.names(state -> state.mode() == MirrorState.Mode.PROMOTED).isEmpty()) {
            return;
        }
        session.status(name).links().stream()
                .flatMap(each -> each.problems().stream())
                .filter(each -> List.of("promoted-topic", "moved-group").contains(each.kind()))
                .forEach(each -> output.output().note("warning: " + each.subject() + ": " + each.message()));
        SortedSet<String> lacking;
        try {
            lacking = Unmirrored.read(session, link);
        } catch (CommandFailure e) {
            output.output()
                    .note("warning: cannot list the source's topics: "
                            + (e.getCause() == null ? e : e.getCause()).getMessage());
            return;
        }
        if (!lacking.isEmpty()) {
            throw session.failure(
                    ExitCode.REFUSED,
                    "the link has not copied " + LinkTopics.some(lacking) + " of the source",
                    Unmirrored.advice(name));
        }
    }
}
