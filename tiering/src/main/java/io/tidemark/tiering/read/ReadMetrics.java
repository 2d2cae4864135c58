package io.tidemark.tiering.read;

import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** What a broker's reads of the tier come to. Thread-safe. */
final class ReadMetrics {
    private static final Logger LOG = LoggerFactory.getLogger(ReadMetrics.class);

    private final Counter hits;
    private final Counter misses;
    private final Counter missing;
    private final Counter damaged;

    ReadMetrics(MeterRegistry registry, LoadCache cache) {
        hits = Counter.builder("tidemark.tier.cache.hits")
                .description("reads of tiered records that did not wait for the store")
                .register(registry);
        misses = Counter.builder("tidemark.tier.cache.misses")
                .description("reads of tiered records that waited for the store")
                .register(registry);
        missing = badObjects(registry, "missing");
        damaged = badObjects(registry, "damaged");
        Gauge.builder("tidemark.tier.cache.bytes", cache, LoadCache::usedBytes)
                .description("memory of the cache of tiered records, with the loads in flight")
                .register(registry);
    }

    private static Counter badObjects(MeterRegistry registry, String reason) {
        return Counter.builder("tidemark.tier.bad.objects")
                .description("loads that found an object of the tier missing or damaged")
                .tag("reason", reason)
                .register(registry);
    }

    void hit() {
        hits.increment();
    }

    void miss() {
        misses.increment();
    }

    void bad(Cursor.Bad bad) {
        if (bad.load().claimReport()) {
            (bad.isMissing() ? missing : damaged).increment();
            LOG.error("Tiered records cannot be read: {}", bad.message());
        }
    }
}
