package io.tidemark.tiering.guard;

import io.tidemark.runtime.Clock;
import io.tidemark.tiering.store.Content;
import io.tidemark.tiering.store.ObjectStore;
import io.tidemark.tiering.store.StoreException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;

/**
 * A store whose calls feed its health and its meters.
 *
 * @param puts what its puts count as
 */
record ObservedStore(ObjectStore store, Operation puts, StoreHealth health, StoreMeters meters, Clock clock)
        implements ObjectStore {
    @Override
    public CompletableFuture<Void> put(String key, Content content) {
        long bytes = content.sizeBytes();
        return observe(puts, () -> store.put(key, content), done -> bytes);
    }

    @Override
    public CompletableFuture<ByteBuffer> get(String key, int maxBytes) {
        return observe(Operation.GET, () -> store.get(key, maxBytes), ByteBuffer::remaining);
    }

    @Override
    public CompletableFuture<Void> get(String key, long position, ByteBuffer into) {
        return get(key, position, List.of(into));
    }

    @Override
    public CompletableFuture<Void> get(String key, long position, List<ByteBuffer> into) {
        long bytes = into.stream().mapToLong(ByteBuffer::remaining).sum();
        return observe(Operation.GET, () -> store.get(key, position, into), done -> bytes);
    }

    @Override
    public CompletableFuture<List<String>> list(String prefix, String after, int limit) {
        return observe(Operation.LIST, () -> store.list(prefix, after, limit), keys -> 0);
    }

    @Override
    public CompletableFuture<Void> delete(String key) {
        return observe(Operation.DELETE, () -> store.delete(key), done -> 0);
    }

    private <T> CompletableFuture<T> observe(
            Operation operation, Supplier<CompletableFuture<T>> call, ToLongFunction<T> bytes) {
        long beganNs = clock.monotonicNs();
        health.onBegin(operation);
        return call.get().whenComplete((result, thrown) -> {
            long tookNs = clock.monotonicNs() - beganNs;
            if (thrown == null) {
                health.onSuccess(operation);
                meters.record(operation, StoreMeters.OK, bytes.applyAsLong(result), tookNs);
                return;
            }
            Optional<StoreException> failure = StoreException.in(thrown);
            if (failure.isPresent() && failure.get().kind() == StoreException.Kind.NOT_FOUND) {
                health.onSuccess(operation);
            } else {
                health.onFailure(operation, failure.filter(e -> !e.kind().isAboutOneObject()));
            }
            failure.ifPresent(e -> meters.record(operation, StoreStatus.label(e.kind()), 0, tookNs));
        });
    }
}
