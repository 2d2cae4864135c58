package io.tidemark.bench.queues;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** Repeats a step on a thread of its own, until it is closed or the step fails. */
final class Repeater implements Scope.Resource {
    private final CompletableFuture<Void> done;
    private volatile boolean isStopping;

    Repeater(String name, Runnable step) {
        this(name, step, () -> {});
    }

    /** @param last runs on the same thread, however it ends */
    Repeater(String name, Runnable step, Runnable last) {
        done = CompletableFuture.runAsync(() -> repeat(step, last), task -> new Thread(task, name).start());
    }

    private void repeat(Runnable step, Runnable last) {
        try {
            while (!isStopping) {
                step.run();
            }
        } finally {
            last.run();
        }
    }

    /** Throws if a step has failed. */
    void check() {
        if (done.isDone()) {
            done.join();
        }
    }

    /** Does not wait. */
    void stop() {
        isStopping = true;
    }

    @Override
    public void close() {
        stop();
        done.orTimeout(90, TimeUnit.SECONDS).join();
    }
}
