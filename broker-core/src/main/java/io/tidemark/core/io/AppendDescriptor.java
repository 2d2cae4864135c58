package io.tidemark.core.io;

import java.io.Closeable;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.concurrent.Semaphore;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A busy file's second descriptor, with {@code O_APPEND}: the kernel then finds the end of the file, which otherwise takes a read before
 * each append. Java cannot open one descriptor both for that and for reading.
 *
 * <p>For the file's one writer; any thread may close it.
 */
final class AppendDescriptor implements Closeable {
    /** Appends before each attempt to open it. Most files get only a few. */
    static final int BUSY_APPENDS = 256;

    private static final Logger LOG = LoggerFactory.getLogger(AppendDescriptor.class);

    private final Path path;
    private final Object fileKey;
    private final Semaphore permits;
    private volatile @Nullable FileChannel channel;
    private int appends;

    /** Guarded by this. */
    private boolean closed;

    private AppendDescriptor(Path path, Object fileKey, Semaphore permits) {
        this.path = path;
        this.fileKey = fileKey;
        this.permits = permits;
    }

    /**
     * For a file that has just been opened by this path; null if it could not be recognized later.
     *
     * @param permits one is held while the descriptor is open
     */
    static @Nullable AppendDescriptor of(Path path, Semaphore permits) {
        Object fileKey = keyOf(path);
        return fileKey == null ? null : new AppendDescriptor(path, fileKey, permits);
    }

    /** Counts an append; null if it must use the first descriptor. */
    @Nullable
    FileChannel forAppend() {
        if (channel == null && ++appends % BUSY_APPENDS == 0) {
            tryOpen();
        }
        return channel;
    }

    private synchronized void tryOpen() {
        if (closed || !permits.tryAcquire()) {
            return;
        }
        try {
            FileChannel opened = FileChannel.open(path, StandardOpenOption.APPEND);
            // After a rename the path may be another file's. The first descriptor keeps the key from being reused.
            if (fileKey.equals(keyOf(path))) {
                channel = opened;
                return;
            }
            opened.close();
        } catch (IOException e) {
            LOG.debug("cannot open a second descriptor of {}", path, e);
        }
        permits.release();
    }

    private static @Nullable Object keyOf(Path path) {
        try {
            return java.nio.file.Files.readAttributes(path, BasicFileAttributes.class)
                    .fileKey();
        } catch (IOException e) {
            return null;
        }
    }

    /** Idempotent. */
    @Override
    public synchronized void close() throws IOException {
        FileChannel open = closed ? null : channel;
        closed = true;
        if (open != null) {
            try {
                open.close();
            } finally {
                permits.release();
            }
        }
    }
}
