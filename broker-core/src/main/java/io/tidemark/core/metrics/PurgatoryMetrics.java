package io.tidemark.core.metrics;

import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import java.util.function.IntSupplier;

/** The waiting operations of one purgatory. Thread-safe. */
public final class PurgatoryMetrics {
    private final MeterRegistry registry;
    private final String purgatory;
    private final Counter satisfied;
    private final Counter expired;
    private final Counter cancelled;
    private final Counter failed;
    private final Counter expiredTotal;

    /**
     * @param purgatory what waits in it, for example {@code produce}
     */
    public PurgatoryMetrics(MeterRegistry registry, String purgatory) {
        this.registry = registry;
        this.purgatory = purgatory;
        this.satisfied = ending("satisfied");
        this.expired = ending("expired");
        this.cancelled = ending("cancelled");
        this.failed = ending("failed");
        this.expiredTotal = Counter.builder("tidemark.purgatory.expired")
                .description("delayed operations that timed out")
                .tag("op", purgatory)
                .register(registry);
    }

    private Counter ending(String ending) {
        return Counter.builder("tidemark.purgatory.completed")
                .description("operations that completed, at once or after waiting, by outcome")
                .tag("op", purgatory)
                .tag("ending", ending)
                .register(registry);
    }

    /** Both sizes are asked at every scrape. */
    public void watch(IntSupplier watched, IntSupplier delayed) {
        Gauge.builder("tidemark.purgatory.watched", watched::getAsInt)
                .description("watch list entries: one per operation and watched key")
                .tag("op", purgatory)
                .register(registry);
        Gauge.builder("tidemark.purgatory.size", delayed::getAsInt)
                .description("delayed operations that are waiting")
                .tag("op", purgatory)
                .register(registry);
    }

    /** An operation reached its number. */
    public void satisfied() {
        satisfied.increment();
    }

    /** An operation ran out of time. */
    public void expired() {
        expired.increment();
        expiredTotal.increment();
    }

    /** The caller of an operation vanished. */
    public void cancelled() {
        cancelled.increment();
    }

    /** An operation ended with an error. */
    public void failed() {
        failed.increment();
    }
}
