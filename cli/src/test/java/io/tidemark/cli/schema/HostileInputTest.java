package io.tidemark.cli.schema;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs {@link HostileInputs} in a JVM with a small heap. {@code -Dtidemark.seed=N} repeats a run. */
final class HostileInputTest {
    @Test
    void shouldRefuseEachWithinASecondAnd256MiB(@TempDir Path directory) throws Exception {
        long seed = Long.getLong("tidemark.seed", new SecureRandom().nextLong());
        Path log = directory.resolve("log");
        Process process = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-Xms256m",
                        "-Xmx256m",
                        "-XX:+UseSerialGC",
                        "-XX:TieredStopAtLevel=1",
                        "-cp",
                        System.getProperty("java.class.path"),
                        HostileInputs.class.getName(),
                        Long.toString(seed))
                .redirectErrorStream(true)
                .redirectOutput(log.toFile())
                .start();
        try {
            boolean passed = process.waitFor(100, TimeUnit.SECONDS) && process.exitValue() == 0;
            assertThat(passed)
                    .as("seed %d%n%s", seed, Files.readString(log, ISO_8859_1))
                    .isTrue();
        } finally {
            process.destroyForcibly();
        }
    }
}
