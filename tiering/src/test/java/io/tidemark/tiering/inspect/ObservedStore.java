package io.tidemark.tiering.inspect;

import io.tidemark.tiering.store.Content;
import io.tidemark.tiering.store.ObjectStore;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/** Tells a test the key or prefix of each call before it is made. Refuses changes: an inspection makes none. */
record ObservedStore(ObjectStore store, Consumer<String> beforeCall) implements ObjectStore {
    @Override
    public CompletableFuture<Void> put(String key, Content content) {
        throw new AssertionError("put " + key);
    }

    @Override
    public CompletableFuture<ByteBuffer> get(String key, int maxBytes) {
        return announce(key).thenCompose(done -> store.get(key, maxBytes));
    }

    @Override
    public CompletableFuture<Void> get(String key, long position, ByteBuffer into) {
        return announce(key).thenCompose(done -> store.get(key, position, into));
    }

    @Override
    public CompletableFuture<List<String>> list(String prefix, String after, int limit) {
        return announce(prefix).thenCompose(done -> store.list(prefix, after, limit));
    }

    @Override
    public CompletableFuture<Void> delete(String key) {
        throw new AssertionError("delete " + key);
    }

    private CompletableFuture<Void> announce(String key) {
        return CompletableFuture.runAsync(() -> beforeCall.accept(key), Runnable::run);
    }
}
