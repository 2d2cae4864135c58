package io.tidemark.core.log;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;

/** Loads logs on an executor and waits for all of them. */
final class ParallelLoad {
    private final Executor executor;
    private final LoadProgress progress;

    ParallelLoad(Executor executor, LoadProgress progress) {
        this.executor = executor;
        this.progress = progress;
    }

    /** Runs {@code load} for each until one fails; after all have ended, throws what the first failed one threw. */
    void run(List<FoundLog> found, Consumer<FoundLog> load) {
        AtomicInteger done = new AtomicInteger();
        AtomicBoolean hasFailed = new AtomicBoolean();
        CompletableFuture<?>[] loads = found.stream()
                .map(log -> CompletableFuture.runAsync(
                        () -> {
                            // After a failure the broker ends: the others would only keep it waiting.
                            if (hasFailed.get()) {
                                return;
                            }
                            try {
                                load.accept(log);
                            } catch (RuntimeException e) {
                                hasFailed.set(true);
                                throw e;
                            }
                            progress.onLoaded(log.partition(), done.incrementAndGet(), found.size());
                        },
                        executor))
                .toArray(CompletableFuture<?>[]::new);
        try {
            CompletableFuture.allOf(loads).join();
        } catch (CompletionException e) {
            throw e.getCause() instanceof RuntimeException cause ? cause : e;
        }
    }
}
