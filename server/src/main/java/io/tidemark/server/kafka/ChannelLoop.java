package io.tidemark.server.kafka;

import io.grpc.netty.shaded.io.netty.util.concurrent.EventExecutor;
import io.tidemark.runtime.Cancellable;
import io.tidemark.runtime.EventLoop;
import java.time.Duration;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;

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
        return start(delay, false, task);
    }

    @Override
    public Cancellable scheduleEvery(Duration period, Runnable task) {
        return start(period, true, task);
    }

    /** A cancelled timer drops its task at once, and leaves Netty's queue when it is due. */
    private Cancellable start(Duration delay, boolean repeats, Runnable task) {
        AtomicReference<Runnable> pending = new AtomicReference<>(task);
        arm(delay, repeats, pending);
        return () -> pending.set(null);
    }

    private void arm(Duration delay, boolean repeats, AtomicReference<Runnable> pending) {
        Runnable due = () -> {
            Runnable task = pending.get();
            if (task != null) {
                if (repeats) {
                    arm(delay, true, pending);
                }
                task.run();
            }
        };
        var _ = executor.schedule(due, delay.toNanos(), TimeUnit.NANOSECONDS);
    }
}
