package io.tidemark.server.boot;

import io.tidemark.runtime.Cancellable;
import io.tidemark.server.broker.LifecycleThread;
import java.time.Duration;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;

/** Runs a broker's start or stop on the thread that waits for it. Its timers use no thread of the broker, which may be stalled. */
final class CallerThread implements LifecycleThread {
    private final BlockingQueue<Runnable> tasks = new LinkedBlockingQueue<>();

    @Override
    public void execute(Runnable task) {
        tasks.add(task);
    }

    @Override
    public Cancellable schedule(Duration delay, Runnable task) {
        AtomicBoolean cancelled = new AtomicBoolean();
        CompletableFuture.delayedExecutor(delay.toNanos(), TimeUnit.NANOSECONDS, this)
                .execute(() -> {
                    if (!cancelled.get()) {
                        task.run();
                    }
                });
        return () -> cancelled.set(true);
    }

    /** Runs tasks until one of them has completed the future. */
    void runUntil(Future<?> result) throws InterruptedException {
        while (!result.isDone()) {
            tasks.take().run();
        }
    }
}
