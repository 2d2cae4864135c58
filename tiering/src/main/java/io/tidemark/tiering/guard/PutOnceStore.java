package io.tidemark.tiering.guard;

import io.tidemark.tiering.store.Content;
import io.tidemark.tiering.store.ObjectStore;
import java.nio.ByteBuffer;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/**
 * A store for objects that never change, which does not repeat a put that has succeeded while its object is there. A writer whose next
 * step fails begins again with the put, for days if its tier is stuck, and a versioned bucket would keep a version of each. Thread-safe.
 */
final class PutOnceStore implements ObjectStore {
    private static final int REMEMBERED = 16_384;

    private final ObjectStore store;

    /** The hashes of the keys that were put last, the oldest first. A collision costs a listing. Guarded by this. */
    private final Set<Integer> stored = new LinkedHashSet<>();

    PutOnceStore(ObjectStore store) {
        this.store = store;
    }

    @Override
    public CompletableFuture<Void> put(String key, Content content) {
        CompletableFuture<Void> put = wasStored(key)
                ? store.list(key, "", 1)
                        .thenCompose(
                                listed -> listed.contains(key) ? CompletableFuture.allOf() : store.put(key, content))
                : store.put(key, content);
        return put.thenRun(() -> remember(key));
    }

    private synchronized boolean wasStored(String key) {
        return stored.contains(key.hashCode());
    }

    private synchronized void remember(String key) {
        stored.remove(key.hashCode());
        stored.add(key.hashCode());
        if (stored.size() > REMEMBERED) {
            Iterator<Integer> oldest = stored.iterator();
            oldest.next();
            oldest.remove();
        }
    }

    @Override
    public CompletableFuture<ByteBuffer> get(String key, int maxBytes) {
        return store.get(key, maxBytes);
    }

    @Override
    public CompletableFuture<Void> get(String key, long position, ByteBuffer into) {
        return store.get(key, position, into);
    }

    @Override
    public CompletableFuture<Void> get(String key, long position, List<ByteBuffer> into) {
        return store.get(key, position, into);
    }

    @Override
    public CompletableFuture<List<String>> list(String prefix, String after, int limit) {
        return store.list(prefix, after, limit);
    }

    @Override
    public CompletableFuture<Void> delete(String key) {
        return store.delete(key);
    }
}
