package io.tidemark.core.config;

import io.tidemark.model.ConfigEntry.Source;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;

/**
 * Reads overrides that are already stored, perhaps by a newer version, one key at a time. Pure.
 *
 * <p>An unknown key is skipped. A known key whose value is not understood is skipped too, but if the key decides when records are
 * removed, that removal is suspended: the inherited value could delete what the stored one keeps.
 */
public final class StoredSettings {
    private static final String NO_LIMIT = Long.toString(RetentionConfig.UNLIMITED);
    private static final String FOREVER = Long.toString(ConfigKey.LONGEST_AGE_MS);

    /** By topic key: the settings that apply while its value is not understood. */
    private static final SortedMap<String, Map<String, String>> SAFE_SIDE = new TreeMap<>();

    static {
        SAFE_SIDE.put(
                "cleanup.policy",
                Map.of("cleanup.policy", "delete", "retention.ms", NO_LIMIT, "retention.bytes", NO_LIMIT));
        // A pass would write some time into each new tombstone, for good.
        SAFE_SIDE.put("delete.retention.ms", Map.of("min.compaction.lag.ms", FOREVER));
        SAFE_SIDE.put("message.timestamp.type", Map.of("retention.ms", NO_LIMIT));
        SAFE_SIDE.put("min.compaction.lag.ms", Map.of("min.compaction.lag.ms", FOREVER));
        SAFE_SIDE.put("retention.bytes", Map.of("retention.bytes", NO_LIMIT));
        SAFE_SIDE.put("retention.ms", Map.of("retention.ms", NO_LIMIT));
    }

    /** The topic keys of the first release. Never add to this list: see {@link #original}. */
    private static final List<String> ORIGINAL_KEYS = List.of(
            "cleanup.policy",
            "delete.retention.ms",
            "file.delete.delay.ms",
            "flush.messages",
            "flush.ms",
            "index.interval.bytes",
            "max.compaction.lag.ms",
            "max.message.bytes",
            "message.timestamp.after.max.ms",
            "message.timestamp.type",
            "min.cleanable.dirty.ratio",
            "min.compaction.lag.ms",
            "min.insync.replicas",
            "retention.bytes",
            "retention.ms",
            "segment.bytes",
            "segment.jitter.ms",
            "segment.ms",
            "unclean.leader.election.enable");

    private StoredSettings() {}

    /**
     * The settings of a log.
     *
     * @param layers overrides under their topic keys; each overrides {@code file} and the layers before it
     */
    public static LogConfig log(LogConfig file, List<? extends Map<String, String>> layers) {
        LogConfig config = file;
        SortedMap<String, String> inForce = new TreeMap<>();
        for (Map<String, String> layer : layers) {
            config = TopicConfig.ofUnderstood(layer).log(config);
            inForce.putAll(layer);
        }
        SortedMap<String, String> safe = new TreeMap<>();
        inForce.forEach((key, value) -> {
            if (!isTopicSetting(key, value)) {
                safe.putAll(SAFE_SIDE.getOrDefault(key, Map.of()));
            }
        });
        return TopicConfig.ofUnderstood(safe).log(config);
    }

    /** Whether this version understands that override of a topic. */
    public static boolean isTopicSetting(String key, String value) {
        return TopicConfig.definition().accepts(key, value);
    }

    /** Whether this version understands that override of a broker or of the cluster, and applies it without a restart. */
    public static boolean isBrokerSetting(String key, String value) {
        return LiveConfig.scope(key) != Source.FILE && LiveConfig.OVERRIDES.accepts(key, value);
    }

    /**
     * Those of a topic's overrides whose keys the first release knows. A broker of that release drops all overrides of a topic when
     * it meets another key, so the {@linkplain #added others} are stored and pushed in a field that it does not read.
     */
    public static SortedMap<String, String> original(Map<String, String> overrides) {
        return select(overrides, ORIGINAL_KEYS::contains);
    }

    /** The overrides that are not {@linkplain #original original}. */
    public static SortedMap<String, String> added(Map<String, String> overrides) {
        return select(overrides, key -> !ORIGINAL_KEYS.contains(key));
    }

    /**
     * Whether the first release knows that key as an override of a broker or of the cluster. Its brokers skip other keys, but its
     * controller refuses every change of overrides that hold one, so those are stored in a field that it does not read.
     */
    public static boolean isOriginalBrokerKey(String key) {
        return key.equals("num.partitions")
                || key.equals("default.replication.factor")
                || LiveConfig.asTopicOverrides(Map.of(key, "")).keySet().stream()
                        .anyMatch(ORIGINAL_KEYS::contains);
    }

    /** Both parts together. An added key stands among the original ones only if it was put there by hand; then that value counts. */
    public static SortedMap<String, String> joined(Map<String, String> original, Map<String, String> added) {
        SortedMap<String, String> all = new TreeMap<>(added);
        all.putAll(original);
        return all;
    }

    private static SortedMap<String, String> select(Map<String, String> overrides, Predicate<String> keys) {
        SortedMap<String, String> selected = new TreeMap<>(overrides);
        selected.keySet().removeIf(keys.negate());
        return selected;
    }
}
