package io.tidemark.cli.console.moves;

import io.tidemark.cli.support.CommandFailure;
import io.tidemark.cli.support.ExitCode;
import io.tidemark.cli.support.Failures;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Where plan files lie: a directory that only this user can open. It is created for the first plan, so a console without one writes nothing. Thread-safe. */
final class PlanDirectory {
    private static final Logger LOG = LoggerFactory.getLogger(PlanDirectory.class);

    private final Path parent;
    private final AtomicReference<@Nullable Path> created = new AtomicReference<>();

    PlanDirectory(Path parent) {
        this.parent = parent;
    }

    /** Where the file of this plan is to be written. */
    Path place(long id) {
        try {
            return file(directory(), id);
        } catch (IOException e) {
            throw new CommandFailure(
                    ExitCode.FAILED, "cannot create a directory for plans in " + parent + ": " + Failures.words(e));
        }
    }

    void delete(long id) {
        Path directory = created.get();
        if (directory != null) {
            delete(file(directory, id));
        }
    }

    /** Deletes the directory with its files. */
    void remove() {
        Path directory = created.get();
        if (directory == null || !Files.isDirectory(directory)) {
            return;
        }
        try (Stream<Path> files = Files.list(directory)) {
            files.forEach(PlanDirectory::delete);
        } catch (IOException e) {
            LOG.warn("cannot list {}: {}", directory, Failures.words(e));
        }
        delete(directory);
    }

    /** A cleaner of temporary files may have deleted the last one. */
    private Path directory() throws IOException {
        Path known = created.get();
        if (known != null && Files.isDirectory(known)) {
            return known;
        }
        Path fresh = Files.createTempDirectory(parent, "tidemark-plans-");
        if (created.compareAndSet(known, fresh)) {
            return fresh;
        }
        Files.delete(fresh);
        return directory();
    }

    private static Path file(Path directory, long id) {
        return directory.resolve("plan-" + id + ".json");
    }

    private static void delete(Path path) {
        try {
            Files.deleteIfExists(path);
        } catch (IOException e) {
            LOG.warn("cannot delete {}: {}", path, Failures.words(e));
        }
    }
}
