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
import io.tidemark.client.TidemarkException;
import io.tidemark.client.net.Wire;
import io.tidemark.mirror.cutover.Proof;
import io.tidemark.model.ErrorCode;
import io.tidemark.model.MirrorState;
import io.tidemark.model.TopicPartition;
import io.tidemark.model.mirror.FenceState.Action;
import io.tidemark.model.mirror.LogEnds;
import io.tidemark.model.mirror.MirrorChange;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code tidemark mirror promote}. */
@Command(
        name = "promote",
        description = {
            "Make mirrors take writes, and lose no record of their source.",
            "It stops the source's producers with a fence, proves that all records are here, and switches. Move consumers first.",
            "Exit code 3 if a step takes too long; the fence then stays until the command is repeated or aborted."
        },
        footerHeading = "%nExamples:%n",
        footer = {
            "  tidemark mirror promote old",
            "  tidemark mirror promote old orders payments --source-config admin.properties",
            "  tidemark mirror promote old --abort"
        })
final class MirrorPromote implements Callable<Integer> {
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

    @Parameters(index = "0", paramLabel = "NAME", description = "link name")
    private String name = "";

    @Parameters(
            index = "1..*",
            paramLabel = "TOPIC",
            description = "topics that move together, such as those of one transaction; default: all of the link")
    private List<String> named = new ArrayList<>();

    @Option(
            names = "--producers-stopped",
            description = "set no fence, because nothing writes to the topics any more; default: fence the source")
    private boolean producersStopped;

    @Option(
            names = "--source-config",
            paramLabel = "FILE",
            description =
                    "a Kafka client's properties, bootstrap.servers too, with which this process sets the fence; default: a broker does, as the link's user")
    private @Nullable Path sourceConfig;

    @Option(names = "--abort", description = "lift the fence of topics that are still mirrors; default: promote")
    private boolean abort;

    @Option(
            names = "--wait",
            paramLabel = "TIME",
            converter = Seconds.class,
            defaultValue = "2m",
            description =
                    "how long each step may take: catching up, copying settings and ACLs, the fence, the proof; default ${DEFAULT-VALUE}")
    private int waitSeconds;

    @Override
    public Integer call() {
        if (producersStopped && (abort || sourceConfig != null)) {
            throw new CommandFailure(
                    ExitCode.USAGE, "--producers-stopped cannot be combined with --abort or --source-config");
        }
        String what = (abort ? "cannot lift the fence of link " : "cannot promote link ") + name;
        return cluster.talk(admin -> {
            MirrorSession session = new MirrorSession(cluster, admin, what);
            LinkTopics chosen = choose(session);
            try (FenceAccess fence = new FenceAccess(session, chosen.link(), sourceConfig)) {
                return abort ? abort(session, chosen, fence) : promote(session, chosen, fence);
            }
        });
    }

    /** The whole link includes the topics that the source has just created. */
    private LinkTopics choose(MirrorSession session) {
        LinkTopics known = LinkTopics.of(session, name, named);
        if (abort || !named.isEmpty()) {
            return known;
        }
        SortedSet<String> lacking;
        try {
            lacking = Unmirrored.read(session, known.link());
        } catch (CommandFailure e) {
            // Finished topics are still reported without the source, and mirrors fail in their own steps.
            output.output().note("warning: cannot list the source's topics: " + Waiting.reason(e));
            return known;
        }
        if (!lacking.isEmpty() && !dryRun.isAsked() && !known.link().isPaused()) {
            Waiting.require(session, new LastSync(session, name, lacking)::attempt);
            lacking = Unmirrored.read(session, known.link());
        }
        if (!lacking.isEmpty()) {
            throw session.failure(
                    ExitCode.REFUSED,
                    "the link does not mirror all of " + LinkTopics.some(lacking) + ", which the source has",
                    "a new topic is mirrored within 30 s; else " + Unmirrored.advice(name));
        }
        return LinkTopics.of(session, name, named);
    }

    private int abort(MirrorSession session, LinkTopics chosen, FenceAccess fence) {
        SortedSet<String> topics = chosen.mirrors().names();
        if (topics.isEmpty() || (!named.isEmpty() && !topics.containsAll(named))) {
            throw session.failure(
                    ExitCode.REFUSED,
                    "this cluster already takes the writes of "
                            + LinkTopics.some(chosen.names(MirrorState::isSwitched)),
                    "to go back to a Tidemark, run tidemark mirror reverse there");
        }
        if (!dryRun.isAsked()) {
            cancelSwitch(session, topics);
            fence.run(Action.LIFT, topics);
        }
        JsonObject json = new JsonObject();
        json.addProperty("link", name);
        json.addProperty("dryRun", dryRun.isAsked());
        json.add("unfenced", MirrorFormat.strings(topics));
        output.output()
                .sentence(
                        json,
                        name,
                        (dryRun.isAsked() ? "would leave no fence" : "no fence is left") + " on "
                                + LinkTopics.some(topics) + " at the source");
        return ExitCode.OK;
    }

