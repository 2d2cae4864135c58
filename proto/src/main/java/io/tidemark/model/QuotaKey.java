package io.tidemark.model;

import java.util.Locale;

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
}
