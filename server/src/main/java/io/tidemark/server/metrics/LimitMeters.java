package io.tidemark.server.metrics;

import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.tidemark.core.buffer.ReadBufferPool;
import io.tidemark.core.log.LogLimits;
import io.tidemark.core.log.SharedLimit;
import java.util.function.ToDoubleFunction;

/** The same three series for each limit of a broker: its size, how much of it is used, and how often it had an effect. */
public final class LimitMeters {
    private static final String RESOURCE = "resource";

    private LimitMeters() {}

    /** Registers the limits that all logs share. */
    public static void register(MeterRegistry registry, LogLimits limits) {
        register(registry, "producers", limits.producers());
        register(registry, "segments", limits.segments());
        register(registry, "index_entries", limits.indexEntries());
        register(registry, "open_transactions", limits.openTransactions());
    }

    /** Registers the memory that fetches read into. */
    public static void register(MeterRegistry registry, ReadBufferPool pool) {
        register(
                registry,
                "read_buffer_bytes",
                pool.maxBytes(),
                pool,
                ReadBufferPool::leasedBytes,
                ReadBufferPool::misses);
    }

    private static void register(MeterRegistry registry, String resource, SharedLimit limit) {
        register(registry, resource, limit.limit(), limit, SharedLimit::used, SharedLimit::hits);
    }

    /** Registers one limit. */
    public static <T> void register(
            MeterRegistry registry,
            String resource,
            long max,
            T limit,
            ToDoubleFunction<T> used,
            ToDoubleFunction<T> hits) {
        Gauge.builder("tidemark.limit", () -> max)
                .description("how much of a resource clients may use")
                .tag(RESOURCE, resource)
                .register(registry);
        Gauge.builder("tidemark.limit.used", limit, used)
                .description("how much of a resource clients are using")
                .tag(RESOURCE, resource)
                .strongReference(true)
                .register(registry);
        FunctionCounter.builder("tidemark.limit.hits", limit, hits)
                .description("refusals and evictions at the limit")
                .tag(RESOURCE, resource)
                .register(registry);
    }
}
