package io.tidemark.core.config;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * What a topic sets for itself over the defaults of its brokers; the keys are Kafka's. Immutable.
 */
public final class TopicConfig {
    private static final ConfigDef ALL =
            new ConfigDef(TopicKeys.topicKeys()).with(TopicKeys.TOPIC_ONLY).withHidden(KafkaTopicKeys.ALL);

    private final Config config;

    private TopicConfig(Config config) {
        this.config = config;
    }

    /** The keys that a topic may set. */
    public static ConfigDef definition() {
        return ALL;
    }

    /** Reads texts by key; unknown keys are refused and all errors are collected. */
    public static ConfigOutcome<TopicConfig> parse(Map<String, String> texts) {
        List<String> errors = new ArrayList<>();
        Config values = ALL.parse(texts, errors);
        values.given(TopicKeys.MIN_COMPACTION_LAG.topic())
                .ifPresent(least -> values.given(TopicKeys.MAX_COMPACTION_LAG.topic())
                        .filter(largest -> largest.compareTo(least) < 0)
                        .ifPresent(largest -> errors.add("\"" + TopicKeys.MAX_COMPACTION_LAG.topic()
                                + "\" must not be less than \"" + TopicKeys.MIN_COMPACTION_LAG.topic() + "\"")));
        return errors.isEmpty()
                ? new ConfigOutcome.Valid<>(new TopicConfig(values))
                : new ConfigOutcome.Invalid<>(errors);
    }

    /** Those of the texts that are understood, each on its own. */
    static TopicConfig ofUnderstood(Map<String, String> texts) {
        return new TopicConfig(ALL.parseKnown(texts));
    }

    /** What the logs of a topic without overrides run with, by a broker's file. */
    static LogConfig defaults(Config file) {
        return new LogConfig(
                new SegmentConfig(
                        file.value(TopicKeys.SEGMENT_BYTES.broker()),
                        file.value(TopicKeys.SEGMENT_AGE.broker()),
                        file.value(TopicKeys.SEGMENT_JITTER.broker()),
                        file.value(TopicKeys.INDEX_INTERVAL_BYTES.broker()),
                        file.value(BrokerKeys.LOG_INDEX_SIZE_MAX_BYTES)),
                new MessageConfig(
                        file.value(TopicKeys.MAX_MESSAGE_BYTES.broker()),
                        file.value(TopicKeys.TIMESTAMP_TYPE.broker()),
                        file.value(TopicKeys.TIMESTAMP_AFTER_MAX.broker()),
                        file.value(TopicKeys.TIMESTAMP_BEFORE_MAX.broker())),
                new RetentionConfig(
                        file.value(TopicKeys.RETENTION_MS.broker()),
                        file.value(TopicKeys.RETENTION_BYTES.broker()),
                        file.value(TopicKeys.FILE_DELETE_DELAY.broker())),
                new CompactionConfig(
                        file.value(TopicKeys.CLEANUP_POLICY.broker()),
                        file.value(TopicKeys.MIN_DIRTY_RATIO.broker()),
                        file.value(TopicKeys.MIN_COMPACTION_LAG.broker()),
                        file.value(TopicKeys.MAX_COMPACTION_LAG.broker()),
                        file.value(TopicKeys.DELETE_RETENTION.broker())),
                new FlushConfig(
                        file.value(BrokerKeys.LOG_FLUSH_MODE),
                        file.value(TopicKeys.FLUSH_MESSAGES.broker()),
                        file.value(TopicKeys.FLUSH_INTERVAL.broker())),
                file.value(BrokerKeys.PRODUCER_ID_EXPIRATION),
                new TieringConfig(
                        false,
                        file.value(TopicKeys.LOCAL_RETENTION_MS.broker()),
                        file.value(TopicKeys.LOCAL_RETENTION_BYTES.broker()),
                        false,
                        file.value(TopicKeys.UPLOAD_INTERVAL.broker())));
    }

