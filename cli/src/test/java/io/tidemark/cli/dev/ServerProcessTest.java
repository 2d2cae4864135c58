package io.tidemark.cli.dev;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.cli.support.Pause;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class ServerProcessTest {
    private static final String MARK = "mark-of-the-test";

    /** Programs that become others; each time there is no command line for a moment. */
    private static final List<String> BECOMES_ANOTHER_TWICE =
            List.of("/bin/sh", "-c", "exec /bin/sh -c 'exec /bin/sh -c \"sleep 60\" " + MARK + "' " + MARK, MARK);

    @TempDir
    private Path directory;

    @Test
    void shouldBeAliveWhileItBecomesAnotherProgram() {
        for (int round = 0; round < 20; round++) {
            ServerProcess process =
                    ServerProcess.start(BECOMES_ANOTHER_TWICE, directory, directory.resolve("out.log"), "", MARK);
            try {
                for (int look = 0; look < 1_000; look++) {
                    assertThat(process.isAlive())
                            .as("round %s, look %s", round, look)
                            .isTrue();
                }
            } finally {
                process.kill();
            }
            assertThat(process.isAlive()).isFalse();
        }
    }

    @Test
    void shouldNotWaitForAParentToReapIt() throws IOException {
        Path followed = Files.createFile(directory.resolve(MARK));
        Process parent = new ProcessBuilder(
                        "/bin/sh", "-c", "tail -f \"$0\" & echo $!; exec sleep 600", followed.toString())
                .start();
        try {
            long pid = Long.parseLong(parent.inputReader().readLine());
            // Until its exec, the shell would reap the child.
            assertThat(Pause.until(
                            () -> !parent.info().commandLine().orElse(MARK).contains(MARK), Duration.ofMinutes(1)))
                    .isTrue();
            ServerProcess process = new ServerProcess(pid, MARK);
            assertThat(process.isAlive()).isTrue();

            process.stop(Duration.ofMinutes(10));

            assertThat(process.isAlive()).isFalse();
            assertThat(Path.of("/proc", Long.toString(pid), "status")).content().contains("zombie");
        } finally {
            parent.descendants().forEach(ProcessHandle::destroyForcibly);
            parent.destroyForcibly();
        }
    }

    @Test
    void shouldNotTakeAnotherProcessOfThatNumberForItsOwn() {
        assertThat(new ServerProcess(ProcessHandle.current().pid(), "no command line holds this: " + directory)
                        .isAlive())
                .isFalse();
    }
}
