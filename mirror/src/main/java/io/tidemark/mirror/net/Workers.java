package io.tidemark.mirror.net;

import io.tidemark.mirror.source.SourceException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Supplier;

/** The threads for what no event loop may do: reading files, looking up hosts and hashing passwords. */
record Workers(Executor pool) {
    <T> CompletableFuture<T> run(Supplier<T> task) {
        try {
            return CompletableFuture.supplyAsync(task, pool);
        } catch (RejectedExecutionException e) {
            return CompletableFuture.failedFuture(new SourceException(
                    SourceException.Kind.UNREACHABLE, "too many connections to sources are being opened"));
        }
    }
}
