package io.tidemark.model;

import io.tidemark.text.internal.Escapes;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** What a quota limits. Each holds for one broker. */
public enum QuotaKey {
    /** Bytes a second of produce requests. */
    PRODUCER_BYTE_RATE,
    /** Bytes a second of fetch responses. */
    CONSUMER_BYTE_RATE,
    /** Time spent handling requests, in percent of one thread. */
    REQUEST_PERCENTAGE,
    /** Partitions created or deleted a second. */
    CONTROLLER_MUTATION_RATE,
    /** New connections a second; the only key of an address. */
    CONNECTION_CREATION_RATE;

    /** Its name in Kafka's protocol and in commands, such as {@code producer_byte_rate}. */
    public String key() {
        return name().toLowerCase(Locale.ROOT);
    }

    /** The constant with this {@link #key}, if there is one. */
    public static Optional<QuotaKey> find(String key) {
        return Stream.of(values()).filter(each -> each.key().equals(key)).findFirst();
    }

    /** As {@link #find}, but throws {@link IllegalArgumentException} for an unknown key. */
    public static QuotaKey parse(String key) {
        return find(key)
                .orElseThrow(() -> new IllegalArgumentException("unknown quota \"" + Escapes.masked(key, 60)
                        + "\"; use one of "
                        + Stream.of(values()).map(QuotaKey::key).collect(Collectors.joining(", "))));
    }

    /** The same values, by {@link #key}. */
    public static Map<String, Double> byName(Map<QuotaKey, Double> values) {
        Map<String, Double> named = new LinkedHashMap<>();
        values.forEach((key, value) -> named.put(key.key(), value));
        return named;
    }

    /** Whether the entity can have this quota. */
    public boolean appliesTo(QuotaEntity entity) {
        return (this == CONNECTION_CREATION_RATE) == entity.ip().isPresent();
    }

    /** Whether it counts bytes. */
    public boolean isByteRate() {
        return this == PRODUCER_BYTE_RATE || this == CONSUMER_BYTE_RATE;
    }

    /** Why this quota cannot have the value, if it cannot. The ranges are Kafka's. */
    public Optional<String> objection(double value) {
        if (!Double.isFinite(value) || value <= 0) {
            return Optional.of(key() + " must be a finite number above 0, not " + value);
        }
        long max = isByteRate() ? Long.MAX_VALUE : Integer.MAX_VALUE;
        return (isByteRate() || this == CONNECTION_CREATION_RATE) && (value != Math.rint(value) || value > (double) max)
                ? Optional.of(key() + " must be a whole number of at most " + max + ", not " + value)
                : Optional.empty();
    }
}
