package io.tidemark.core.config;

import io.tidemark.model.BrokerPolicy;
import io.tidemark.model.ConfigEntry;
import io.tidemark.model.ConfigEntry.Source;
import io.tidemark.model.internal.AutopilotSettings;
import io.tidemark.record.ProducedLimits;
import java.math.BigInteger;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Pattern;

/** Translates settings between what Kafka's clients send or expect and what is stored. Pure. */
public final class KafkaConfigs {
    /** In characters. Kafka's tools list each moving replica of a topic; two such lists fit beside the largest topic in one ZooKeeper request. */
    public static final int LONGEST_REPLICA_LIST = 60_000;

    /** Kafka's types of settings. The ordinal is the type's id in a DescribeConfigs response. */
    public enum Type {
        UNKNOWN,
        BOOLEAN,
        STRING,
        INT,
        SHORT,
        LONG,
        DOUBLE,
        LIST
    }

    /** Kafka accepts {@code kafkaMin} to {@code kafkaMax}, and every release of Tidemark {@code min} to {@code max}. */
    private record Range(long kafkaMin, long kafkaMax, long min, long max) {}

    private static final Pattern INTEGER = Pattern.compile("[-+]?[0-9]{1,19}");
    private static final Range AGE = new Range(1, Long.MAX_VALUE, 1, ConfigKey.LONGEST_AGE_MS);
    private static final SortedMap<String, Range> RANGES = new TreeMap<>(Map.ofEntries(
            Map.entry("delete.retention.ms", AGE),
            Map.entry("max.compaction.lag.ms", AGE),
            Map.entry("min.compaction.lag.ms", AGE),
            Map.entry("message.timestamp.after.max.ms", AGE),
            Map.entry("segment.ms", AGE),
            Map.entry("segment.jitter.ms", AGE),
            Map.entry("flush.ms", new Range(0, Long.MAX_VALUE, 1, Integer.MAX_VALUE)),
            Map.entry("file.delete.delay.ms", new Range(0, Long.MAX_VALUE, 0, Integer.MAX_VALUE)),
            Map.entry("retention.bytes", new Range(Long.MIN_VALUE, -1, -1, -1)),
            // Only the value that means "no limit": another that is too large is refused with the limit.
            Map.entry(
                    "max.message.bytes",
                    new Range(Integer.MAX_VALUE, Integer.MAX_VALUE, 1, ProducedLimits.MAX_BATCH_BYTES))));

    private KafkaConfigs() {}

    /**
     * A topic's overrides as they are stored. Kafka's values for "never", "at once" and "no limit" become the nearest that the first
     * release understands, booleans lower case, and times and sizes plain numbers. Everything else stays, to be
     * accepted or refused by {@link TopicConfig#parse}.
     */
    public static SortedMap<String, String> nearest(Map<String, String> overrides) {
        SortedMap<String, String> stored = new TreeMap<>(overrides);
        stored.replaceAll((key, text) -> nearest(key, Quantities.plain(key, text)));
        return stored;
    }

    /**
     * {@link #nearest} for a request through Kafka's protocol: every other value that Kafka accepts also becomes the nearest safe one, which
     * may take other keys.
     */
    public static SortedMap<String, String> fromKafka(Map<String, String> overrides) {
        return KafkaTopicValues.substitute(nearest(overrides));
    }

    /** {@link #fromKafka(Map)} as far as it needs no other key. */
    public static String fromKafka(String key, String text) {
        return KafkaTopicValues.substitute(key, nearest(key, Quantities.plain(key, text)));
    }

    private static String nearest(String key, String text) {
        if (type(key) == Type.BOOLEAN) {
            return text.toLowerCase(Locale.ROOT);
        }
        if (key.endsWith(".replication.throttled.replicas")) {
            // These may be long, and JSON would store each surrounding control character as six.
            return text.trim();
        }
        Range range = RANGES.get(key);
        if (range == null || !INTEGER.matcher(text.trim()).matches()) {
            return text;
        }
        BigInteger number = new BigInteger(text.trim());
        long value = number.longValue();
        boolean kafkaAccepts = number.bitLength() < Long.SIZE && value >= range.kafkaMin() && value <= range.kafkaMax();
        return kafkaAccepts ? Long.toString(Math.max(range.min(), Math.min(value, range.max()))) : text;
    }

