package io.tidemark.mirror.source;

import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Consumer;
import java.util.function.Function;

/** For the parts of a chain whose failure does not end the rest. */
public final class SourceFailures {
    private SourceFailures() {}

    /** Gives a {@link SourceException} to the handler, and passes any other failure on. */
    public static <T> CompletableFuture<T> recover(CompletableFuture<T> future, Function<SourceException, T> handler) {
        return future.exceptionally(thrown -> {
            Throwable cause = thrown instanceof CompletionException ? thrown.getCause() : thrown;
            if (cause instanceof SourceException failure) {
                return handler.apply(failure);
            }
            throw new CompletionException(cause);
        });
    }

    /** As {@link #recover}, for a part without a result. */
    public static CompletableFuture<Void> tolerate(CompletableFuture<Void> future, Consumer<SourceException> handler) {
        return recover(future.thenApply(done -> Optional.<SourceException>empty()), Optional::of)
                .thenAccept(failure -> failure.ifPresent(handler));
    }
}
