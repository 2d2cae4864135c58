package io.tidemark.client.admin;

import io.tidemark.client.TidemarkException;
import io.tidemark.model.ErrorCode;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.function.Consumer;

/** The futures that an admin has returned and not yet completed, so that closing it can fail them. Thread-safe. */
final class PendingFutures {
    private final Executor loop;
    /** How to fail each pending future. */
    private final Set<Runnable> pending = ConcurrentHashMap.newKeySet();

    private volatile boolean closed;

    PendingFutures(Executor loop) {
        this.loop = loop;
    }

    /** Runs the work on the loop, and fails its future if the admin is closed first. */
    <T> CompletableFuture<T> start(Consumer<CompletableFuture<T>> work) {
        CompletableFuture<T> result = new CompletableFuture<>();
        Runnable abort = () -> fail(result);
        pending.add(abort);
        var _ = result.whenComplete((value, failure) -> pending.remove(abort));
        if (closed) {
            abort.run();
        } else {
            loop.execute(() -> work.accept(result));
        }
        return result;
    }

    boolean isClosed() {
        return closed;
    }

    /** Fails the pending futures and all later ones. */
    void close() {
        closed = true;
        pending.forEach(Runnable::run);
    }

    /** A timeout, because the request may still take effect. */
    private static void fail(CompletableFuture<?> future) {
        future.completeExceptionally(new TidemarkException(ErrorCode.REQUEST_TIMED_OUT, "the admin is closed"));
    }
}
