package io.tidemark.tiering.guard;

import io.tidemark.tiering.store.Content;
import io.tidemark.tiering.store.ObjectStore;
import io.tidemark.tiering.store.StoreException;
import io.tidemark.tiering.store.StoreException.Kind;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * Reads the marker around each call whose result a wrong bucket would falsify: a put that succeeds, a listing, and a get that finds
 * nothing. Otherwise a leader would evict what it has put into a bucket that was swapped since the last periodic check, or take an empty
 * listing for an empty tier. What a get does find has a checksum, and a delete that misses leaves only an orphan.
 */
record ConfirmedStore(ObjectStore store, MarkerWatch watch) implements ObjectStore {
    @Override
    public CompletableFuture<Void> put(String key, Content content) {
        return betweenMarkers(() -> store.put(key, content));
    }

    @Override
    public CompletableFuture<ByteBuffer> get(String key, int maxBytes) {
        return confirmingMiss(store.get(key, maxBytes));
    }

    @Override
    public CompletableFuture<Void> get(String key, long position, ByteBuffer into) {
        return confirmingMiss(store.get(key, position, into));
    }

    @Override
    public CompletableFuture<Void> get(String key, long position, List<ByteBuffer> into) {
        return confirmingMiss(store.get(key, position, into));
    }

    @Override
    public CompletableFuture<List<String>> list(String prefix, String after, int limit) {
        return betweenMarkers(() -> store.list(prefix, after, limit));
    }

    @Override
    public CompletableFuture<Void> delete(String key) {
        return store.delete(key);
    }

    /** The read before the call is for a swap that is undone before the read after it. */
    private <T> CompletableFuture<T> betweenMarkers(Supplier<CompletableFuture<T>> call) {
        return watch.confirmUnlessFresh()
                .thenCompose(done -> call.get())
                .thenCompose(result -> watch.confirm().thenApply(done -> result));
    }

    private <T> CompletableFuture<T> confirmingMiss(CompletableFuture<T> get) {
        return get.exceptionallyCompose(failure -> StoreException.in(failure)
                        .filter(e -> e.kind() == Kind.NOT_FOUND)
                        .isPresent()
                ? watch.confirm().thenCompose(done -> get)
                : get);
    }
}
