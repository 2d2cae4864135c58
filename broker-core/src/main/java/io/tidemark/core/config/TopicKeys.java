package io.tidemark.core.config;

import io.tidemark.core.config.MessageConfig.TimestampType;
import io.tidemark.model.ConfigEntry.Source;
import io.tidemark.model.internal.AutopilotSettings;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/** The table of settings that a topic can override: the topic's key, and the broker's key that is its default. */
final class TopicKeys {
    static final int MAX_MIN_INSYNC_REPLICAS = 100;
    static final int MIN_SEGMENT_BYTES = 1_024;

    /** Filled by the declarations below, so both maps must come first. */
    private static final Map<String, Setting<?>> BY_TOPIC_KEY = new TreeMap<>();

    private static final Map<String, Setting<?>> BY_BROKER_KEY = new TreeMap<>();

    static final Setting<CleanupPolicy> CLEANUP_POLICY = add(
            "cleanup.policy",
            Source.CLUSTER,
            ConfigKey.of("log.cleanup.policy", "delete, compact or compact,delete", CleanupPolicy::parse)
                    .withDefault("delete")
                    .doc(
                            "Whether old segments are deleted by age and size, or only the last record of each key is kept, or both."));
    static final Setting<Duration> DELETE_RETENTION = add(
            "delete.retention.ms",
            Source.BROKER,
            ConfigKey.age("log.cleaner.delete.retention.ms", 0)
                    .withDefault("86400000")
                    .doc("How long a tombstone stays after the cleaner first kept it."));
    static final Setting<Duration> FILE_DELETE_DELAY = add(
            "file.delete.delay.ms",
            Source.BROKER,
            ConfigKey.millis("log.segment.delete.delay.ms", 0)
                    .withDefault("60000")
                    .doc("Delay between renaming a segment to .deleted and removing it."));
    static final Setting<Long> FLUSH_MESSAGES = add(
            "flush.messages",
            Source.BROKER,
            ConfigKey.longInteger("log.flush.interval.messages", 1, Long.MAX_VALUE)
                    .withDefault(Long.toString(Long.MAX_VALUE))
                    .doc("Number of records after which a log is flushed in the background."));
    /** Only the broker's key may be empty. */
    static final Setting<Optional<Duration>> FLUSH_INTERVAL = add(
            ConfigKey.millis("flush.ms", 1).map(Optional::of),
            Source.BROKER,
            ConfigKey.optionalMillis("log.flush.interval.ms", 1)
                    .withDefault("")
                    .doc("Longest time before a record is flushed; empty leaves it to the operating system."));

    static final Setting<Integer> INDEX_INTERVAL_BYTES = add(
            "index.interval.bytes",
            Source.BROKER,
            ConfigKey.integer("log.index.interval.bytes", 0, Integer.MAX_VALUE)
                    .withDefault("4096")
                    .doc("Log bytes between two entries of an index."));
    static final Setting<Long> LOCAL_RETENTION_BYTES = add(
            TieringKeys.LOCAL_BYTES,
            Source.BROKER,
            ConfigKey.longInteger("log.local.retention.bytes", TieringConfig.AS_RETENTION, Long.MAX_VALUE)
                    .withDefault("-2")
                    .doc(
                            "Size of a tiered partition's local log above which uploaded segments are evicted; -1 for no limit, -2 for retention.bytes."));
    static final Setting<Long> LOCAL_RETENTION_MS = add(
            TieringKeys.LOCAL_MS,
            Source.BROKER,
            ConfigKey.longInteger("log.local.retention.ms", TieringConfig.AS_RETENTION, Long.MAX_VALUE)
                    .withDefault("-2")
                    .doc(
                            "Age in milliseconds after which a tiered partition's uploaded segments are evicted; -1 for no limit, -2 for retention.ms."));
    static final Setting<Duration> MAX_COMPACTION_LAG = add(
            "max.compaction.lag.ms",
            Source.BROKER,
            ConfigKey.age("log.cleaner.max.compaction.lag.ms", 1)
                    .withDefault(Long.toString(ConfigKey.LONGEST_AGE_MS))
                    .doc("A log with an uncleaned record older than this is cleaned whatever its ratio."));
    /** Read at the start only, because it sizes the listeners. */
    static final Setting<Integer> MAX_MESSAGE_BYTES = add(
            "max.message.bytes",
            Source.FILE,
            ConfigKey.integer("message.max.bytes", 1, Integer.MAX_VALUE)
                    .withDefault("1048588")
                    .doc("Largest batch that a producer may send."));

