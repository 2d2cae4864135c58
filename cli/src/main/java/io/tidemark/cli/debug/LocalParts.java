package io.tidemark.cli.debug;

import io.tidemark.cli.support.Printable;
import io.tidemark.text.PropertiesFile;
import io.tidemark.text.TextFile;
import java.io.BufferedInputStream;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.Reader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** The parts of a bundle that come from this machine. */
final class LocalParts {
    static final int LOG_TAIL_BYTES = 4 << 20;
    private static final int MAX_LOGS = 16;
    private static final int MAX_LINE_CHARS = 16 << 10;
    private static final String BROKER_MAIN = "io.tidemark.server.boot.Main";

    /** Excludes segments, which hold records, and the JVM's crash reports (hs_err), which hold memory and the environment. */
    private static final Pattern LOG_NAME = Pattern.compile("[a-z][a-z0-9-]*\\.log");

    private LocalParts() {}

    /** The file's entries, without its comments and with placeholders unresolved. */
    static Part settings(Path file) {
        return new Part("local/settings.properties", lines -> {
            try {
                PropertiesFile.read(file, (key, text) -> true)
                        .values()
                        .forEach((key, value) -> lines.accept(Printable.of(Redaction.setting(key, value))));
            } catch (TextFile.MalformedException e) {
                // Its message may quote the file.
                throw new IOException(file + " is not a valid settings file; tidemark-server --check-config says why");
            }
        });
    }

    /** The end of each current log in the directory. */
    static List<Part> logs(Path directory) {
        try (Stream<Path> files = Files.list(directory)) {
            List<Part> logs = files.filter(file ->
                            LOG_NAME.matcher(file.getFileName().toString()).matches()
                                    && Files.isRegularFile(file, LinkOption.NOFOLLOW_LINKS))
                    .sorted()
                    .limit(MAX_LOGS)
                    .map(file -> new Part("local/logs/" + file.getFileName(), lines -> tail(file, lines)))
                    .toList();
            if (logs.isEmpty()) {
                throw new IOException(directory + " has no log such as server.log");
            }
            return logs;
        } catch (IOException e) {
            return List.of(new Part("local/logs", lines -> {
                throw e;
            }));
        }
    }

    private static void tail(Path file, Consumer<String> lines) throws IOException {
        try (InputStream in = new BufferedInputStream(Files.newInputStream(file))) {
            long skipped = Files.size(file) - LOG_TAIL_BYTES;
            if (skipped > 0) {
                in.skipNBytes(skipped);
                // Redaction would not recognize the second half of a secret.
                int next = 0;
                while (next >= 0 && next != '\n') {
                    next = in.read();
                }
            }
            readLines(in, line -> lines.accept(Redaction.logLine(line)));
        }
    }

    /** A thread dump by jcmd, which attaches with SIGQUIT. That signal ends other programs, so the process is checked first. */
    static Part threads(long pid, Duration timeout) {
        return new Part("local/threads.txt", lines -> {
            List<String> command = List.of(
                    Files.readString(Path.of("/proc", Long.toString(pid), "cmdline"), StandardCharsets.ISO_8859_1)
                            .split("\0", -1));
            if (!command.getFirst().endsWith("java") || !command.contains(BROKER_MAIN)) {
                throw new IOException("process " + pid + " is not a Tidemark broker");
            }
            Path jcmd = Path.of(System.getProperty("java.home"), "bin", "jcmd");
            if (!Files.isExecutable(jcmd)) {
                throw new IOException("there is no " + jcmd + "; a thread dump needs a JDK");
            }
            Process process = new ProcessBuilder(jcmd.toString(), Long.toString(pid), "Thread.print", "-l")
                    .redirectErrorStream(true)
                    .start();
            // An interrupt does not end a read from a process.
            CompletableFuture.delayedExecutor(timeout.toMillis(), TimeUnit.MILLISECONDS)
                    .execute(process::destroyForcibly);
            try (InputStream in = process.getInputStream()) {
                readLines(in, line -> lines.accept(Redaction.logLine(line)));
                if (process.waitFor() != 0) {
                    throw new IOException("jcmd failed; run the command as the broker's user");
                }
            } finally {
                process.destroyForcibly();
            }
        });
    }

    /** A line that is too long is replaced as a whole, because a truncated secret may not be recognized. */
    static void readLines(InputStream in, Consumer<String> lines) throws IOException {
        Reader reader = new BufferedReader(new InputStreamReader(in, StandardCharsets.UTF_8));
        StringBuilder line = new StringBuilder();
        for (int next = reader.read(); next >= 0 || !line.isEmpty(); next = reader.read()) {
            if (next < 0 || next == '\n') {
                lines.accept(line.length() > MAX_LINE_CHARS ? "<a long line was omitted>" : line.toString());
                line.setLength(0);
            } else if (line.length() <= MAX_LINE_CHARS) {
                line.append((char) next);
            }
        }
    }
}
