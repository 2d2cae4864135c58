package io.tidemark.server.peer;

import io.grpc.netty.shaded.io.netty.channel.EventLoop;
import io.grpc.netty.shaded.io.netty.util.concurrent.FastThreadLocalThread;
import io.grpc.netty.shaded.io.netty.util.concurrent.ScheduledFuture;
import io.grpc.netty.shaded.io.netty.util.concurrent.SingleThreadEventExecutor;
import io.tidemark.core.runtime.TaskFailureHandler;
import io.tidemark.runtime.Cancellable;
import io.tidemark.runtime.EventLoops;
import io.tidemark.server.grpc.NettyLoops;
import java.time.Duration;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** A fetcher's loop, on a Netty thread of its own that also serves the fetcher's connection. Thread-safe. */
final class FetcherLoop implements EventLoops.Loop {
    /** The thread stays this long after its last task, because gRPC closes a connection in several tasks. */
    private static final long QUIET_MS = 100;

    private final String name;
    private final TaskFailureHandler failures;
    private final Consumer<FetcherLoop> onClose;
    private final EventLoop netty;
    private final AtomicBoolean closed = new AtomicBoolean();

    /** @param onClose the last task of the loop */
    FetcherLoop(String name, TaskFailureHandler failures, Consumer<FetcherLoop> onClose) {
        this.name = name;
        this.failures = failures;
        this.onClose = onClose;
        this.netty = NettyLoops.single(task -> {
            Thread thread = new FastThreadLocalThread(task, name);
            thread.setDaemon(true);
            return thread;
        });
    }

    EventLoop netty() {
        return netty;
    }

    int queuedTasks() {
        return ((SingleThreadEventExecutor) netty).pendingTasks();
    }

    /** Runs a task at once; the caller is on the loop. Netty and gRPC would only log a failure that must halt the broker. */
    void run(Runnable task) {
        try {
            if (!closed.get()) {
                task.run();
            }
        } catch (Throwable failure) {
            failures.onTaskFailure(name, failure);
        }
    }

    @Override
    public void execute(Runnable task) {
        try {
            netty.execute(() -> run(task));
        } catch (RejectedExecutionException e) {
            // A closed loop drops its tasks.
        }
    }

    @Override
    public boolean inLoop() {
        return netty.inEventLoop();
    }

    @Override
    public Cancellable schedule(Duration delay, Runnable task) {
        return timer(() -> netty.schedule(() -> run(task), delay.toNanos(), TimeUnit.NANOSECONDS));
    }

    @Override
    public Cancellable scheduleEvery(Duration period, Runnable task) {
        long periodNs = period.toNanos();
        return timer(() -> netty.scheduleAtFixedRate(() -> run(task), periodNs, periodNs, TimeUnit.NANOSECONDS));
    }

    private static Cancellable timer(Supplier<ScheduledFuture<?>> start) {
        try {
            ScheduledFuture<?> timer = start.get();
            return () -> timer.cancel(false);
        } catch (RejectedExecutionException e) {
            return () -> {};
        }
    }

    @Override
    public void close() {
        if (closed.compareAndSet(false, true)) {
            netty.execute(() -> {
                onClose.accept(this);
                var _ = netty.parent().shutdownGracefully(QUIET_MS, 10 * QUIET_MS, TimeUnit.MILLISECONDS);
            });
        }
    }
}
