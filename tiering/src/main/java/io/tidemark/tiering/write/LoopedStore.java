package io.tidemark.tiering.write;

import io.tidemark.tiering.store.Content;
import io.tidemark.tiering.store.ObjectStore;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/** A store whose futures complete on a loop, and that refuses calls once its user has stopped. */
final class LoopedStore implements ObjectStore {
    private final ObjectStore store;
    private final Executor loop;
    private final BooleanSupplier isActive;

    /** Ends the work of a user that has stopped. */
    static final class Stopped extends RuntimeException {
        private static final long serialVersionUID = 1;

        Stopped() {
            super("stopped", null, false, false);
        }
    }

    LoopedStore(ObjectStore store, Executor loop, BooleanSupplier isActive) {
        this.store = store;
        this.loop = loop;
        this.isActive = isActive;
    }

    /** Waits for all of the futures, also after one has failed, so that nothing of an attempt outlives it. */
    static CompletableFuture<Void> all(List<? extends CompletableFuture<?>> futures) {
        return CompletableFuture.allOf(futures.toArray(CompletableFuture<?>[]::new));
    }

    @Override
    public CompletableFuture<Void> put(String key, Content content) {
        return call(() -> store.put(key, content));
    }

    @Override
    public CompletableFuture<ByteBuffer> get(String key, int maxBytes) {
        return call(() -> store.get(key, maxBytes));
    }

    @Override
    public CompletableFuture<Void> get(String key, long position, ByteBuffer into) {
        return call(() -> store.get(key, position, into));
    }

    @Override
    public CompletableFuture<List<String>> list(String prefix, String after, int limit) {
        return call(() -> store.list(prefix, after, limit));
    }

    @Override
    public CompletableFuture<Void> delete(String key) {
        return call(() -> store.delete(key));
    }

    private <T> CompletableFuture<T> call(Supplier<CompletableFuture<T>> call) {
        return isActive.getAsBoolean()
                ? call.get().whenCompleteAsync((result, failure) -> {}, loop)
                : CompletableFuture.failedFuture(new Stopped());
    }
}