    /** The switch of an earlier command may still be on its way. If it landed after the fence is lifted, both clusters would take writes. */
    private void cancelSwitch(MirrorSession session, SortedSet<String> topics) {
        try {
            session.answer(session.admin()
                    .alterMirror(new MirrorChange.CancelSwitch(name, List.copyOf(topics)), Wire.Effect.APPLIED));
        } catch (CommandFailure e) {
            if (!(e.getCause() instanceof TidemarkException refusal && refusal.error() == ErrorCode.INVALID_REQUEST)) {
                throw e;
            }
            output.output()
                    .note(
                            "warning: a broker here is too old to cancel a switch. If a promote has just timed out at its switch,"
                                    + " see in tidemark mirror status that the topics stay mirrors");
        }
    }

    private int promote(MirrorSession session, LinkTopics chosen, FenceAccess fence) {
        Output out = output.output();
        LinkTopics mirrors = chosen.mirrors();
        SortedMap<TopicPartition, Long> proven = new TreeMap<>();
        if (!mirrors.partitions().isEmpty()) {
            Promotion promotion = new Promotion(
                    session,
                    mirrors,
                    named.isEmpty(),
                    producersStopped ? Optional.empty() : Optional.of(fence),
                    Duration.ofSeconds(waitSeconds));
            Proof.Round first = promotion.look();

            warnOfSkippedOffsets(mirrors, out);
            warnOfLaterStarts(first, out);
            confirmation.require(
                    (producersStopped
                                    ? "Provided that nothing writes to them at the source, "
                                    : "The source will refuse writes to them, and ")
                            + LinkTopics.some(mirrors.names()) + " will take writes here instead of being copied.",
                    session.what());
            if (dryRun.isAsked()) {
                MirrorChange change = new MirrorChange.Switch(name, List.copyOf(mirrors.names()), false);
                session.answer(session.admin().alterMirror(change, Wire.Effect.VALIDATE_ONLY));
                session.status(name).unprotected(mirrors.names()).forEach(text -> out.note("warning: " + text));
                printPlan(mirrors.names(), first, out);
                return ExitCode.OK;
            }
            try (LiftedThrottle throttle = new LiftedThrottle(session, chosen.link(), out);
                    Progress shown = progress.start(progress.mode(out), promotion::line)) {
                shown.onInterrupt(() -> {
                    out.note("interrupted; " + promotion.aftermath());
                    throttle.restore();
                });
                throttle.lift();
                Promotion.Proven result = promotion.run(first.source(), shown);
                SwitchReport.apply(session, result.change(), promotion.aftermath());
                proven = result.offsets();
            }
        }
        return SwitchReport.await(session, name, chosen.names()).printPromotion(out, proven);
    }

    private static void warnOfSkippedOffsets(LinkTopics mirrors, Output out) {
        SortedSet<String> topics = mirrors.names(state -> state.skippedOffsets() > 0);
        if (!topics.isEmpty()) {
            out.note("warning: the source deleted records of " + LinkTopics.some(topics) + " before they were copied");
        }
    }

    private static void warnOfLaterStarts(Proof.Round round, Output out) {
        SortedMap<TopicPartition, LogEnds> own = new TreeMap<>();
        round.mirrors().forEach((partition, mirror) -> own.put(partition, mirror.ends()));
        LogStarts.warningOfUncopied(own, round.source()).ifPresent(out::note);
    }

    private void printPlan(SortedSet<String> topics, Proof.Round round, Output out) {
        List<String> waits =
                new Proof(Proof.INTERVAL).onRound(round) instanceof Proof.Waits found ? found.reasons() : List.of();
        JsonObject json = new JsonObject();
        json.addProperty("link", name);
        json.addProperty("dryRun", true);
        json.add("topics", MirrorFormat.strings(topics));
        json.add("waitsFor", MirrorFormat.strings(waits));
        out.lines(
                json,
                name,
                List.of(
                        "would " + (producersStopped ? "" : "fence the source, and ") + "promote "
                                + LinkTopics.some(topics),
                        waits.isEmpty()
                                ? "all records of the source are here now"
                                : "would wait for " + Waiting.summary(waits)));
        if (!producersStopped) {
            out.remark("a dry run does not test the right to set the fence");
        }
    }
}
