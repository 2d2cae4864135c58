package io.tidemark.chaos.machine;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;

/** Runs short scripts with {@code sh}. Thread-safe. */
public final class Shell {
    /**
     * Before the command of a process that stands for a machine; it keeps the process id. Linux shares the CPU equally between sessions
     * (autogroups), and then between their threads. In one session a broker's start, which is one thread, would queue behind all others.
     */
    public static final String OWN_SESSION = "setsid";

    private static final String LIMIT_SECONDS = "60";

    private Shell() {}

    /**
     * Runs a script up to its first command that fails, for a minute at most.
     *
     * @return its output
     * @throws UncheckedIOException with script and output, if it failed
     */
    public static String run(String script) {
        try {
            Process process = new ProcessBuilder("timeout", "-s", "KILL", LIMIT_SECONDS, "sh", "-ec", script)
                    .redirectErrorStream(true)
                    .start();
            process.getOutputStream().close();
            String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8).strip();
            int status = process.onExit().join().exitValue();
            if (status != 0) {
                throw new IOException("`" + script.strip() + "` exited with status " + status + ": " + output);
            }
            return output;
        } catch (IOException e) {
            throw new UncheckedIOException(e.getMessage(), e);
        }
    }

    /** The absolute path as one word of a script. */
    public static String quote(Path path) {
        return "'" + path.toAbsolutePath().toString().replace("'", "'\\''") + "'";
    }
}
