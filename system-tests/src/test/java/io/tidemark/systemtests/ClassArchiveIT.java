package io.tidemark.systemtests;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The command line's class-data archive, in the distribution and with a real Java. */
final class ClassArchiveIT {
    private static final Path HOME = Path.of(System.getProperty("tidemark.home"));

    @TempDir
    private Path scratch;

    /** Starts the script by its path, as the manual says. It returns at once if another command is making the archive. */
    @BeforeAll
    static void makeArchive() throws Exception {
        Process script = new ProcessBuilder(
                        HOME.resolve("libexec/archive-classes.sh").toString())
                .redirectErrorStream(true)
                .start();
        String output = script.inputReader().readAllAsString();
        assertThat(script.waitFor()).as(output).isZero();
        Awaitility.await().atMost(Duration.ofMinutes(2)).until(ClassArchiveIT::hasArchive);
    }

    private static boolean hasArchive() throws IOException {
        try (Stream<Path> files = Files.list(HOME.resolve("lib"))) {
            return files.anyMatch(file -> file.toString().endsWith(".jsa"));
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "--add-opens=java.base/java.nio=ALL-UNNAMED",
                "--add-modules=java.sql",
                "-XX:+UseCompactObjectHeaders"
            })
    void shouldPrintNoErrorForAFlagThatTheArchiveWasMadeWithout(String flag) throws Exception {
        Path err = scratch.resolve("err");
        ProcessBuilder command = new CommandLine(scratch).process("--version").redirectError(err.toFile());
        command.environment().put("TIDEMARK_OPTS", flag);

        Process process = command.start();

        assertThat(process.inputReader().readAllAsString()).startsWith("tidemark ");
        assertThat(process.waitFor()).isZero();
        assertThat(err).content().isEmpty();
    }
}
