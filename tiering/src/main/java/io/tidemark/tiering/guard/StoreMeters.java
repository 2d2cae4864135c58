package io.tidemark.tiering.guard;

import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Timer;
import java.time.Duration;
import java.util.EnumMap;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.LongStream;

/** The meters of the calls to a store, and of its state. Thread-safe. */
final class StoreMeters {
    static final String OK = "ok";

    private static final Duration[] BUCKETS = LongStream.of(5, 20, 50, 200, 1_000, 5_000, 30_000)
            .mapToObj(Duration::ofMillis)
            .toArray(Duration[]::new);

    private final MeterRegistry registry;
    private final Map<Operation, Meters> meters = new EnumMap<>(Operation.class);

    private record Meters(Counter bytes, Timer latency) {}

    StoreMeters(MeterRegistry registry) {
        this.registry = registry;
        for (Operation operation : Operation.values()) {
            requests(operation, OK).increment(0);
            Counter bytes = Counter.builder("tidemark.tier.request.bytes")
                    .description("bytes that successful calls took to or from the store")
                    .tag("operation", StoreStatus.label(operation))
                    .register(registry);
            Timer latency = Timer.builder("tidemark.tier.request")
                    .description("time of a call to the store, with its wait for a thread")
                    .tag("operation", StoreStatus.label(operation))
                    .serviceLevelObjectives(BUCKETS)
                    .register(registry);
            meters.put(operation, new Meters(bytes, latency));
        }
    }

    void watch(Supplier<StoreStatus> status) {
        for (StoreStatus.State state : StoreStatus.State.values()) {
            Gauge.builder("tidemark.tier.store.state", () -> status.get().state() == state ? 1 : 0)
                    .description("1 for the state of the store of tiered topics")
                    .tag("state", state.label())
                    .register(registry);
        }
    }

    void record(Operation operation, String outcome, long sizeBytes, long durationNs) {
        requests(operation, outcome).increment();
        Meters own = Objects.requireNonNull(meters.get(operation));
        own.bytes().increment((double) sizeBytes);
        own.latency().record(durationNs, TimeUnit.NANOSECONDS);
    }

    private Counter requests(Operation operation, String outcome) {
        return Counter.builder("tidemark.tier.requests")
                .description("calls to the store of tiered topics")
                .tags("operation", StoreStatus.label(operation), "outcome", outcome)
                .register(registry);
    }
}
