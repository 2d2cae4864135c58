package io.tidemark.tiering.guard;

import io.tidemark.tiering.store.Content;
import io.tidemark.tiering.store.ObjectStore;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * A store whose calls each need an admission.
 *
 * @param admission completes with the store when a call may go on, or fails as the call shall
 */
record GatedStore(Supplier<CompletableFuture<ObjectStore>> admission) implements ObjectStore {
    @Override
    public CompletableFuture<Void> put(String key, Content content) {
        return admission.get().thenCompose(store -> store.put(key, content));
    }

    @Override
    public CompletableFuture<ByteBuffer> get(String key, int maxBytes) {
        return admission.get().thenCompose(store -> store.get(key, maxBytes));
    }

    @Override
    public CompletableFuture<Void> get(String key, long position, ByteBuffer into) {
        return get(key, position, List.of(into));
    }

    @Override
    public CompletableFuture<Void> get(String key, long position, List<ByteBuffer> into) {
        List<ByteBuffer> targets = into.stream().map(ByteBuffer::slice).toList();
        return admission.get().thenCompose(store -> store.get(key, position, targets));
    }

    @Override
    public CompletableFuture<List<String>> list(String prefix, String after, int limit) {
        return admission.get().thenCompose(store -> store.list(prefix, after, limit));
    }

    @Override
    public CompletableFuture<Void> delete(String key) {
        return admission.get().thenCompose(store -> store.delete(key));
    }
}
