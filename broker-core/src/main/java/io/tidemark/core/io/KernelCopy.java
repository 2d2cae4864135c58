package io.tidemark.core.io;

import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.channels.Pipe;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Has the kernel store a few bytes into memory, as the target of a read. For one thread at a time; close it once, and after any failure. */
abstract class KernelCopy implements Closeable {
    /** What any pipe takes without a reader: {@code PIPE_BUF} of POSIX. */
    static final int MAX_BYTES = 512;

    private static final Logger LOG = LoggerFactory.getLogger(KernelCopy.class);

    /** Reads from a nameless file in that directory, if it is a writable tmpfs; else from a pipe, which takes a second system call to fill. */
    static KernelCopy open(Path sharedMemory) throws IOException {
        try {
            if (java.nio.file.Files.getFileStore(sharedMemory).type().equals("tmpfs")) {
                return FromMemoryFile.in(sharedMemory);
            }
        } catch (IOException e) {
            LOG.debug("cannot create a file in {}; using a pipe", sharedMemory, e);
        }
        return new FromPipe(Pipe.open());
    }

    /** Returns how many bytes have reached {@code target}, which has room for exactly those of {@code source}. That stays as it is. */
    abstract int copy(ByteBuffer source, ByteBuffer target) throws IOException;

    /** Java may store into this file's mapping, because no disk is behind it. */
    private static final class FromMemoryFile extends KernelCopy {
        private final Path path;
        private final FileChannel file;
        private final ByteBuffer mapping;

        private FromMemoryFile(Path path, FileChannel file) throws IOException {
            this.path = path;
            this.file = file;
            // Allocates the page: on a full tmpfs a write fails cleanly, and a store does not.
            file.write(ByteBuffer.allocate(MAX_BYTES));
            this.mapping = file.map(FileChannel.MapMode.READ_WRITE, 0, MAX_BYTES);
        }

        static FromMemoryFile in(Path directory) throws IOException {
            Path path = java.nio.file.Files.createTempFile(directory, "tidemark-", null);
            // On Linux this unlinks the file at once, so a kill leaves nothing behind.
            FileChannel file = FileChannel.open(
                    path, StandardOpenOption.READ, StandardOpenOption.WRITE, StandardOpenOption.DELETE_ON_CLOSE);
            try {
                return new FromMemoryFile(path, file);
            } catch (IOException e) {
                try (file) {
                    throw e;
                }
            }
        }

        @Override
        int copy(ByteBuffer source, ByteBuffer target) throws IOException {
            mapping.put(0, source, source.position(), source.remaining());
            return file.read(target, 0);
        }

        @Override
        public void close() throws IOException {
            try (file) {
                DiskMapping.unmap(mapping, path);
            }
        }
    }

    private static final class FromPipe extends KernelCopy {
        private final Pipe pipe;

        FromPipe(Pipe pipe) {
            this.pipe = pipe;
        }

        @Override
        int copy(ByteBuffer source, ByteBuffer target) throws IOException {
            int written = pipe.sink().write(source.duplicate());
            return written == 0 ? 0 : pipe.source().read(target);
        }

        @Override
        public void close() throws IOException {
            try {
                pipe.sink().close();
            } finally {
                pipe.source().close();
            }
        }
    }
}
