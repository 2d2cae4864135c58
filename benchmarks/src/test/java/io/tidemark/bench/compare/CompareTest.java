package io.tidemark.bench.compare;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import picocli.CommandLine;

final class CompareTest {
    private final StringWriter errors = new StringWriter();

    @TempDir
    private Path directory;

    @Test
    void shouldCheckGoodOptionsWithoutMeasuring() {
        assertThat(check(directory, "--broker-heap=2G", "--quiet-wait=0")).isZero();
        assertThat(directory).isEmptyDirectory();
    }

    @ParameterizedTest
    @CsvSource({
        "--rows=none, there is no row none",
        "--reps=0, must be at least 1",
        "--quiet-percent=-1, must not be negative",
        "--quiet-wait=-1, must not be negative",
        "--threads-warm-up=-1, must not be negative",
        "--brief-warm-up=-1, must not be negative",
        "--phases=warm, there is no phase warm",
        "--kills=0, must be at least 1",
        "--profile-locks, needs a row of the threads phase",
        "--broker-heap=1GB, take a size",
        "--client-heap=0, take a size"
    })
    void shouldRefuseABadOption(String option, String message) {
        assertThat(check(directory, option)).isEqualTo(2);
        assertThat(errors.toString().lines().findFirst().orElseThrow()).contains(message);
    }

    @Test
    void shouldRunTheThreadsPhaseWhenItOrItsRowsAreNamed() {
        assertThat(check(directory, "--profile-locks", "--phases=THREADS")).isZero();
        assertThat(check(directory, "--profile-locks", "--rows=threads-tls")).isZero();
    }

    @Test
    void shouldRefuseABaselineThatWouldNotRun() {
        assertThat(check(directory, "--baseline=" + directory, "--phases=COLD")).isEqualTo(2);
        assertThat(errors.toString()).startsWith("--baseline needs a row of the steady phase");
    }

    @Test
    void shouldGoOnWithTheNextPhaseIfAClusterDoesNotStart() throws IOException {
        // The directory holds no distribution.
        assertThat(run(directory, "--systems=tidemark", "--phases=cold-disk,sync,recovery"))
                .isEqualTo(1);

        try (DirectoryStream<Path> tables = Files.newDirectoryStream(directory.resolve("results"), "*.md")) {
            assertThat(Files.readString(tables.iterator().next()))
                    .containsSubsequence(
                            "cold-disk-all-rest-of-phase-0 failed",
                            "sync-all-rest-of-phase-0 failed",
                            "recovery-tidemark-rest-of-phase-0 failed");
        }
    }

    @Test
    void shouldRefuseAFileAsItsDirectory() throws IOException {
        Path file = Files.createFile(directory.resolve("file"));

        assertThat(check(file)).isEqualTo(2);
        assertThat(errors.toString()).startsWith("--dir is not a directory: " + file);
    }

    private int check(Path dir, String... options) {
        return run(dir, Stream.concat(Stream.of("--check"), Stream.of(options)).toArray(String[]::new));
    }

    private int run(Path dir, String... options) {
        Stream<String> fixed = Stream.of("--dir=" + dir, "--copy=" + directory, "--kafka-jars=" + directory);
        return new CommandLine(new Compare())
                .setErr(new PrintWriter(errors))
                .execute(Stream.concat(fixed, Stream.of(options)).toArray(String[]::new));
    }
}