    /** What its logs run with on a broker with these defaults. */
    public LogConfig log(LogConfig defaults) {
        return new LogConfig(
                segments(defaults.segments()),
                messages(defaults.messages()),
                new RetentionConfig(
                        given(TopicKeys.RETENTION_MS)
                                .orElse(defaults.retention().maxAgeMs()),
                        given(TopicKeys.RETENTION_BYTES)
                                .orElse(defaults.retention().maxBytes()),
                        given(TopicKeys.FILE_DELETE_DELAY)
                                .orElse(defaults.retention().deleteDelay())),
                compaction(defaults.compaction()),
                new FlushConfig(
                        defaults.flush().mode(),
                        given(TopicKeys.FLUSH_MESSAGES).orElse(defaults.flush().messages()),
                        given(TopicKeys.FLUSH_INTERVAL).orElse(defaults.flush().interval())),
                defaults.producerIdExpiration(),
                tiering(defaults.tiering()));
    }

    private TieringConfig tiering(TieringConfig defaults) {
        return new TieringConfig(
                config.given(TopicKeys.TIERED).orElse(defaults.enabled()),
                given(TopicKeys.LOCAL_RETENTION_MS).orElse(defaults.localMaxAgeMs()),
                given(TopicKeys.LOCAL_RETENTION_BYTES).orElse(defaults.localMaxBytes()),
                config.given(TopicKeys.COPY_DISABLED).orElse(defaults.copyDisabled()),
                given(TopicKeys.UPLOAD_INTERVAL).orElse(defaults.uploadInterval()));
    }

    /** A tiered topic never inherits compaction: the controller checks its own file, and another broker's may differ. */
    private CleanupPolicy policy(CleanupPolicy inherited) {
        boolean tiered = config.given(TopicKeys.TIERED).orElse(false);
        return given(TopicKeys.CLEANUP_POLICY).orElse(tiered ? CleanupPolicy.DELETE : inherited);
    }

    private SegmentConfig segments(SegmentConfig defaults) {
        return new SegmentConfig(
                given(TopicKeys.SEGMENT_BYTES).orElse(defaults.bytes()),
                given(TopicKeys.SEGMENT_AGE).orElse(defaults.age()),
                given(TopicKeys.SEGMENT_JITTER).orElse(defaults.jitter()),
                given(TopicKeys.INDEX_INTERVAL_BYTES).orElse(defaults.indexIntervalBytes()),
                defaults.indexMaxBytes());
    }

    private MessageConfig messages(MessageConfig defaults) {
        Optional<Duration> either =
                config.given(KafkaTopicKeys.TIMESTAMP_DIFFERENCE_MAX).map(Duration::ofMillis);
        return new MessageConfig(
                given(TopicKeys.MAX_MESSAGE_BYTES).orElse(defaults.maxBytes()),
                given(TopicKeys.TIMESTAMP_TYPE).orElse(defaults.timestampType()),
                given(TopicKeys.TIMESTAMP_AFTER_MAX).or(() -> either).orElse(defaults.timestampAfterMax()),
                given(TopicKeys.TIMESTAMP_BEFORE_MAX).or(() -> either).orElse(defaults.timestampBeforeMax()),
                config.given(TopicKeys.READ_ONLY).orElse(defaults.readOnly()));
    }

    /** A topic's own lag counts where it contradicts the broker's other one. */
    private CompactionConfig compaction(CompactionConfig defaults) {
        Duration minLag = given(TopicKeys.MIN_COMPACTION_LAG).orElse(defaults.minLag());
        Duration maxLag = given(TopicKeys.MAX_COMPACTION_LAG).orElse(defaults.maxLag());
        if (maxLag.compareTo(minLag) < 0) {
            minLag = given(TopicKeys.MIN_COMPACTION_LAG).isEmpty() ? maxLag : minLag;
            maxLag = minLag;
        }
        return new CompactionConfig(
                policy(defaults.policy()),
                given(TopicKeys.MIN_DIRTY_RATIO).orElse(defaults.minDirtyRatio()),
                minLag,
                maxLag,
                given(TopicKeys.DELETE_RETENTION).orElse(defaults.deleteRetention()));
    }

    private <T> Optional<T> given(TopicKeys.Setting<T> setting) {
        return config.given(setting.topic());
    }
}
