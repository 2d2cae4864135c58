package io.tidemark.core.log.segment;

import io.tidemark.core.io.FileHandle;
import io.tidemark.core.io.Files;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;

/**
 * The writer of an active segment for which no descriptor can stay open: each operation opens the file and closes it again.
 * For the log's writer only, whose lock keeps the file from being renamed meanwhile.
 */
final class ReopeningHandle implements FileHandle {
    private final Files io;
    private final Path file;

    ReopeningHandle(Files io, Path file) {
        this.io = io;
        this.file = file;
    }

    @Override
    public void append(ByteBuffer... buffers) throws IOException {
        try (FileHandle handle = open()) {
            handle.append(buffers);
        }
    }

    @Override
    public int read(ByteBuffer target, long position) throws IOException {
        try (FileHandle handle = open()) {
            return handle.read(target, position);
        }
    }

    @Override
    public long size() throws IOException {
        return io.size(file);
    }

    @Override
    public void overwrite(ByteBuffer source, long position) throws IOException {
        try (FileHandle handle = open()) {
            handle.overwrite(source, position);
        }
    }

    @Override
    public void truncate(long sizeBytes) throws IOException {
        try (FileHandle handle = open()) {
            handle.truncate(sizeBytes);
        }
    }

    @Override
    public void force() throws IOException {
        try (FileHandle handle = open()) {
            handle.force();
        }
    }

    @Override
    public void close() {
        // Nothing stays open.
    }

    /** Never creates the file: an empty one in place of one that vanished would take batches at wrong positions. */
    FileHandle open() throws IOException {
        if (!io.exists(file)) {
            throw new NoSuchFileException(file.toString());
        }
        return io.openForAppend(file);
    }
}
