package io.tidemark.systemtests;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.tidemark.cli.Tidemark;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The autopilot's commands on a cluster of {@code dev start}. */
final class AutopilotCommandsIT {
    @TempDir
    private Path directory;

    private CommandLine tidemark;
    private Path cluster;
    private String bootstrap;

    @AfterEach
    void stop() {
        CommandLine.killCluster(cluster);
    }

    // Fails if: dev start sets no mode, or sets it at every start; the plan's file lacks the cluster's id
    @Test
    void shouldBeOnInANewClusterOnlyAndGiveAdviceThatCanBeApplied() {
        tidemark = CommandLine.inThisJvm(directory);
        cluster = directory.resolve("cluster");
        tidemark.run("dev", "start", "--brokers=2", "--dir=" + cluster);
        bootstrap = "--bootstrap=" + CommandLine.bootstrapOf(cluster);
        awaitStatus("mode on");
        tidemark.run("config", "set", "cluster", "broker.silence.timeout.ms=6000", bootstrap);
        await().atMost(Duration.ofSeconds(60))
                .untilAsserted(() -> assertThat(tidemark.run("cluster", "health", "-o", "json", bootstrap))
                        .contains("silence-timeout-unused", "brokers 1, 2: broker.silence.timeout.ms=6000"));

        tidemark.run("config", "unset", "cluster", "autopilot.mode", bootstrap);
        tidemark.run("dev", "start", "--dir=" + cluster);
        awaitStatus("mode advise");

        tidemark.run("topic", "create", "orders", "--replica-assignment=1,1,1,1", bootstrap);
        tidemark.run("config", "set", "cluster", "autopilot.settle.ms=500", "autopilot.disk.percent=95", bootstrap);
        awaitStatus("fill +advised +2 ");
        String file = "--file=" + directory.resolve("plan.json");
        assertThat(tidemark.run("autopilot", "plan", file, bootstrap)).contains("2 moves");
        assertThat(runOvertaken("reassign", "apply", file, "--throttle=none", "--yes", "--wait", bootstrap))
                .containsSubsequence("2 moves", "no moves", "2 partitions already at the target");
        assertThat(tidemark.run("reassign", "history", "-o", "name", bootstrap)).hasLineCount(1);

        awaitStatus("fill +fine");
        assertThat(tidemark.run("autopilot", "history", "-o", "json", bootstrap))
                .startsWith("[")
                .doesNotContain("fill");
    }

    /** When the command begins to show its plan, the same command runs to its end, and so leaves it no move. */
    private String runOvertaken(String... arguments) {
        StringWriter out = new StringWriter() {
            private boolean isOvertaken;

            @Override
            public void flush() {
                if (!isOvertaken && getBuffer().length() > 0) {
                    isOvertaken = true;
                    tidemark.run(arguments);
                }
            }
        };
        int status = Tidemark.commandLine(arguments[0])
                .setOut(new PrintWriter(out, true))
                .execute(arguments);
        assertThat(status).as("%s", out).isZero();
        return out.toString();
    }

    private void awaitStatus(String pattern) {
        await().atMost(Duration.ofSeconds(60))
                .untilAsserted(() -> assertThat(tidemark.print("autopilot", "status", bootstrap))
                        .containsPattern(pattern));
    }
}
