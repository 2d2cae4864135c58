package io.tidemark.bench.costs;

import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** One run of {@code perf stat} over some threads, and those that they start. It ends with this process at the latest. */
final class Perf {
    private final Process process;
    private final Path output;

    /** Returns when the counters run. */
    Perf(List<String> options, List<String> threadIds, Path output) throws IOException {
        this.output = output;
        List<String> command = new ArrayList<>(List.of("env", "LC_ALL=C", "perf", "stat", "--output=" + output));
        command.add("--tid=" + String.join(",", threadIds));
        command.addAll(options);
        // It counts while this command runs, which is until its input is closed.
        command.addAll(List.of("--", "sh", "-c", "echo; exec cat"));
        Path errors = Path.of(output + ".err");
        process = new ProcessBuilder(command).redirectError(errors.toFile()).start();
        if (process.getInputStream().read() < 0) {
            throw new IOException("perf could not start its counters: " + Files.readString(errors));
        }
    }

    /** Those that this user can see; none if perf is not installed. */
    static List<String> tracepoints() throws IOException {
        Process list = new ProcessBuilder("env", "perf", "list", "--raw-dump", "tracepoint")
                .redirectError(Redirect.INHERIT)
                .start();
        return List.of(new String(list.getInputStream().readAllBytes(), StandardCharsets.UTF_8).split("\\s+", -1));
    }

    void stop() throws IOException {
        process.getOutputStream().close();
    }

    /** Call it after {@link #stop}. Removing the counters takes seconds. */
    List<String> awaitOutput() throws IOException, InterruptedException {
        if (!process.waitFor(2, TimeUnit.MINUTES)) {
            process.destroyForcibly();
            throw new IOException("perf did not end within two minutes");
        }
        return Files.readAllLines(output);
    }
}
