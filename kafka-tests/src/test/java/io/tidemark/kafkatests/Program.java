package io.tidemark.kafkatests;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** A program that has ended, with what it printed. */
public record Program(List<String> command, int status, String out, String err) {
    private static final int MAX_SECONDS = 120;

    public static Program run(List<String> command) {
        return run(command, "");
    }

    /** Runs it to its end; kills it and fails if that takes two minutes. */
    public static Program run(List<String> command, String input) {
        try {
            Path in = Files.writeString(Files.createTempFile("program", ".in"), input);
            Path out = Files.createTempFile("program", ".out");
            Path err = Files.createTempFile("program", ".err");
            try {
                return run(command, in, out, err);
            } finally {
                Files.delete(in);
                Files.delete(out);
                Files.delete(err);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static Program run(List<String> command, Path in, Path out, Path err) throws IOException {
        Process process = new ProcessBuilder(command)
                .redirectInput(in.toFile())
                .redirectOutput(out.toFile())
                .redirectError(err.toFile())
                .start();
        try {
            assertThat(process.waitFor(MAX_SECONDS, TimeUnit.SECONDS))
                    .as("%s ends in time; it printed:%n%s%s", command, text(out), text(err))
                    .isTrue();
            return new Program(command, process.exitValue(), text(out), text(err));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted while waiting for " + command, e);
        } finally {
            process.destroyForcibly();
        }
    }

    private static String text(Path file) throws IOException {
        return new String(Files.readAllBytes(file), UTF_8);
    }

    /** Its standard output; fails unless its status is 0. */
    public String succeeded() {
        assertThat(status)
                .as("status of %s, which printed:%n%s%s", command, out, err)
                .isZero();
        return out;
    }
}
