package io.tidemark.core.config;

import java.time.Duration;

/**
 * What a leader accepts from producers. Keys of a topic in parentheses. Stored batches may be otherwise.
 *
 * @param maxBytes largest batch ({@code max.message.bytes})
 * @param timestampType whose time a record carries ({@code message.timestamp.type})
 * @param timestampAfterMax with {@code CREATE_TIME}: a record dated so far beyond the broker's wall clock is refused ({@code
 *     message.timestamp.after.max.ms}, KAFKA-14991)
 * @param timestampBeforeMax with {@code CREATE_TIME}: a record dated so far before the broker's wall clock is refused ({@code
 *     message.timestamp.before.max.ms})
 * @param readOnly every batch is refused ({@code read.only})
 */
public record MessageConfig(
        int maxBytes,
        TimestampType timestampType,
        Duration timestampAfterMax,
        Duration timestampBeforeMax,
        boolean readOnly) {
    /** What a broker without any configured value uses. */
    public static final MessageConfig DEFAULTS =
            new MessageConfig(1_048_588, TimestampType.CREATE_TIME, Duration.ofHours(1));

    /** Whose time a record carries. */
    public enum TimestampType {
        /** The producer's. */
        CREATE_TIME,
        /** That of the leader when it appends; what the producer wrote has no influence. */
        LOG_APPEND_TIME
    }

    /** Refuses what accepts nothing. */
    public MessageConfig {
        if (maxBytes <= 0 || timestampAfterMax.isNegative() || timestampBeforeMax.isNegative()) {
            throw new IllegalArgumentException(
                    "the maximum batch size must be positive, and timestamp limits must not be negative: " + maxBytes);
        }
    }

    /** Of a topic that takes writes. */
    public MessageConfig(
            int maxBytes, TimestampType timestampType, Duration timestampAfterMax, Duration timestampBeforeMax) {
        this(maxBytes, timestampType, timestampAfterMax, timestampBeforeMax, false);
    }

    /** Without a limit for timestamps of the past. */
    public MessageConfig(int maxBytes, TimestampType timestampType, Duration timestampAfterMax) {
        this(maxBytes, timestampType, timestampAfterMax, Duration.ofMillis(Long.MAX_VALUE));
    }

    /** A key for {@link #timestampBeforeMax}. It takes any long, because Kafka's default is the largest one. */
    static ConfigKey<Duration> pastLimitKey(String name) {
        ConfigKey<Long> millis = ConfigKey.longInteger(name, 0, Long.MAX_VALUE);
        return ConfigKey.of(name, "milliseconds, at least 0", text -> Duration.ofMillis(millis.parse(text)));
    }

    /** The earliest timestamp that is accepted when the broker's wall clock shows {@code nowMs}; 0 if any is. */
    public long earliestTimestampMs(long nowMs) {
        long beforeMaxMs = timestampBeforeMax.toMillis();
        return timestampType == TimestampType.LOG_APPEND_TIME || beforeMaxMs >= nowMs ? 0 : nowMs - beforeMaxMs;
    }

    /** The latest timestamp that is accepted when the broker's wall clock shows {@code nowMs}; Long.MAX_VALUE if any is. */
    public long latestTimestampMs(long nowMs) {
        long afterMaxMs = timestampAfterMax.toMillis();
        boolean isUnlimited =
                timestampType == TimestampType.LOG_APPEND_TIME || afterMaxMs >= Long.MAX_VALUE - Math.max(0, nowMs);
        return isUnlimited ? Long.MAX_VALUE : nowMs + afterMaxMs;
    }

    /** The same with another largest batch. */
    public MessageConfig withMaxBytes(int limitBytes) {
        return new MessageConfig(limitBytes, timestampType, timestampAfterMax, timestampBeforeMax, readOnly);
    }

    /** The same with other timestamps. */
    public MessageConfig withTimestamps(TimestampType type, Duration afterMax) {
        return new MessageConfig(maxBytes, type, afterMax, timestampBeforeMax, readOnly);
    }
}
