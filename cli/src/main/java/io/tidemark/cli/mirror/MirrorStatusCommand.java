package io.tidemark.cli.mirror;

import io.tidemark.cli.support.ClusterOptions;
import io.tidemark.cli.support.CommandFailure;
import io.tidemark.cli.support.ExitCode;
import io.tidemark.cli.support.Output;
import io.tidemark.cli.support.OutputOption;
import io.tidemark.cli.support.PartitionName;
import io.tidemark.cli.support.Pause;
import io.tidemark.cli.support.Seconds;
import io.tidemark.cli.support.WatchOptions;
import io.tidemark.model.MirrorState;
import io.tidemark.runtime.Clock;
import io.tidemark.runtime.SystemClock;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code tidemark mirror status}. */
@Command(
        name = "status",
        description = {
            "Show links, the lag of their topics, and what is not copied.",
            "LAG counts offsets up to the source's end as it was last seen. AGE is the time since the source had nothing that is"
                    + " not committed here; it grows while the source is unreachable.",
            "Exit code 1 if a broker does not respond; the others are still shown. With --wait, 2 if a mirror is stopped or"
                    + " paused, a topic cannot get one, or the named link has none, and 3 if the time is over."
        },
        footerHeading = "%nExamples:%n",
        footer = {
            "  tidemark mirror status",
            "  tidemark mirror status old --partitions --watch",
            "  tidemark mirror status old --wait 1h -o json"
        })
final class MirrorStatusCommand implements Callable<Integer> {
    private static final Duration POLL = Duration.ofMillis(500);

    @Mixin
    private ClusterOptions cluster = new ClusterOptions();

    @Mixin
    private OutputOption output = new OutputOption();

    @Mixin
    private WatchOptions watch = new WatchOptions();

    @Parameters(paramLabel = "NAME", arity = "0..1", description = "link name; default: all")
    private String name = "";

    @Option(names = "--partitions", description = "list every partition; default: those with trouble")
    private boolean showsAll;

    @Option(
            names = "--wait",
            paramLabel = "TIME",
            converter = Seconds.class,
            description =
                    "wait so long at most until all that the source has now is committed here; default: do not wait")
    private @Nullable Integer waitSeconds;

    private int exitCode;

    @Override
    public Integer call() {
        Output out = output.output();
        return cluster.talk(admin -> {
            String what = name.isEmpty() ? "cannot show the links" : "cannot show link " + name;
            MirrorSession session = new MirrorSession(cluster, admin, what);
            watch.run(out, () -> {
                LinkSurvey survey =
                        waitSeconds == null ? session.status(name) : await(session, Duration.ofSeconds(waitSeconds));
                StatusReport.print(survey, showsAll, out);
                exitCode = waitSeconds != null || survey.silent().isEmpty() ? ExitCode.OK : ExitCode.FAILED;
            });
            return exitCode;
        });
    }

    private LinkSurvey await(MirrorSession session, Duration limit) {
        Clock clock = new SystemClock();
        long startNs = clock.monotonicNs();
        CatchUp catchUp = new CatchUp();
        AwaitedTopics topics = new AwaitedTopics(link -> Unmirrored.read(session, link));
        LinkSurvey survey = session.status(name);
        while (true) {
            Duration waited = Duration.ofNanos(clock.monotonicNs() - startNs);
            List<AwaitedTopics.Lack> lacks = topics.lacks(survey, waited);
            survey = session.status(name);
            List<PartitionRow> behind = catchUp.behind(survey, waited);
            if (behind.isEmpty() && lacks.isEmpty()) {
                if (!name.isEmpty()
                        && survey.links().stream()
                                .flatMap(LinkSurvey.Link::partitions)
                                .noneMatch(row -> row.agreed().isMirror())) {
                    throw giveUp(
                            survey, ExitCode.CHECK_FAILED, "link " + name + " has no mirrors, so it copies no records");
                }
                return survey;
            }
            for (PartitionRow row : behind) {
                if (waitsForOperator(survey, row)) {
                    throw giveUp(survey, ExitCode.CHECK_FAILED, row, "will not catch up");
                }
            }
            for (AwaitedTopics.Lack lack : lacks) {
                if (lack.isLasting()) {
                    throw giveUp(survey, ExitCode.CHECK_FAILED, lack.text());
                }
            }
            if (waited.compareTo(limit) >= 0) {
                throw behind.isEmpty()
                        ? giveUp(survey, ExitCode.TIMED_OUT, lacks.getFirst().text())
                        : giveUp(survey, ExitCode.TIMED_OUT, behind.getFirst(), "has not caught up in time");
            }
            Pause.rest(POLL);
        }
    }

    /** By what was agreed: just after a resume, a leader's status still says paused or stopped. */
    private static boolean waitsForOperator(LinkSurvey survey, PartitionRow row) {
        return row.agreed().mode() == MirrorState.Mode.STOPPED
                || survey.links().stream()
                        .map(LinkSurvey.Link::link)
                        .anyMatch(link -> link.isPaused()
                                && link.name().equals(row.agreed().link()));
    }

    private CommandFailure giveUp(LinkSurvey survey, int code, PartitionRow row, String what) {
        return giveUp(
                survey,
                code,
                PartitionName.of(row.name()) + " " + what + (row.reason().isEmpty() ? "" : ": " + row.reason()));
    }

    private CommandFailure giveUp(LinkSurvey survey, int code, String why) {
        StatusReport.print(survey, showsAll, output.output());
        return new CommandFailure(code, why);
    }
}
