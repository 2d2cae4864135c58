package io.tidemark.mirror.cutover;

import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Joins calls to several brokers of a source. */
final class Futures {
    private Futures() {}

    static <T> CompletableFuture<List<T>> all(List<CompletableFuture<T>> calls) {
        return CompletableFuture.allOf(calls.toArray(CompletableFuture<?>[]::new))
                .thenApply(done -> calls.stream().map(CompletableFuture::join).toList());
    }
}
