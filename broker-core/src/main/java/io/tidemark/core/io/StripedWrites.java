package io.tidemark.core.io;

import io.tidemark.core.runtime.internal.Stripes;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/**
 * Several {@link MappedWrites} of one file. Each append to any log of a directory overwrites a few bytes of the same file, with a system
 * call, so one lock around it would limit the appends of all threads together. Thread-safe.
 */
final class StripedWrites implements Closeable {
    private final Path path;
    private final FileChannel file;
    private final int count;

    /** Empty until the first write, which most files never get. */
    private volatile List<MappedWrites> stripes = List.of();

    /** Guarded by this. */
    private boolean closed;

    StripedWrites(Path path, FileChannel file, int count) {
        this.path = path;
        this.file = file;
        this.count = count;
    }

    /** As {@link MappedWrites#tryWrite}. */
    boolean tryWrite(ByteBuffer source, long position) throws IOException {
        if (stripes.isEmpty() && !open()) {
            return false;
        }
        return stripes.get(Stripes.ofThisThread(count)).tryWrite(source, position);
    }

    private synchronized boolean open() {
        if (!closed && stripes.isEmpty()) {
            stripes = Stream.generate(() -> new MappedWrites(path, file))
                    .limit(count)
                    .toList();
        }
        return !closed;
    }

    /** Leaves the file open. Idempotent. */
    @Override
    public synchronized void close() throws IOException {
        closed = true;
        IOException failure = null;
        for (MappedWrites stripe : stripes) {
            try {
                stripe.close();
            } catch (IOException e) {
                failure = e;
            }
        }
        if (failure != null) {
            throw failure;
        }
    }
}
