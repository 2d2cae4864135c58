package io.tidemark.core.metrics;

import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.MeterRegistry;
import io.tidemark.model.ErrorCode;

/** {@code tidemark_log_invalid_batches_total}, which is counted wherever batches are checked. */
public final class InvalidBatches {
    private InvalidBatches() {}

    /** @param origin where the batches came from: produce, replica or disk */
    public static Counter counter(MeterRegistry registry, String origin, ErrorCode reason) {
        return Counter.builder("tidemark.log.invalid.batches")
                .description("batch validation failures")
                .tag("origin", origin)
                .tag("reason", reason.name())
                .register(registry);
    }
}