    static final Setting<Duration> TIMESTAMP_AFTER_MAX = add(
            "message.timestamp.after.max.ms",
            Source.BROKER,
            ConfigKey.age("log.message.timestamp.after.max.ms", 0)
                    .withDefault("3600000")
                    .doc("A record dated further in the future than this is refused."));
    static final Setting<Duration> TIMESTAMP_BEFORE_MAX = add(
            "message.timestamp.before.max.ms",
            Source.BROKER,
            MessageConfig.pastLimitKey("log.message.timestamp.before.max.ms")
                    .withDefault(Long.toString(Long.MAX_VALUE))
                    .doc("A record dated further in the past than this is refused; one without a timestamp is not."));
    static final Setting<TimestampType> TIMESTAMP_TYPE = add(
            "message.timestamp.type",
            Source.CLUSTER,
            ConfigKey.of("log.message.timestamp.type", "CreateTime or LogAppendTime", TopicKeys::timestampType)
                    .withDefault("CreateTime")
                    .doc("Whether records carry the producer's time or that of the append."));
    static final Setting<Double> MIN_DIRTY_RATIO = add(
            "min.cleanable.dirty.ratio",
            Source.BROKER,
            ConfigKey.ratio("log.cleaner.min.cleanable.ratio")
                    .withDefault("0.5")
                    .doc("Fraction of a log that must be uncompacted before the cleaner compacts it."));
    static final Setting<Duration> MIN_COMPACTION_LAG = add(
            "min.compaction.lag.ms",
            Source.BROKER,
            ConfigKey.age("log.cleaner.min.compaction.lag.ms", 0)
                    .withDefault("0")
                    .doc("Records younger than this are not compacted."));
    static final Setting<Integer> MIN_INSYNC_REPLICAS = add(
            "min.insync.replicas",
            Source.CLUSTER,
            ConfigKey.integer("min.insync.replicas", 1, MAX_MIN_INSYNC_REPLICAS)
                    .withDefault("1")
                    .doc(
                            "Replicas that must have a record before an acks=all produce succeeds; a topic can override it."));
    static final Setting<Duration> UPLOAD_INTERVAL = add(
            "remote.upload.interval.ms",
            Source.BROKER,
            ConfigKey.millis("remote.upload.interval.ms", 1)
                    .withDefault("600000")
                    .doc(
                            "Longest time that a tiered partition's committed records wait for their upload; a topic can override it."));
    static final Setting<Long> RETENTION_BYTES = add(
            "retention.bytes",
            Source.BROKER,
            ConfigKey.longInteger("log.retention.bytes", -1, Long.MAX_VALUE)
                    .withDefault("-1")
                    .doc("Size of a partition above which its oldest segments are deleted; -1 for no limit."));
    static final Setting<Long> RETENTION_MS = add(
            "retention.ms",
            Source.BROKER,
            ConfigKey.longInteger("log.retention.ms", -1, Long.MAX_VALUE)
                    .withDefault("604800000")
                    .doc("Age in milliseconds after which segments are deleted; -1 for no limit."));
    static final Setting<Integer> SEGMENT_BYTES = add(
            "segment.bytes",
            Source.BROKER,
            ConfigKey.integer("log.segment.bytes", MIN_SEGMENT_BYTES, Integer.MAX_VALUE)
                    .withDefault("1073741824")
                    .doc("Size at which a new segment is started."));
    static final Setting<Duration> SEGMENT_JITTER = add(
            "segment.jitter.ms",
            Source.BROKER,
            ConfigKey.age("log.roll.jitter.ms", 0)
                    .withDefault("0")
                    .doc("Largest jitter subtracted from log.roll.ms; it differs for each segment."));
    static final Setting<Duration> SEGMENT_AGE = add(
            "segment.ms",
            Source.BROKER,
            ConfigKey.age("log.roll.ms", 1)
                    .withDefault("604800000")
                    .doc(
                            "A segment rolls when a record's timestamp is this much later than that of its first record."));
    static final Setting<Boolean> UNCLEAN_LEADER_ELECTION = add(
            "unclean.leader.election.enable",
            Source.CLUSTER,
            ConfigKey.bool("unclean.leader.election.enable")
                    .withDefault("false")
                    .doc(
                            "Whether a replica that may lack acknowledged records can become leader; a topic can override it."));

