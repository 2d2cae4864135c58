package io.tidemark.core.metrics;

import io.tidemark.core.io.FileHandle;
import io.tidemark.core.io.Files;
import io.tidemark.core.io.ForwardingFiles;
import io.tidemark.runtime.Clock;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/** Measures appends to segments and their forces; hands everything on as it is. Thread-safe. */
public final class MeteredFiles extends ForwardingFiles {
    private static final String SEGMENT_SUFFIX = ".log";

    private final LogMetrics metrics;
    private final Clock clock;

    public MeteredFiles(Files delegate, LogMetrics metrics, Clock clock) {
        super(delegate);
        this.metrics = metrics;
        this.clock = clock;
    }

    @Override
    public FileHandle openForAppend(Path file) throws IOException {
        FileHandle handle = delegate.openForAppend(file);
        return file.toString().endsWith(SEGMENT_SUFFIX) ? new MeteredHandle(handle) : handle;
    }

    /** A segment that is written to. */
    private final class MeteredHandle implements FileHandle {
        private final FileHandle handle;

        MeteredHandle(FileHandle handle) {
            this.handle = handle;
        }

        @Override
        public void append(ByteBuffer... buffers) throws IOException {
            long sizeBytes = 0;
            for (ByteBuffer buffer : buffers) {
                sizeBytes += buffer.remaining();
            }
            long begunAtNs = clock.monotonicNs();
            handle.append(buffers);
            metrics.appended(sizeBytes, since(begunAtNs));
        }

        @Override
        public void force() throws IOException {
            long begunAtNs = clock.monotonicNs();
            handle.force();
            metrics.flushed(since(begunAtNs));
        }

        @Override
        public int read(ByteBuffer target, long position) throws IOException {
            return handle.read(target, position);
        }

        @Override
        public @Nullable FileChannel channel() {
            return handle.channel();
        }

        @Override
        public long size() throws IOException {
            return handle.size();
        }

        @Override
        public void overwrite(ByteBuffer source, long position) throws IOException {
            handle.overwrite(source, position);
        }

        @Override
        public void truncate(long sizeBytes) throws IOException {
            handle.truncate(sizeBytes);
        }

        @Override
        public void close() throws IOException {
            handle.close();
        }

        private Duration since(long begunAtNs) {
            return Duration.ofNanos(clock.monotonicNs() - begunAtNs);
        }
    }
}
