package io.tidemark.core.io;

import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Overwrites a few bytes of a file again and again, without waiting for their write-back.
 *
 * <p>A write needs the lock of its page, and a {@code sync} of the machine holds that lock until the page's last write-back has come
 * through the disk's queue: hundreds of milliseconds behind a discard or a flush. A store into a mapping takes it only
 * to make a clean page dirty, and {@code sync} waits with it only for a page that is dirty again.
 *
 * <p>The kernel makes that store ({@link KernelCopy}). If Java made it, a failing disk would be an {@link
 * InternalError} at some later point, and a page fault would hold up every thread's next safepoint.
 *
 * <p>Thread-safe.
 */
final class MappedWrites implements Closeable {
    private static final Logger LOG = LoggerFactory.getLogger(MappedWrites.class);

    private static final Path SHARED_MEMORY = Path.of("/dev/shm");

    private final Path path;
    private final FileChannel file;
    private @Nullable KernelCopy kernel;
    private @Nullable ByteBuffer mapping;
    private boolean closed;

    /** Takes nothing from the system before the first write. */
    MappedWrites(Path path, FileChannel file) {
        this.path = path;
        this.file = file;
    }

    /**
     * Replaces bytes that the file has; {@code source} stays as it is. After one failure it tries no more.
     *
     * @return false if a plain write has to do it, which also says what is wrong with the disk
     */
    synchronized boolean tryWrite(ByteBuffer source, long position) throws IOException {
        long end = position + source.remaining();
        if (closed || source.remaining() > KernelCopy.MAX_BYTES || end > Integer.MAX_VALUE) {
            return false;
        }
        try {
            ByteBuffer mapped = mapUpTo(end);
            if (mapped.limit() < end) {
                return false;
            }
            copy(source, mapped.slice((int) position, source.remaining()));
            return true;
        } catch (IOException e) {
            LOG.warn("cannot write to {} through a memory mapping; falling back to plain writes", path, e);
            close();
            return false;
        }
    }

    private ByteBuffer mapUpTo(long end) throws IOException {
        ByteBuffer mapped = mapping;
        if (mapped == null || mapped.limit() < end) {
            unmap();
            mapped = file.map(FileChannel.MapMode.READ_WRITE, 0, Math.min(file.size(), Integer.MAX_VALUE));
            mapping = mapped;
        }
        return mapped;
    }

    private void copy(ByteBuffer source, ByteBuffer target) throws IOException {
        KernelCopy open = kernel == null ? KernelCopy.open(SHARED_MEMORY) : kernel;
        kernel = open;
        if (open.copy(source, target) != target.limit()) {
            throw new IOException("the kernel copied only part of " + target.limit() + " bytes");
        }
    }

    private void unmap() {
        ByteBuffer mapped = mapping;
        mapping = null;
        if (mapped != null) {
            DiskMapping.unmap(mapped, path);
        }
    }

    /** Leaves the file open. Idempotent. */
    @Override
    public synchronized void close() throws IOException {
        closed = true;
        unmap();
        KernelCopy open = kernel;
        kernel = null;
        if (open != null) {
            open.close();
        }
    }
}
