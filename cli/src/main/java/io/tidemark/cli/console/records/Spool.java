package io.tidemark.cli.console.records;

import io.tidemark.cli.support.CommandFailure;
import io.tidemark.cli.support.ExitCode;
import io.tidemark.cli.support.TemporaryFile;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;

/**
 * A download on its way to a browser. That may take minutes, and there may be many at once. So the bytes wait in a temporary file.
 * Not thread-safe.
 */
final class Spool extends OutputStream {
    private static final int BUFFER_BYTES = 64 << 10;

    private final FileChannel file;
    private final long maxBytes;

    /** All passes through it, because the channel copies what it is given into direct memory, and keeps that. */
    private final ByteBuffer buffer = ByteBuffer.allocate(BUFFER_BYTES);

    private long sizeBytes;

    /** A write would pass the limit. */
    static final class FullException extends IOException {
        private static final long serialVersionUID = 1L;
    }

    Spool(long maxBytes) throws IOException {
        this.maxBytes = maxBytes;
        this.file = TemporaryFile.open("tidemark-download");
    }

    static CommandFailure failure(IOException cause) {
        return new CommandFailure(
                ExitCode.FAILED,
                "cannot write the download to a temporary file: " + cause,
                "make room in " + System.getProperty("java.io.tmpdir"));
    }

    @Override
    public void write(int value) throws IOException {
        write(new byte[] {(byte) value});
    }

    @Override
    public void write(byte[] bytes, int from, int length) throws IOException {
        write(ByteBuffer.wrap(bytes, from, length));
    }

    /** Leaves the position of the bytes alone. */
    void write(ByteBuffer bytes) throws IOException {
        if (bytes.remaining() > maxBytes - sizeBytes) {
            throw new FullException();
        }
        sizeBytes += bytes.remaining();
        int at = bytes.position();
        while (at < bytes.limit()) {
            int length = Math.min(buffer.remaining(), bytes.limit() - at);
            buffer.put(bytes.slice(at, length));
            at += length;
            if (!buffer.hasRemaining()) {
                flush();
            }
        }
    }

    @Override
    public void flush() throws IOException {
        buffer.flip();
        while (buffer.hasRemaining()) {
            file.write(buffer);
        }
        buffer.clear();
    }

    /** All that was written, off the heap. It stays valid after {@link #close}. */
    ByteBuffer content() throws IOException {
        flush();
        return file.map(FileChannel.MapMode.READ_ONLY, 0, sizeBytes);
    }

    @Override
    public void close() throws IOException {
        file.close();
    }
}
