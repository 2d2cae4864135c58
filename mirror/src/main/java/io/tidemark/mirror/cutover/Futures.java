package io.tidemark.mirror.cutover;

import io.tidemark.mirror.source.SourceException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Function;

/** Joins calls to several brokers of a source. */
final class Futures {
    private Futures() {}

    /** Turns the source's failure into a value. Any other failure stays one. */
    static <T> CompletableFuture<T> orElse(CompletableFuture<T> call, Function<SourceException, T> fallback) {
        return call.exceptionallyCompose(thrown -> {
            Throwable cause = thrown instanceof CompletionException ? thrown.getCause() : thrown;
            return cause instanceof SourceException failure
                    ? CompletableFuture.completedFuture(fallback.apply(failure))
                    : CompletableFuture.failedFuture(thrown);
        });
    }

    static <T> CompletableFuture<List<T>> all(List<CompletableFuture<T>> calls) {
        return CompletableFuture.allOf(calls.toArray(CompletableFuture<?>[]::new))
                .thenApply(done -> calls.stream().map(CompletableFuture::join).toList());
    }
}
