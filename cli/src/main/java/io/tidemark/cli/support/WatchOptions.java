package io.tidemark.cli.support;

import io.tidemark.runtime.SystemClock;
import java.time.Duration;
import java.time.Instant;
import picocli.CommandLine.Option;

/** {@code --watch} of commands that print a report. */
public final class WatchOptions {
    @Option(names = "--watch", description = "print the report repeatedly until interrupted; default: once")
    private boolean watch;

    @Option(
            names = "--interval",
            paramLabel = "TIME",
            converter = Seconds.class,
            defaultValue = "2s",
            description = "pause between the reports of --watch; default ${DEFAULT-VALUE}")
    private int intervalSeconds;

    /** Runs the report once; or, with {@code --watch}, until an interrupt or until nobody reads it any more. */
    public void run(Output output, Runnable report) {
        if (intervalSeconds < 1) {
            throw new CommandFailure(ExitCode.USAGE, "--interval must be at least 1 second");
        }
        if (!watch) {
            report.run();
            return;
        }
        while (!System.out.checkError()) {
            output.remark("--- " + Instant.ofEpochMilli(new SystemClock().wallMs()));
            try {
                report.run();
            } catch (CommandFailure e) {
                // A watch outlasts outages, and may start before its subject exists.
                output.note(String.valueOf(e.getMessage()));
            }
            Pause.rest(Duration.ofSeconds(intervalSeconds));
        }
    }
}
