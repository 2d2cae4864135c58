package io.tidemark.chaos.nemesis;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.tidemark.chaos.cluster.ShellServer;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class HostFaultsIT {
    @TempDir
    private Path directory;

    // Fails if: damage always follows a kill on the same boot, or the detail does not say what happened.
    @Test
    void shouldEndABrokerInEachOfThreeWays() throws IOException {
        Set<String> seen = new TreeSet<>();
        Random random = new Random(1);
        try (ShellServer shell = new ShellServer(directory, "true")) {
            for (int i = 0; i < 8; i++) {
                await().until(shell.start());
                AtomicBoolean rebooted = new AtomicBoolean();
                String detail = HostFaults.end(shell.server, () -> rebooted.set(true), random);
                seen.add(detail + ", " + shell.statuses().get(i) + ", " + rebooted.get());
            }
        }

        assertThat(seen)
                .containsExactlyInAnyOrder(
                        "SIGKILL, 137, false", "clean stop, 143, false", "clean stop and a new boot id, 143, true");
    }

    // Fails if: a stop waits for a paused process, or lets it run again.
    @Test
    void shouldKillAPausedProcessAtOnce() throws IOException {
        try (ShellServer shell = new ShellServer(directory, "true")) {
            await().until(shell.start());
            shell.server.pause();

            assertThat(shell.server.stopOrKill(Duration.ofDays(1))).isFalse();
            assertThat(shell.statuses()).containsExactly(137);
        }
    }

    // Fails if: a stop hangs on a process that does not end, or calls its kill clean.
    @Test
    void shouldKillAProcessThatDoesNotStop() throws IOException {
        try (ShellServer shell = new ShellServer(directory, "trap '' TERM")) {
            await().until(shell.start());

            assertThat(shell.server.stopOrKill(Duration.ofMillis(100))).isFalse();
            assertThat(shell.statuses()).containsExactly(137);
        }
    }
}
