package io.tidemark.cli.reassign;

import io.tidemark.cli.support.CommandFailure;
import io.tidemark.cli.support.ExitCode;
import io.tidemark.cli.support.Output;
import io.tidemark.cli.support.PartitionName;
import io.tidemark.cli.support.Pause;
import io.tidemark.cli.support.Progress;
import io.tidemark.cli.support.ProgressOption;
import io.tidemark.cli.support.Seconds;
import io.tidemark.client.reassign.CopyProgress;
import io.tidemark.model.ReassignmentStatus;
import io.tidemark.model.TopicPartition;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** Reads a reassignment again and again; mixed into the commands that can wait for one. */
final class Watch {
    @Spec(Spec.Target.MIXEE)
    private CommandSpec command = CommandSpec.create();

    @Mixin
    private ProgressOption progressOption = new ProgressOption();

    @Option(
            names = {"--wait", "--watch"},
            description =
                    "show progress until the reassignment finishes, up to --timeout if given; default: return immediately")
    private boolean wanted;

    @Option(
            names = "--interval",
            paramLabel = "TIME",
            converter = Seconds.class,
            defaultValue = "1s",
            description = "polling interval, at least 1s; default ${DEFAULT-VALUE}")
    private int intervalSeconds;

    boolean isWanted() {
        return wanted;
    }

    /** How it stands, from two readings if there is a rate to tell. */
    static StatusReport look(Session session, ReassignmentStatus status) {
        Reading first = first(session, status);
        if (first.hasEnded()) {
            return first.report();
        }
        Pause.rest(Session.SAMPLE);
        return next(session, first).report();
    }

    /** Follows it to its end and prints that; answers the exit code, which is OK for the expected end alone. */
    int await(Session session, ReassignmentStatus status, ReassignmentStatus.State expected) {
        StatusReport last = follow(session, status);
        last.printSummary(session.output());
        if (!last.status().state().hasEnded()) {
            throw new CommandFailure(ExitCode.TIMED_OUT, "timed out; the reassignment continues", attach(status));
        }
        return last.status().state() == expected ? ExitCode.OK : ExitCode.FAILED;
    }

    private StatusReport follow(Session session, ReassignmentStatus status) {
        Output output = session.output();
        long startNs = Session.CLOCK.monotonicNs();
        // The default of --timeout suits one answer; a move may take days.
        long limitNs = command.commandLine().getParseResult().hasMatchedOption("--timeout")
                ? session.cluster().timeout().toNanos()
                : Long.MAX_VALUE;
        Reading reading = first(session, status);
        AtomicReference<String> line = new AtomicReference<>(reading.report().line());
        Map<TopicPartition, ReassignmentStatus.Step> told = new HashMap<>();
        try (Progress progress =
                progressOption.start(progressOption.mode(output), () -> Objects.requireNonNull(line.get()))) {
            progress.onInterrupt(
                    () -> output.note("detached; the reassignment continues; re-attach with: " + attach(status)));
            while (!reading.hasEnded() && Session.CLOCK.monotonicNs() - startNs < limitNs) {
                tellNews(reading.report().progress(), told, progress);
                output.event(reading.report()::json);
                long leftSeconds = TimeUnit.NANOSECONDS.toSeconds(limitNs - (Session.CLOCK.monotonicNs() - startNs));
                Pause.rest(Duration.ofSeconds(Math.max(1, Math.min(intervalSeconds, leftSeconds))));
                try {
                    reading = next(session, reading);
                } catch (CommandFailure failure) {
                    // A reassignment outlives a controller, and so does the wait for it.
                    if (failure.exitCode() != ExitCode.CANNOT_CONNECT && failure.exitCode() != ExitCode.TIMED_OUT) {
                        throw new CommandFailure(
                                failure.exitCode(), String.valueOf(failure.getMessage()), attach(status));
                    }
                    progress.note(failure.getMessage() + "; retrying");
                }
                line.set(reading.report().line());
            }
            tellNews(reading.report().progress(), told, progress);
        }
        return reading.report();
    }

    private static Reading first(Session session, ReassignmentStatus status) {
        return Reading.first(status, session.layout(), Session.CLOCK.monotonicNs());
    }

    private static Reading next(Session session, Reading last) {
        return last.next(session.status(last.report().status().id()), session.layout(), Session.CLOCK.monotonicNs());
    }

    private static void tellNews(
            CopyProgress copied, Map<TopicPartition, ReassignmentStatus.Step> told, Progress progress) {
        for (CopyProgress.Move each : copied.moves()) {
            ReassignmentStatus.Move move = each.status();
            if (told.put(move.move().partition(), move.step()) != move.step()
                    && move.step() != ReassignmentStatus.Step.QUEUED) {
                progress.step(PartitionName.of(move.move().partition()) + " " + StatusReport.step(move));
            }
        }
    }

    static String attach(ReassignmentStatus status) {
        return "tidemark reassign status " + status.id() + " --watch";
    }
}
