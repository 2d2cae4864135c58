package io.tidemark.mirror.sync;

import java.util.Collection;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/** Bounds what is under way, in a source or in this cluster. */
public final class InTurn {
    /** Brokers of a source that are asked at a time. */
    public static final int BROKERS = 8;

    private InTurn() {}

    /** Takes the items in slices, each when the one before has ended. The first failure ends it. */
    public static <T> CompletableFuture<Void> slices(
            Collection<T> items, int size, Function<List<T>, CompletableFuture<Void>> step) {
        List<T> all = List.copyOf(items);
        CompletableFuture<Void> done = CompletableFuture.allOf();
        for (int from = 0; from < all.size(); from += size) {
            List<T> slice = all.subList(from, Math.min(all.size(), from + size));
            done = done.thenCompose(before -> step.apply(slice));
        }
        return done;
    }

    /** Takes up to {@code parallel} items at a time. */
    public static <T> CompletableFuture<Void> each(
            Collection<T> items, int parallel, Function<T, CompletableFuture<Void>> step) {
        return slices(
                items,
                parallel,
                slice -> CompletableFuture.allOf(slice.stream().map(step).toArray(CompletableFuture<?>[]::new)));
    }
}
