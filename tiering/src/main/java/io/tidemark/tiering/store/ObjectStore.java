package io.tidemark.tiering.store;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * A bucket. Thread-safe. Every call returns at once, and its future completes on any thread, or fails with a {@link StoreException}. A call
 * goes on while its bytes move, and fails when it stands still. A store does not retry. A put or a delete that failed may still take
 * effect, also much later.
 */
public interface ObjectStore {
    /** Creates or replaces an object. Nobody ever sees a part of it. */
    CompletableFuture<Void> put(String key, Content content);

    /** A whole object; DAMAGED if it has more than {@code maxBytes}. */
    CompletableFuture<ByteBuffer> get(String key, int maxBytes);

    /**
     * Fills the remaining bytes of {@code into} from that position on, and leaves its position and limit alone; DAMAGED if the object ends
     * before. Nothing is written to the buffer once the future has completed.
     */
    CompletableFuture<Void> get(String key, long position, ByteBuffer into);

    /** The same for consecutive ranges, one for each buffer. A store that pays for each request makes only one. */
    default CompletableFuture<Void> get(String key, long position, List<ByteBuffer> into) {
        List<CompletableFuture<Void>> gets = new ArrayList<>();
        long at = position;
        for (ByteBuffer target : into) {
            gets.add(get(key, at, target));
            at += target.remaining();
        }
        return CompletableFuture.allOf(gets.toArray(CompletableFuture<?>[]::new));
    }

    /**
     * The first keys with the prefix that sort after {@code after}, ascending; fewer than {@code limit} only if there are no more. It has
     * every such key that exists throughout the call, and need not be atomic.
     */
    CompletableFuture<List<String>> list(String prefix, String after, int limit);

    /** Succeeds also if there is no such object. */
    CompletableFuture<Void> delete(String key);
}
