package io.tidemark.core.metrics;

import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import java.util.function.Supplier;

/** The gauge of stored items that this version skips because it does not understand them. */
public final class UnreadableItems {
    private UnreadableItems() {}

    /** @param count asked at each scrape, on any thread */
    public static void register(MeterRegistry registry, String kind, Supplier<Number> count) {
        Gauge.builder("tidemark.unreadable.items", count)
                .description("stored items that this version does not understand and skips")
                .tag("kind", kind)
                .register(registry);
    }
}
