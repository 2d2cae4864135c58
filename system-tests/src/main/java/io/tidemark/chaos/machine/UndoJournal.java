package io.tidemark.chaos.machine;

import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;

/**
 * Undoes what a run did to the machine, however the harness ends. Thread-safe.
 *
 * <p>Each entry is a script in a directory, written before the change that it undoes. A guardian process in a session of its own
 * waits for the end of a pipe from the harness, which the kernel closes also after kill -9. It then kills the adopted processes
 * and runs the other entries, the latest first. An entry that fails stays in the directory.
 */
public final class UndoJournal implements AutoCloseable {
    private static final String LOG = "undo.log";

    /** After a crash no line comes; a command that the harness had just started then gets a second to finish. */
    private static final String GUARDIAN = """
            trap '' HUP INT TERM
            echo ready
            exec >&2
            read -r closed || sleep 1
            status=0
            for entry in $(ls -r | grep '[.]sh$'); do
              timeout -s KILL 120 sh -e "$entry" && rm "$entry" || status=1
            done
            exit $status
            """;

    /** The start time tells the process from a later one with its id. A zombie with one thread holds nothing any more. */
    private static final String KILL = """
            while set -- $(sed 's/.*) //' /proc/$pid/stat 2>/dev/null) && [ "${20}" = $started ] && [ "$1${18}" != Z1 ]; do
              kill -KILL $pid || true
              sleep 0.05
            done
            """;

    private static final int START_TIME_FIELD = 19;

    private final Path directory;
    private final Process guardian;
    private int entries;
    private boolean closed;

    /** Starts the guardian. The directory must not exist yet: whatever it holds will be run. */
    public UndoJournal(Path directory) {
        this.directory = directory;
        try {
            Files.createDirectory(directory);
            guardian = new ProcessBuilder("setsid", "sh", "-c", GUARDIAN, "tidemark-chaos-undo")
                    .directory(directory.toFile())
                    .redirectError(directory.resolve(LOG).toFile())
                    .start();
            if (guardian.getInputStream().read() < 0) {
                throw new IOException("its cleanup process did not start");
            }
        } catch (IOException e) {
            throw new UncheckedIOException("cannot begin an undo journal in " + directory + ": " + e, e);
        }
    }

    /**
     * Records {@code undo}, then runs {@code change}; both are scripts for {@link Shell}.
     *
     * @param undo must succeed also if the change was made in part, or not at all
     * @return undoes the change ahead of the others, once
     * @throws IllegalStateException if the journal is closed
     */
    public synchronized Runnable apply(String change, String undo) {
        Path entry = write("change", undo);
        Shell.run(change);
        return () -> undo(entry);
    }

    private synchronized void undo(Path entry) {
        if (Files.exists(entry)) {
            Shell.run("sh -e " + Shell.quote(entry) + "; rm " + Shell.quote(entry));
        }
    }

    /** Has the process killed, stopped or not, before anything else is undone; at once if the journal is closed. */
    public synchronized void adopt(Process process) {
        if (closed) {
            process.destroyForcibly();
            return;
        }
        try {
            String stat = Files.readString(Path.of("/proc/" + process.pid() + "/stat"));
            String started = stat.substring(stat.lastIndexOf(')') + 2).split(" ", -1)[START_TIME_FIELD];
            // The name sorts behind those of all changes, so it is run before them.
            Path entry = write("process", "pid=" + process.pid() + " started=" + started + "\n" + KILL);
            var _ = process.onExit().thenRun(() -> forget(entry));
        } catch (IOException ended) {
            process.destroyForcibly();
        }
    }

    private synchronized void forget(Path entry) {
        var _ = entry.toFile().delete();
    }

    private Path write(String kind, String script) {
        if (closed) {
            throw new IllegalStateException("the undo journal is closed");
        }
        try {
            Path entry = directory.resolve(String.format(Locale.ROOT, "%s-%08d.sh", kind, ++entries));
            return Files.move(Files.writeString(directory.resolve("next"), script), entry);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /**
     * Undoes what is left, waits for that and removes the directory. Idempotent.
     *
     * @throws UncheckedIOException if an entry failed
     */
    @Override
    public synchronized void close() {
        if (closed) {
            return;
        }
        closed = true;
        try {
            try (OutputStream pipe = guardian.getOutputStream()) {
                pipe.write('\n');
            }
            if (guardian.waitFor() != 0) {
                throw new IOException("see " + LOG);
            }
            Files.delete(directory.resolve(LOG));
            Files.delete(directory);
        } catch (IOException e) {
            throw new UncheckedIOException("cleanup is incomplete; the scripts in " + directory + " remain: " + e, e);
        } catch (InterruptedException e) {
            // The guardian finishes alone.
            Thread.currentThread().interrupt();
        }
    }
}
