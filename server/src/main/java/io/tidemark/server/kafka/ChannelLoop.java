package io.tidemark.server.kafka;

import io.grpc.netty.shaded.io.netty.util.concurrent.EventExecutor;
import io.tidemark.runtime.Cancellable;
import io.tidemark.runtime.EventLoop;
import java.time.Duration;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;

/** A channel's Netty loop as an {@link EventLoop}. */
record ChannelLoop(EventExecutor executor) implements EventLoop {
    @Override
    public void execute(Runnable task) {
        try {
            executor.execute(task);
        } catch (RejectedExecutionException e) {
            // The listener has stopped, and has closed the connection that the task is for.
        }
    }

    @Override
    public boolean inLoop() {
        return executor.inEventLoop();
    }

    @Override
    public Cancellable schedule(Duration delay, Runnable task) {
        return cancelling(executor.schedule(task, delay.toNanos(), TimeUnit.NANOSECONDS));
    }

    @Override
    public Cancellable scheduleEvery(Duration period, Runnable task) {
        return cancelling(executor.scheduleAtFixedRate(task, period.toNanos(), period.toNanos(), TimeUnit.NANOSECONDS));
    }

    private static Cancellable cancelling(Future<?> timer) {
        return () -> timer.cancel(false);
    }
}
