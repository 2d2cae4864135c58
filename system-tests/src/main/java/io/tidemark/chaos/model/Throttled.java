package io.tidemark.chaos.model;

import io.tidemark.model.ClientUsage;
import io.tidemark.model.QuotaKey;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * How long the clients of a run were throttled, summed over clients and brokers: {@code throttled.json}. It is estimated from samples of
 * the brokers' usage. Pure.
 *
 * @param changes of the quotas that were confirmed
 * @param nativeMs of Tidemark's clients, which have no client id here and so count as one
 * @param kafkaMs of the clients of Kafka's protocol
 * @param produceSamples of a client that had lately been throttled by {@code producer_byte_rate}
 * @param fetchSamples likewise for {@code consumer_byte_rate}
 */
public record Throttled(long changes, long nativeMs, long kafkaMs, long produceSamples, long fetchSamples) {
    /** The key of {@link RunInfo#settings} that a run with quotas has. */
    public static final String SETTING = "quotas";

    public static final Throttled NONE = new Throttled(0, 0, 0, 0, 0);

    public Throttled plusChange() {
        return new Throttled(changes + 1, nativeMs, kafkaMs, produceSamples, fetchSamples);
    }

    /** Adds a sample that stands for {@code period}. Fair shares alone do not count. */
    public Throttled plus(ClientUsage usage, Duration period) {
        int produce = usage.throttledBy().contains(QuotaKey.PRODUCER_BYTE_RATE.key()) ? 1 : 0;
        int fetch = usage.throttledBy().contains(QuotaKey.CONSUMER_BYTE_RATE.key()) ? 1 : 0;
        long ms = produce + fetch == 0 ? 0 : Math.round(usage.throttledPercentage() * period.toMillis() / 100);
        boolean isNative = usage.clientId().isEmpty();
        return new Throttled(
                changes,
                nativeMs + (isNative ? ms : 0),
                kafkaMs + (isNative ? 0 : ms),
                produceSamples + produce,
                fetchSamples + fetch);
    }

    /** For the verdict. */
    public Map<String, Long> counts() {
        Map<String, Long> counts = new LinkedHashMap<>();
        counts.put("changes", changes);
        counts.put("ms throttled of Tidemark's clients", nativeMs);
        counts.put("ms throttled of Kafka's clients", kafkaMs);
        counts.put("samples of throttled producers", produceSamples);
        counts.put("samples of throttled consumers", fetchSamples);
        return counts;
    }
}
