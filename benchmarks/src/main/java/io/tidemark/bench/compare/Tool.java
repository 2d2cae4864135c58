package io.tidemark.bench.compare;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * Runs an administrative command to its end, bounded in time; its output goes to files. Used by one thread,
 * except {@link #close}.
 */
final class Tool {
    private static final Duration END_PATIENCE = Duration.ofSeconds(10);
    private static final int TOLD_LINES = 3;

    private final Path logs;
    private volatile boolean closed;

    /** @param logs directory of the output files */
    Tool(Path logs) {
        this.logs = logs;
    }

    /**
     * Runs the command.
     *
     * @param name of its output files
     * @throws InterruptedException also after {@link #close}
     * @throws JobFailure if it ends with another status than 0, or not within {@code limit}: then it is killed
     */
    void run(String name, List<String> command, Duration limit) throws IOException, InterruptedException {
        Path out = output(name);
        Path err = logs.resolve(name + ".err");
        requireOpen();
        Process process = new ProcessBuilder(command)
                .redirectInput(ProcessBuilder.Redirect.from(Path.of("/dev/null").toFile()))
                .redirectOutput(out.toFile())
                .redirectError(err.toFile())
                .start();
        try {
            if (!process.waitFor(limit.toMillis(), TimeUnit.MILLISECONDS)) {
                throw new JobFailure(name + " did not finish within " + limit.toSeconds() + " s and was killed");
            }
        } finally {
            process.destroyForcibly();
            process.waitFor(END_PATIENCE.toSeconds(), TimeUnit.SECONDS);
        }
        requireOpen();
        if (process.exitValue() != 0) {
            throw new JobFailure(name + " exited with status " + process.exitValue() + lastLines(err));
        }
    }

    /** Writes back the directory's file system. Else the kernel would write an earlier job's data during a measurement. */
    void sync(Path directory) throws IOException, InterruptedException {
        run("sync", List.of("sync", "--file-system", directory.toString()), Duration.ofMinutes(2));
    }

    /** Holds the standard output of the latest command of that name. */
    Path output(String name) {
        return logs.resolve(name + ".out");
    }

    /** From now on runs nothing, and kills what runs. Thread-safe; for the end of the process. */
    void close() {
        closed = true;
        ProcessHandle.current().children().forEach(ProcessHandle::destroyForcibly);
    }

    void requireOpen() throws InterruptedException {
        if (closed) {
            throw new InterruptedException("the comparison was cancelled");
        }
    }

    private static String lastLines(Path file) throws IOException {
        List<String> lines = Files.readAllLines(file, StandardCharsets.UTF_8);
        List<String> last = lines.subList(Math.max(0, lines.size() - TOLD_LINES), lines.size());
        return last.isEmpty() ? "" : ": " + String.join(" | ", last) + " (" + file + ")";
    }
}
