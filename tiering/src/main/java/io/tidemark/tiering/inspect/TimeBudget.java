package io.tidemark.tiering.inspect;

import io.tidemark.runtime.Clock;
import io.tidemark.tiering.store.StoreException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** The time of one call. It begins new steps only early on, so that a slow store gives short pages and no timeouts. */
public final class TimeBudget {
    private static final Duration LONGEST_SLICE = Duration.ofSeconds(1);
    private static final int SLICES_IN_LIMIT = 4;

    private final Clock clock;
    private final long startNs;
    private final Duration limit;

    /** @param limit after which a wait for the store fails */
    public TimeBudget(Clock clock, Duration limit) {
        this.clock = clock;
        this.startNs = clock.monotonicNs();
        this.limit = limit;
    }

    /** Whether a call that has made progress should return. */
    boolean isSpent() {
        return elapsedNs() >= Math.min(LONGEST_SLICE.toNanos(), limit.toNanos() / SLICES_IN_LIMIT);
    }

    /** @throws StoreException that of the call, or SLOW at the limit */
    public <T> T await(CompletableFuture<T> call) {
        try {
            return call.copy()
                    .orTimeout(limit.toNanos() - elapsedNs(), TimeUnit.NANOSECONDS)
                    .join();
        } catch (CompletionException e) {
            if (e.getCause() instanceof TimeoutException) {
                throw new StoreException(
                        StoreException.Kind.SLOW, "the store did not respond within " + limit.toMillis() + " ms", e);
            }
            throw e.getCause() instanceof StoreException failure ? failure : e;
        }
    }

    private long elapsedNs() {
        return clock.monotonicNs() - startNs;
    }
}
