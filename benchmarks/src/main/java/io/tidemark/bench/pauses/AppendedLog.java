package io.tidemark.bench.pauses;

import io.tidemark.bench.logs.Batches;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;

/** A log and what is appended to it. For one thread. */
final class AppendedLog {
    private static final Duration LOOK_AGAIN = Duration.ofMillis(5);
    private static final long MOST_LOOKS = Duration.ofMinutes(2).dividedBy(LOOK_AGAIN);

    private final BrokerLog log;
    private final List<ByteBuffer> batches;
    private int next;

    /** @param batches appended in turn */
    AppendedLog(BrokerLog log, List<ByteBuffer> batches) {
        this.log = log;
        this.batches = List.copyOf(batches);
    }

    /** The log itself. */
    BrokerLog log() {
        return log;
    }

    /** Appends the next batch. */
    void append() {
        ByteBuffer batch = batches.get(next++ % batches.size());
        Batches.asSent(batch);
        log.append(batch);
    }

    /** Appends so many bytes, and has them on the disk. */
    void fill(long bytes) {
        long sizeBytes = log.sizeBytes() + bytes;
        while (log.sizeBytes() < sizeBytes) {
            append();
        }
        log.force();
    }

    /** Waits until the space of its deleted segments is free; from any thread. */
    void awaitUnlinked() throws IOException {
        for (int looks = 0; holdsDeleted(); looks++) {
            if (looks == MOST_LOOKS) {
                throw new IllegalStateException("deleted files remain in " + log.directory());
            }
            LockSupport.parkNanos(LOOK_AGAIN.toNanos());
        }
    }

    private boolean holdsDeleted() throws IOException {
        try (Stream<Path> files = Files.list(log.directory())) {
            return files.anyMatch(file -> file.toString().endsWith(".deleted"));
        }
    }
}