    static final ConfigKey<Boolean> TIERED = ConfigKey.bool(TieringKeys.ENABLE)
            .withDefault("false")
            .doc("Whether the topic's records are uploaded to the brokers' bucket; false by default.");
    static final ConfigKey<Boolean> COPY_DISABLED = ConfigKey.bool(TieringKeys.COPY_DISABLE)
            .withDefault("false")
            .doc("Whether a tiered topic stops uploads and eviction, and keeps its tier readable; false by default.");
    private static final ConfigKey<Boolean> DELETE_ON_DISABLE = ConfigKey.bool(TieringKeys.DELETE_ON_DISABLE)
            .withDefault("false")
            .doc("Whether tiering may be disabled, which deletes the topic's records in the bucket; false by default.");

    static final ConfigKey<Boolean> READ_ONLY = ConfigKey.bool(MirrorKeys.READ_ONLY)
            .withDefault("false")
            .doc(
                    "Whether producers are refused with POLICY_VIOLATION; open transactions can still end. It needs storage format 3; false by default.");

    private static final ConfigKey<Boolean> PINNED = ConfigKey.bool(AutopilotSettings.PINNED)
            .withDefault("false")
            .doc(
                    "Whether the autopilot moves the topic's replicas only to rebuild those of a lost broker; false by default.");

    private static final ConfigKey<Boolean> DEAD_LETTERS = ConfigKey.bool("errors.deadletterqueue.group.enable")
            .withDefault("false")
            .doc("Whether queues may copy the records that they give up to this topic; false by default.");

    /** The documented keys that only a topic has. */
    static final List<ConfigKey<?>> TOPIC_ONLY =
            List.of(TIERED, COPY_DISABLED, DELETE_ON_DISABLE, READ_ONLY, PINNED, DEAD_LETTERS);

    /**
     * One row of the table.
     *
     * @param scope the narrowest source at which the broker's key can be set; CLUSTER if the controller reads it, or if the replicas of a partition must agree on it
     */
    record Setting<T>(ConfigKey<T> topic, ConfigKey<T> broker, Source scope) {}

    private TopicKeys() {}

    static List<ConfigKey<?>> topicKeys() {
        return BY_TOPIC_KEY.values().stream().<ConfigKey<?>>map(Setting::topic).toList();
    }

    /** All topic keys that no broker's key gives a default. */
    static List<ConfigKey<?>> withoutBrokerKey() {
        return Stream.concat(TOPIC_ONLY.stream(), KafkaTopicKeys.ALL.stream()).toList();
    }

    static List<ConfigKey<?>> brokerKeys() {
        return BY_BROKER_KEY.values().stream()
                .<ConfigKey<?>>map(Setting::broker)
                .toList();
    }

    static Optional<Setting<?>> ofTopicKey(String name) {
        return Optional.ofNullable(BY_TOPIC_KEY.get(name));
    }

    static Optional<Setting<?>> ofBrokerKey(String name) {
        return Optional.ofNullable(BY_BROKER_KEY.get(name));
    }

    /** The topic's key has the type and range of the broker's. */
    private static <T> Setting<T> add(String topicKey, Source scope, ConfigKey<T> broker) {
        return add(broker.named(topicKey), scope, broker);
    }

    private static <T> Setting<T> add(ConfigKey<T> topic, Source scope, ConfigKey<T> broker) {
        Setting<T> setting =
                new Setting<>(topic.withoutDefault().doc("As " + broker.name() + " of the broker."), broker, scope);
        BY_TOPIC_KEY.put(topic.name(), setting);
        BY_BROKER_KEY.put(broker.name(), setting);
        return setting;
    }

    /** From a key's text, in the spelling that operators know. */
    private static TimestampType timestampType(String text) {
        return switch (text) {
            case "CreateTime" -> TimestampType.CREATE_TIME;
            case "LogAppendTime" -> TimestampType.LOG_APPEND_TIME;
            default -> throw new IllegalArgumentException("expected CreateTime or LogAppendTime");
        };
    }
}
