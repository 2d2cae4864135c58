package io.tidemark.tiering.store;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;

/** Reads a file as an upload reads a log, and in one of its passes waits before that. An interrupt would close the file. */
final class StalledContent implements Content {
    final CompletableFuture<Void> stalled = new CompletableFuture<>();
    final CompletableFuture<Void> released = new CompletableFuture<>();
    final CompletableFuture<Void> closed = new CompletableFuture<>();

    private final FileChannel log;
    private final int stallingPass;
    private final AtomicInteger passes = new AtomicInteger();

    StalledContent(FileChannel log, int stallingPass) {
        this.log = log;
        this.stallingPass = stallingPass;
    }

    @Override
    public long sizeBytes() {
        return 1;
    }

    @Override
    public Chunks open() {
        boolean stalls = passes.incrementAndGet() == stallingPass;
        return new Chunks() {
            private boolean isRead;

            @Override
            public ByteBuffer next() throws IOException {
                if (isRead) {
                    return null;
                }
                isRead = true;
                if (stalls) {
                    stalled.complete(null);
                    // Keeps the flag of an interrupt.
                    released.join();
                }
                ByteBuffer chunk = ByteBuffer.allocate(1);
                log.read(chunk, 0);
                return chunk.flip();
            }

            @Override
            public void close() {
                if (stalls) {
                    closed.complete(null);
                }
            }
        };
    }
}
