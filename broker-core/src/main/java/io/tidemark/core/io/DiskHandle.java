package io.tidemark.core.io;

import io.tidemark.core.runtime.internal.FileBuffers;
import io.tidemark.core.runtime.internal.Stripes;
import io.tidemark.runtime.internal.ReusedBuffer;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.channels.NonWritableChannelException;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/** An open file of the default file system. */
final class DiskHandle implements FileHandle {
    /**
     * What moves between heap and file at once, through one of the {@link FileBuffers}. Smaller pieces cost: reads in system
     * calls, writes in the size of the folios that the page cache takes for them.
     */
    private static final int PIECE_BYTES = 1024 * 1024;

    /** The most heap that the JDK is given at once. It puts a direct buffer of that size in between, and keeps it for the thread. */
    private static final int SMALL_PIECE_BYTES = 64 * 1024;

    private static final int OVERWRITE_STRIPES =
            Stripes.ofOverwrites(Runtime.getRuntime().availableProcessors());

    private final Path path;
    private final FileChannel channel;
    private final StripedWrites overwrites;
    private final @Nullable AppendDescriptor appends;

    /** Where the channel stands, while appends use it: the end of the file as of this handle's last write. Used by the one writer only. */
    private long writePosition;

    DiskHandle(Path path, FileChannel channel, @Nullable AppendDescriptor appends) {
        this.path = path;
        this.channel = channel;
        this.appends = appends;
        this.overwrites = new StripedWrites(path, channel, OVERWRITE_STRIPES);
    }

    @Override
    public void append(ByteBuffer... buffers) throws IOException {
        try {
            FileChannel target = atEnd();
            for (ByteBuffer buffer : buffers) {
                while (buffer.hasRemaining()) {
                    writePosition += writeSome(target, buffer);
                }
            }
        } catch (NonWritableChannelException e) {
            throw new IOException("not open for writing: " + path, e);
        } catch (IOException e) {
            throw named("append to", e);
        }
    }

    /** Another handle may have cut or extended the file; writing at a stale position would leave a hole. */
    private FileChannel atEnd() throws IOException {
        FileChannel appending = appends == null ? null : appends.forAppend();
        if (appending != null) {
            return appending;
        }
        // Not by the size: since Linux 6.13, whoever asks for that makes the next write update the inode's timestamps.
        boolean isAtEnd = writePosition > 0 && channel.read(ByteBuffer.allocate(2), writePosition - 1) == 1;
        if (!isAtEnd) {
            writePosition = channel.size();
            channel.position(writePosition);
        }
        return channel;
    }

    private static int writeSome(FileChannel target, ByteBuffer source) throws IOException {
        ReusedBuffer piece = borrowFor(source);
        if (piece == null) {
            return writeAsItIs(target, source);
        }
        try {
            ByteBuffer direct = piece.bytes();
            int written = progress(target.write(direct.put(0, source, source.position(), direct.limit())));
            source.position(source.position() + written);
            return written;
        } finally {
            piece.release();
        }
    }

    /** Null if the buffer needs none, or none is free. */
    private static @Nullable ReusedBuffer borrowFor(ByteBuffer buffer) {
        return buffer.isDirect() || buffer.remaining() <= SMALL_PIECE_BYTES
                ? null
                : FileBuffers.acquire(Math.min(buffer.remaining(), PIECE_BYTES));
    }

    private static int writeAsItIs(FileChannel target, ByteBuffer source) throws IOException {
        int limit = limitToPiece(source);
        try {
            return progress(target.write(source));
        } finally {
            source.limit(limit);
        }
    }

    private static int progress(int writtenBytes) throws IOException {
        if (writtenBytes <= 0) {
            throw new IOException("the file system accepts no more bytes");
        }
        return writtenBytes;
    }

    /** Returns the limit that the buffer had. */
    private static int limitToPiece(ByteBuffer buffer) {
        int limit = buffer.limit();
        if (!buffer.isDirect()) {
            buffer.limit(buffer.position() + Math.min(buffer.remaining(), SMALL_PIECE_BYTES));
        }
        return limit;
    }

    @Override
    public int read(ByteBuffer target, long position) throws IOException {
        int total = 0;
        try {
            while (target.hasRemaining()) {
                int count = readSome(target, position + total);
                if (count <= 0) {
                    break;
                }
                total += count;
            }
        } catch (IOException e) {
            throw named("read", e);
        }
        return total;
    }

    private int readSome(ByteBuffer target, long position) throws IOException {
        ReusedBuffer piece = borrowFor(target);
        if (piece == null) {
            return readAsItIs(target, position);
        }
        try {
            int count = channel.read(piece.bytes(), position);
            target.put(piece.bytes().flip());
            return count;
        } finally {
            piece.release();
        }
    }

    private int readAsItIs(ByteBuffer target, long position) throws IOException {
        int limit = limitToPiece(target);
        try {
            return channel.read(target, position);
        } finally {
            target.limit(limit);
        }
    }

    @Override
    public FileChannel channel() {
        return channel;
    }

    @Override
    public long size() throws IOException {
        try {
            return channel.size();
        } catch (IOException e) {
            throw named("measure", e);
        }
    }

    @Override
    public void overwrite(ByteBuffer source, long position) throws IOException {
        try {
            if (overwrites.tryWrite(source, position)) {
                source.position(source.limit());
            }
            long at = position;
            while (source.hasRemaining()) {
                at += progress(channel.write(source, at));
            }
        } catch (NonWritableChannelException e) {
            throw new IOException("not open for writing: " + path, e);
        } catch (IOException e) {
            throw named("overwrite", e);
        }
    }

    @Override
    public void truncate(long sizeBytes) throws IOException {
        try {
            channel.truncate(sizeBytes);
            writePosition = channel.position();
        } catch (NonWritableChannelException e) {
            throw new IOException("not open for writing: " + path, e);
        } catch (IOException e) {
            throw named("truncate", e);
        }
    }

    @Override
    public void force() throws IOException {
        try {
            channel.force(false);
        } catch (IOException e) {
            throw named("fsync", e);
        }
    }

    @Override
    public void close() throws IOException {
        try (channel;
                overwrites) {
            if (appends != null) {
                appends.close();
            }
        } catch (IOException e) {
            throw named("close", e);
        }
    }

    private IOException named(String action, IOException cause) {
        String reason = cause.getMessage() == null ? cause.getClass().getSimpleName() : cause.getMessage();
        return new IOException("cannot " + action + " " + path + ": " + reason, cause);
    }
}
