package io.tidemark.client.metrics;

import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.Timer;
import io.tidemark.client.TidemarkException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The meters of one client, which are removed together. Clients with the same id get the lowest free {@code client.index}, because
 * they would otherwise share their meters, and the first to close would remove those of the others. Thread-safe.
 */
final class MeterSet {
    private static final Object INDEX_LOCK = new Object();

    private final MeterRegistry registry;
    private final String prefix;
    private final Tags tags;
    private final Map<String, Traffic> topics = new ConcurrentHashMap<>();
    private final Map<String, Counter> errors = new ConcurrentHashMap<>();
    private final List<Meter> meters = new ArrayList<>();
    private boolean closed;

    private record Traffic(Counter records, Counter bytes) {}

    /** The gauge marks the index as taken. */
    MeterSet(MeterRegistry registry, String prefix, String clientId, String gauge, Supplier<Number> value) {
        this.registry = registry;
        this.prefix = prefix;
        synchronized (INDEX_LOCK) {
            int index = 0;
            while (registry.find(prefix + gauge).tags(tags(clientId, index)).meter() != null) {
                index++;
            }
            this.tags = tags(clientId, index);
            gauge(gauge, value);
        }
    }

    private static Tags tags(String clientId, int index) {
        return Tags.of("client.id", clientId, "client.index", Integer.toString(index));
    }

    static int sizeOf(@Nullable ByteBuffer key, @Nullable ByteBuffer value) {
        return (key == null ? 0 : key.remaining()) + (value == null ? 0 : value.remaining());
    }

    void gauge(String name, Supplier<Number> value) {
        keep(Gauge.builder(prefix + name, value).tags(tags).register(registry));
    }

    Timer timer(String name) {
        return keep(registry.timer(prefix + name, tags));
    }

    void count(String topic, int sizeBytes) {
        Traffic traffic = topics.get(topic);
        if (traffic == null) {
            traffic = topics.computeIfAbsent(
                    topic, name -> new Traffic(counter("records", "topic", name), counter("bytes", "topic", name)));
        }
        traffic.records().increment();
        traffic.bytes().increment(sizeBytes);
    }

    void count(TidemarkException failure) {
        errors.computeIfAbsent(failure.error().name(), name -> counter("errors", "error", name))
                .increment();
    }

    private Counter counter(String name, String tag, String value) {
        return keep(registry.counter(prefix + name, tags.and(tag, value)));
    }

    /** A send may still fail after the close. */
    private synchronized <M extends Meter> M keep(M meter) {
        if (closed) {
            registry.remove(meter);
        } else {
            meters.add(meter);
        }
        return meter;
    }

    /** Removes the first gauge last, so that the index is not reused while other meters still have it. */
    synchronized void close() {
        closed = true;
        while (!meters.isEmpty()) {
            registry.remove(meters.removeLast());
        }
    }
}
