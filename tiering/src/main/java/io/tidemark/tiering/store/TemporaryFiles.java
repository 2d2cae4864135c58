package io.tidemark.tiering.store;

import io.tidemark.runtime.Clock;
import io.tidemark.runtime.Randomness;
import java.io.IOException;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HexFormat;
import java.util.concurrent.atomic.AtomicLong;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The files that the puts of a {@link DirectoryStore} are writing, and those that killed processes have left. Removing one too early, as
 * a wrong clock would, only fails its put. Thread-safe.
 */
final class TemporaryFiles {
    static final Duration ABANDONED_AFTER = Duration.ofMinutes(10);

    private static final Logger LOG = LoggerFactory.getLogger(TemporaryFiles.class);
    private static final Duration CLEANING_INTERVAL = Duration.ofMinutes(1);

    private final Path directory;
    private final Clock clock;
    private final Randomness randomness;
    private final AtomicLong nextCleaningNs;

    /** A name for a file, which is deleted at the end unless it was renamed. */
    record Temporary(Path path) implements AutoCloseable {
        @Override
        public void close() throws IOException {
            Files.deleteIfExists(path);
        }
    }

    TemporaryFiles(Path root, Clock clock, Randomness randomness) {
        directory = root.resolve(".tmp");
        this.clock = clock;
        this.randomness = randomness;
        nextCleaningNs = new AtomicLong(clock.monotonicNs());
    }

    Temporary create() throws IOException {
        DirectoryStore.createDirectory(directory);
        long now = clock.monotonicNs();
        long due = nextCleaningNs.get();
        if (now - due >= 0 && nextCleaningNs.compareAndSet(due, now + CLEANING_INTERVAL.toNanos())) {
            removeAbandoned();
        }
        return new Temporary(directory.resolve(HexFormat.of().toHexDigits(randomness.nextLong())));
    }

    private void removeAbandoned() {
        try (DirectoryStream<Path> files = Files.newDirectoryStream(directory)) {
            for (Path file : files) {
                removeIfAbandoned(file);
            }
        } catch (IOException | DirectoryIteratorException e) {
            LOG.warn("cannot remove old temporary files in {}: {}", directory, e.toString());
        }
    }

    private void removeIfAbandoned(Path file) throws IOException {
        try {
            if (clock.wallMs() - Files.getLastModifiedTime(file).toMillis() > ABANDONED_AFTER.toMillis()) {
                Files.delete(file);
            }
        } catch (NoSuchFileException e) {
            // Its put has ended.
        }
    }
}