    /** Every topic key by name: the entries of {@link LiveConfig#ofTopic}, and the defaults of the keys that only a topic has. */
    public static List<ConfigEntry> ofTopic(List<ConfigEntry> entries) {
        SortedMap<String, ConfigEntry> all = new TreeMap<>();
        TopicKeys.withoutBrokerKey().forEach(key -> all.put(key.name(), LiveConfig.entry(key, Source.TOPIC, Map.of())));
        entries.forEach(entry -> all.put(entry.key(), entry));
        // Tools copy what they are shown to clusters of Kafka, which refuse these keys.
        for (String own :
                List.of(TopicKeys.UPLOAD_INTERVAL.topic().name(), MirrorKeys.READ_ONLY, AutopilotSettings.PINNED)) {
            all.computeIfPresent(own, (key, entry) -> entry.source() == Source.TOPIC ? entry : null);
        }
        return List.copyOf(all.values());
    }

    /** The value of each topic key for a topic without overrides, by a broker's file and the cluster's overrides. */
    public static SortedMap<String, String> topicDefaults(Map<String, String> file, BrokerPolicy policy) {
        SortedMap<String, String> defaults = new TreeMap<>();
        ofTopic(LiveConfig.ofTopic(new TreeMap<>(), LiveConfig.ofBroker(BrokerPolicy.CLUSTER, file, policy)))
                .forEach(entry -> defaults.put(entry.key(), text(entry.key(), entry.value())));
        return defaults;
    }

    /** The entry of {@link MirrorKeys#READ_ONLY} that {@link #ofTopic} leaves out. */
    public static ConfigEntry defaultOfReadOnly() {
        return LiveConfig.entry(TopicKeys.READ_ONLY, Source.TOPIC, Map.of());
    }

    /** A value as Kafka's clients can parse it: an interval that is empty here, for never, is the largest long there. */
    public static String text(String key, String value) {
        return value.isEmpty() && (key.equals("flush.ms") || key.equals("log.flush.interval.ms"))
                ? Long.toString(Long.MAX_VALUE)
                : value;
    }

    /** The type of a topic's or a broker's key. */
    public static Type type(String key) {
        return TopicConfig.definition()
                .find(key)
                .or(() -> BrokerKeys.ALL.find(
                        ListenerKeys.split(key).map(ListenerKeys.Parts::key).orElse(key)))
                .or(() -> LiveConfig.WITHOUT_FILE.find(key))
                .map(KafkaConfigs::type)
                .orElse(Type.UNKNOWN);
    }

    /** Whether a topic's key is only stored and shown, so that tools written for Kafka work. */
    public static boolean hasNoEffect(String topicKey) {
        return !topicKey.equals(KafkaTopicKeys.TIMESTAMP_DIFFERENCE_MAX.name())
                && KafkaTopicKeys.ALL.stream().anyMatch(key -> key.name().equals(topicKey));
    }

    /** The broker's key that gives a topic's key its default, which Kafka calls a synonym. */
    public static Optional<String> brokerKey(String topicKey) {
        return LiveConfig.brokerKey(topicKey);
    }

    private static Type type(ConfigKey<?> key) {
        String name = key.name();
        String form = key.type();
        if (name.endsWith("cleanup.policy") || form.contains("list")) {
            return Type.LIST;
        }
        if (form.equals("true or false")) {
            return Type.BOOLEAN;
        }
        if (form.startsWith("integer") || form.startsWith("milliseconds")) {
            return name.endsWith(".ms") || key.accepts(Long.toString(Integer.MAX_VALUE + 1L)) ? Type.LONG : Type.INT;
        }
        return form.startsWith("number") ? Type.DOUBLE : Type.STRING;
    }
}
