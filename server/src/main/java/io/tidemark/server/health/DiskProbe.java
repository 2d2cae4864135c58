package io.tidemark.server.health;

import io.tidemark.coordination.broker.StallWatchdog;
import io.tidemark.core.io.FileHandle;
import io.tidemark.core.io.Files;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds out whether an append would hang, by writing a byte to each log directory. Each call starts such a probe, unless the last one is
 * still under way. Thread-safe.
 */
public final class DiskProbe implements StallWatchdog.Part {
    private static final Logger LOG = LoggerFactory.getLogger(DiskProbe.class);
    private static final String FILE_NAME = "probe.tmp";

    private final Files files;
    private final List<Path> directories;
    private final boolean fsyncs;
    private final Executor executor;
    private final AtomicBoolean isUnderWay = new AtomicBoolean();

    /**
     * @param fsyncs whether acknowledgements wait for an fsync
     * @param executor may block for as long as a disk does
     */
    public DiskProbe(Files files, List<Path> directories, boolean fsyncs, Executor executor) {
        this.files = files;
        this.directories = List.copyOf(directories);
        this.fsyncs = fsyncs;
        this.executor = executor;
    }

    @Override
    public boolean isWaiting() {
        if (isUnderWay.getAndSet(true)) {
            return true;
        }
        executor.execute(() -> {
            try {
                directories.forEach(this::probe);
            } finally {
                isUnderWay.set(false);
            }
        });
        return false;
    }

    private void probe(Path directory) {
        Path file = directory.resolve(FILE_NAME);
        try {
            try (FileHandle handle = files.openForAppend(file)) {
                handle.append(ByteBuffer.allocate(1));
                if (fsyncs) {
                    handle.force();
                }
            }
            files.delete(file);
        } catch (IOException e) {
            // A disk that fails does not hang, and the logs' own writes report its failure.
            LOG.debug("could not write {}", file, e);
        }
    }
}
