package io.tidemark.server.broker;

import io.tidemark.runtime.Cancellable;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;

/** The thread that starts and stops a broker. Its tasks do file I/O and call the {@link Transport}; they never wait for a response. */
public interface LifecycleThread extends Executor {
    /** Runs the task on this thread after the delay. */
    Cancellable schedule(Duration delay, Runnable task);

    /**
     * Starts an operation that completes on any thread, and continues on this one.
     *
     * @param then runs once, with the result, or with none when the time limit has passed
     */
    default <T> void call(Duration limit, Consumer<Consumer<T>> operation, Consumer<Optional<T>> then) {
        AtomicBoolean finished = new AtomicBoolean();
        Consumer<Optional<T>> once = result -> {
            if (!finished.getAndSet(true)) {
                then.accept(result);
            }
        };
        Cancellable timeout = schedule(limit, () -> once.accept(Optional.empty()));
        operation.accept(result -> execute(() -> {
            timeout.cancel();
            once.accept(Optional.of(result));
        }));
    }
}
