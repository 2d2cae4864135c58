package io.tidemark.cli.console.sample;

import io.tidemark.runtime.Clock;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;

/** Reads one thing again and again, on one thread. Thread-safe. */
public final class Sampler<T> {
    /** How long after the start a page waits for a first read, rather than show nothing. */
    static final Duration FIRST_WAIT = Duration.ofSeconds(2);

    private final Clock clock;
    private final Pace pace;
    private final UnaryOperator<Sample<T>> read;
    private final Semaphore refreshes = new Semaphore(0);
    private final CompletableFuture<Boolean> firstRead =
            new CompletableFuture<Boolean>().completeOnTimeout(false, FIRST_WAIT.toMillis(), TimeUnit.MILLISECONDS);
    private volatile Sample<T> latest;

    Sampler(Clock clock, Pace pace, Sample<T> initial, UnaryOperator<Sample<T>> read) {
        this.clock = clock;
        this.pace = pace;
        this.latest = initial;
        this.read = read;
    }

    public Sample<T> latest() {
        firstRead.join();
        return latest;
    }

    /** Ends the pause before the next read. */
    public void refresh() {
        refreshes.release();
    }

    /** Until it is interrupted. */
    void run() {
        try {
            while (true) {
                refreshes.drainPermits();
                long startNs = clock.monotonicNs();
                latest = read.apply(latest);
                firstRead.complete(true);
                Duration pause = pace.pause(latest, Duration.ofNanos(clock.monotonicNs() - startNs));
                var _ = refreshes.tryAcquire(pause.toNanos(), TimeUnit.NANOSECONDS);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
