package io.tidemark.chaos.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.chaos.check.RunCheck;
import io.tidemark.chaos.check.RunVerdict;
import io.tidemark.chaos.model.RunFolder;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** The drivers of other libraries work with TLS and SASL. */
@Tag("alone")
@Tag("slow")
final class OtherClientsLoginIT {
    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    Path directory;

    @Test
    @Timeout(value = 10, unit = TimeUnit.MINUTES)
    void shouldLogInWithEveryLibrary() {
        Invocation run = Invocation.of(
                "run",
                "--secure",
                "--other-clients",
                "--nemeses=client-crash",
                "--seed=1",
                "--duration=5s",
                "--rate=100",
                "--zookeepers=1",
                "--out=" + directory);

        RunVerdict verdict = RunCheck.stored(new RunFolder(directory));
        assertThat(verdict.illegalKinds()).as(run.output()).isEmpty();
        assertThat(verdict.otherClients()).hasSize(28).allMatch(client -> client.resumedMs() >= 0);
    }
}
