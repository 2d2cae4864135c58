package io.tidemark.cli.mirror;

import io.tidemark.cli.support.ClusterOptions;
import io.tidemark.cli.support.Confirmation;
import io.tidemark.cli.support.DryRun;
import io.tidemark.cli.support.Output;
import io.tidemark.cli.support.ReportOption;
import io.tidemark.client.net.Wire;
import io.tidemark.model.MirrorState;
import io.tidemark.model.TopicPartition;
import io.tidemark.model.mirror.MirrorChange;
import io.tidemark.model.mirror.MirrorStatus;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** {@code tidemark mirror failover}. */
@Command(
        name = "failover",
        description = {
            "Make mirrors take writes at once, without their source.",
            "Records that were not copied are lost, and open transactions are aborted. While the source runs, use promote.",
            "It shows where each partition has switched, how far behind it was last known to be, and the aborts."
        },
        footerHeading = "%nExamples:%n",
        footer = {"  tidemark mirror failover east --dry-run", "  tidemark mirror failover east orders --yes -o json"})
final class MirrorFailover implements Callable<Integer> {
    /** A mirror that was caught up so recently has a source that runs. */
    private static final Duration RECENT = Duration.ofSeconds(3);

    @Mixin
    private ClusterOptions cluster = new ClusterOptions();

    @Mixin
    private ReportOption output = new ReportOption();

    @Mixin
    private DryRun dryRun = new DryRun();

    @Mixin
    private Confirmation confirmation = new Confirmation();

    @Parameters(index = "0", paramLabel = "NAME", description = "link name")
    private String name = "";

    @Parameters(index = "1..*", paramLabel = "TOPIC", description = "topic names; default: all of the link")
    private List<String> named = new ArrayList<>();

    @Override
    public Integer call() {
        return cluster.talk(admin -> failOver(new MirrorSession(cluster, admin, "cannot fail over link " + name)));
    }

    private int failOver(MirrorSession session) {
        Output out = output.output();
        LinkTopics chosen = LinkTopics.of(session, name, named);
        // Also promoted ones, whose groups would otherwise wait for the source.
        List<String> topics = List.copyOf(chosen.names(state -> state.mode() != MirrorState.Mode.FAILED_OVER));
        Map<TopicPartition, MirrorStatus> before = new HashMap<>();
        if (!topics.isEmpty()) {
            MirrorChange change = new MirrorChange.Switch(name, topics, true);
            session.answer(session.admin().alterMirror(change, Wire.Effect.VALIDATE_ONLY));
            LinkSurvey survey = session.status(name);
            before = statuses(survey, chosen);
            List<String> unprotected = survey.unprotected(chosen.mirrors().names());
            if (!unprotected.isEmpty()) {
                out.note("warning: " + Waiting.summary(unprotected) + "; choose its settings after the failover");
            }
            if (before.values().stream()
                    .anyMatch(each -> each.state() == MirrorStatus.State.COPYING
                            && each.age().compareTo(RECENT) < 0)) {
                out.note("warning: the source has responded just now; tidemark mirror promote would lose no record");
            }
            confirmation.require(
                    name,
                    LinkTopics.some(topics)
                            + " will take writes here. Records that were not copied are lost, and open"
                            + " transactions are aborted.",
                    session.what());
            if (!dryRun.isAsked()) {
                SwitchReport.apply(session, change, "repeat the command");
            }
        }
        SwitchReport report = dryRun.isAsked()
                ? SwitchReport.now(session, chosen)
                : SwitchReport.await(session, name, chosen.names());
        return report.printFailover(out, before, dryRun.isAsked());
    }

    private static Map<TopicPartition, MirrorStatus> statuses(LinkSurvey survey, LinkTopics chosen) {
        Map<TopicPartition, MirrorStatus> statuses = new HashMap<>();
        survey.links().stream()
                .flatMap(LinkSurvey.Link::partitions)
                .flatMap(row -> row.status().stream())
                .filter(status -> chosen.partitions().containsKey(status.partition()))
                .forEach(status -> statuses.put(status.partition(), status));
        return statuses;
    }
}
