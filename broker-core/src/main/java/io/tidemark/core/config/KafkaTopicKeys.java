package io.tidemark.core.config;

import java.util.Arrays;
import java.util.List;
import java.util.regex.Pattern;

/** The topic keys of Kafka that have no broker default here. They are accepted so that tools written for Kafka work. */
final class KafkaTopicKeys {
    static final ConfigKey<Long> TIMESTAMP_DIFFERENCE_MAX = ConfigKey.longInteger(
                    "message.timestamp.difference.max.ms", 0, Long.MAX_VALUE)
            .withDefault(Long.toString(Long.MAX_VALUE))
            .doc("If set, stands for message.timestamp.before.max.ms and message.timestamp.after.max.ms where the topic"
                    + " does not set them.");

    private static final String NOT_RECOMPRESSED = "batches are stored as the producer compressed them";
    private static final String UPLOADED_BY_INTERVAL = "remote.upload.interval.ms decides when records are uploaded";
    private static final Pattern REPLICA = Pattern.compile(" *([0-9]+:[0-9]+)? *");

    static final List<ConfigKey<?>> ALL = List.of(
            TIMESTAMP_DIFFERENCE_MAX,
            ignored(ConfigKey.oneOf("compression.type", Compression.class), "producer", NOT_RECOMPRESSED),
            ignored(ConfigKey.integer("compression.gzip.level", -1, 9), "-1", NOT_RECOMPRESSED),
            ignored(ConfigKey.integer("compression.lz4.level", 1, 17), "9", NOT_RECOMPRESSED),
            ignored(ConfigKey.integer("compression.zstd.level", -131_072, 22), "3", NOT_RECOMPRESSED),
            ignored(ConfigKey.bool("preallocate"), "false", "segment files grow as they are written"),
            ignored(
                    ConfigKey.integer("segment.index.bytes", 4, Integer.MAX_VALUE),
                    "10485760",
                    "the broker decides the size of indexes"),
            ignored(ConfigKey.string("message.format.version"), "3.0-IV1", "batches always have format 2"),
            ignored(ConfigKey.bool("message.downconversion.enable"), "false", "batches are never converted"),
            ignored(
                    ConfigKey.integer("max.decompressed.message.bytes", 1, Integer.MAX_VALUE),
                    Integer.toString(Integer.MAX_VALUE),
                    "the broker's own limits on decompression apply"),
            ignored(ConfigKey.longInteger("remote.copy.lag.ms", -1, Long.MAX_VALUE), "0", UPLOADED_BY_INTERVAL),
            ignored(ConfigKey.longInteger("remote.copy.lag.bytes", -1, Long.MAX_VALUE), "-1", UPLOADED_BY_INTERVAL),
            throttledReplicas("leader.replication.throttled.replicas"),
            throttledReplicas("follower.replication.throttled.replicas"));

    private enum Compression {
        PRODUCER,
        UNCOMPRESSED,
        GZIP,
        SNAPPY,
        LZ4,
        ZSTD
    }

    private KafkaTopicKeys() {}

    private static ConfigKey<?> ignored(ConfigKey<?> key, String defaultText, String reason) {
        return key.withDefault(defaultText).doc("Stored and shown, without effect: " + reason + ".");
    }

    private static ConfigKey<?> throttledReplicas(String name) {
        String type = "* or a list of PARTITION:BROKER";
        ConfigKey<String> key = ConfigKey.of(name, type, text -> {
            if (!text.equals("*") && !Arrays.stream(text.split(",", -1)).allMatch(REPLICA.asMatchPredicate())) {
                throw new IllegalArgumentException("expected " + type);
            }
            return text;
        });
        return ignored(key, "", "a throttle applies to exactly the replicas that a reassignment adds");
    }
}
