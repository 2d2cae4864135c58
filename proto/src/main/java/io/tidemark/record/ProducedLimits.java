package io.tidemark.record;

/**
 * What a leader takes from producers.
 *
 * @param maxBatchBytes {@code max.message.bytes} of the topic
 * @param maxTimestampMs no record may be later, for one of the far future would keep its segment for years (KAFKA-14991)
 * @param keys whether records must have one
 * @param decode bounds what is decompressed, none of which is kept
 * @param minTimestampMs no record that has a timestamp may be earlier
 * @param inTransaction whether every batch must be transactional; otherwise none may be
 */
public record ProducedLimits(
        int maxBatchBytes,
        long maxTimestampMs,
        Keys keys,
        DecodeLimits decode,
        long minTimestampMs,
        boolean inTransaction) {
    /**
     * The largest batch that is accepted, whatever {@code max.message.bytes} says. With the rest of a fetch response it fits the 64
     * MiB that the first clients accept.
     */
    public static final int MAX_BATCH_BYTES = 63 << 20;

    /** Any timestamp is taken. */
    public static final long ANY_TIMESTAMP = Long.MAX_VALUE;

    /** Whether records must have a key. */
    public enum Keys {
        OPTIONAL,
        /** The topic is compacted: a record without a key could never be replaced, nor kept. */
        REQUIRED
    }

    /** Outside a transaction. */
    public ProducedLimits(int maxBatchBytes, long maxTimestampMs, Keys keys, DecodeLimits decode, long minTimestampMs) {
        this(maxBatchBytes, maxTimestampMs, keys, decode, minTimestampMs, false);
    }

    /** Without a limit for timestamps of the past. */
    public ProducedLimits(int maxBatchBytes, long maxTimestampMs, Keys keys, DecodeLimits decode) {
        this(maxBatchBytes, maxTimestampMs, keys, decode, 0);
    }

    /** Limits of size alone. */
    public static ProducedLimits ofBytes(int maxBatchBytes) {
        return new ProducedLimits(maxBatchBytes, ANY_TIMESTAMP, Keys.OPTIONAL, DecodeLimits.DEFAULT);
    }

    /** The same limits for a request with a transactional id. */
    public ProducedLimits transactional() {
        return new ProducedLimits(maxBatchBytes, maxTimestampMs, keys, decode, minTimestampMs, true);
    }
}
