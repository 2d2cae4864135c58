package io.tidemark.core.config;

import io.tidemark.record.ProducedLimits;
import java.util.Map;
import java.util.Optional;

/**
 * Refuses a new {@code max.message.bytes} that promises more than a leader accepts. Parsing does not: a larger value that is stored
 * already must load, and has the effect of the limit.
 */
public final class BatchSizeLimit {
    private static final String KEY = "max.message.bytes";

    private BatchSizeLimit() {}

    /** Why a topic may not be given these settings; empty if it may, or if the value is no number, which parsing reports. */
    public static Optional<String> refusal(Map<String, String> settings) {
        try {
            return refusal(KEY, Long.parseLong(settings.getOrDefault(KEY, "0").trim()));
        } catch (NumberFormatException e) {
            return Optional.empty();
        }
    }

    /** What is wrong with this value of a topic's or a broker's key; empty if nothing is. */
    public static Optional<String> refusal(String key, long bytes) {
        return bytes <= ProducedLimits.MAX_BATCH_BYTES
                ? Optional.empty()
                : Optional.of("\"" + key + "\" (" + bytes + ") is above " + ProducedLimits.MAX_BATCH_BYTES
                        + ", the largest batch that every client can read");
    }
}
