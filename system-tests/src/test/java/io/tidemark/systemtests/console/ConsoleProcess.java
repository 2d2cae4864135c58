package io.tidemark.systemtests.console;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.contentOf;

import com.google.gson.JsonStreamParser;
import io.tidemark.systemtests.CommandLine;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/** A {@code tidemark console} of the distribution. */
final class ConsoleProcess implements AutoCloseable {
    private final Process process;
    private final Path errors;
    private URI url;

    /** Returns before it listens, so that other things can start meanwhile. */
    ConsoleProcess(Path directory, List<String> options) throws IOException {
        this(directory, options, Map.of());
    }

    ConsoleProcess(Path directory, List<String> options, Map<String, String> environment) throws IOException {
        errors = Files.createTempFile(directory, "console", ".err");
        ProcessBuilder command = CommandLine.inThisJvm(directory).process("console", "-o", "json");
        command.command().addAll(options);
        command.environment().putAll(environment);
        process = command.redirectError(errors.toFile()).start();
    }

    /** With the token. Waits until the console has printed it. */
    URI url() {
        if (url == null) {
            JsonStreamParser output = new JsonStreamParser(process.inputReader());
            try {
                url = URI.create(output.next().getAsJsonObject().get("url").getAsString());
            } catch (RuntimeException e) {
                throw new AssertionError("the console printed no address: " + errors(), e);
            }
        }
        return url;
    }

    /** @param page such as {@code topic?name=orders} */
    String url(String page) {
        return url() + page;
    }

    Duration processorTime() {
        return process.info().totalCpuDuration().orElseThrow();
    }

    private String errors() {
        return contentOf(errors.toFile());
    }

    /** Fails if the console has logged a failure of its own. */
    @Override
    public void close() {
        process.destroyForcibly().onExit().join();
        assertThat(errors()).doesNotContain("ERROR", "Error", "\tat ");
    }
}
