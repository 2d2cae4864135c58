package io.tidemark.mirror.sync;

import io.tidemark.core.config.KafkaConfigs;
import io.tidemark.core.config.StoredSettings;
import io.tidemark.core.config.TieringConfig;
import io.tidemark.core.config.TieringKeys;
import io.tidemark.kafka.wire.messages.DescribeConfigsMessages.ConfigResult;
import io.tidemark.model.internal.AutopilotSettings;
import io.tidemark.text.internal.Escapes;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * The settings that a mirror is to have. Pure.
 *
 * <pre>
 * at the source                                           here
 * about replicas, throttles, tiering, or being a mirror   never copied: they describe that cluster
 * set on the topic                                        an override
 * inherited                                               an override if our default differs
 * inherited from Kafka's default, and without effect here left out
 * unknown here, or with a value that we refuse            left out; a problem, unless it is unknown and inherited
 * </pre>
 *
 * A refused value that protects records gets its {@link Protection#standIns}. The link's own settings prevail.
 */
public final class WantedSettings {
    private static final int SET_ON_TOPIC = 1;
    private static final int BUILT_IN = 5;
    private static final int MAX_TEXT = 255;
    private static final int MAX_REFUSED = 20;
    private static final String NO_LIMIT = Long.toString(Long.MAX_VALUE);

    private final SortedMap<String, String> defaults;
    private final SortedMap<String, String> values = new TreeMap<>();
    private final SortedMap<String, String> overrides = new TreeMap<>();
    private final List<String> refused = new ArrayList<>();
    private final List<String> remarks = new ArrayList<>();
    private final List<String> refusedKeys = new ArrayList<>();

    private WantedSettings(SortedMap<String, String> defaults) {
        this.defaults = defaults;
    }

    /** @param defaults as {@link LocalCluster#topicDefaults} */
    public static WantedSettings of(
            SourceConfigs source, SortedMap<String, String> defaults, SortedMap<String, String> ofLink) {
        WantedSettings wanted = new WantedSettings(defaults);
        SortedMap<String, ConfigResult> entries = new TreeMap<>();
        SortedMap<String, String> texts = new TreeMap<>();
        for (ConfigResult entry : source.entries()) {
            if (entry.value() != null
                    && isFollowed(entry.name())
                    && !isBuiltInFlush(entry)
                    && !ofLink.containsKey(entry.name())) {
                entries.put(entry.name(), entry);
                texts.put(entry.name(), entry.value());
            }
        }
        // Redpanda's value for tombstones that stay.
        texts.replace("delete.retention.ms", "-1", NO_LIMIT);
        splitTimestampLimit(texts);
        KafkaConfigs.fromKafka(texts).forEach((key, value) -> {
            ConfigResult entry = entries.get(key);
            wanted.follow(key, value, texts.getOrDefault(key, value), entry == null ? BUILT_IN : entry.configSource());
        });
        wanted.overrides.putAll(Protection.standIns(wanted.refusedKeys));
        wanted.impose(KafkaConfigs.nearest(ofLink));
        return wanted;
    }

    private static boolean isFollowed(String key) {
        return !isAboutTiering(key)
                && !key.endsWith(".replicas")
                && !key.equals("unclean.leader.election.enable")
                && !key.equals("read.only")
                && !key.equals(AutopilotSettings.PINNED)
                && !key.startsWith("mirror.");
    }

    /** It describes how the source stores records. Redpanda's would have each busy mirror flushed ten times a second. */
    private static boolean isBuiltInFlush(ConfigResult entry) {
        return entry.name().startsWith("flush.") && entry.configSource() == BUILT_IN;
    }

    private static boolean isAboutTiering(String key) {
        return key.startsWith("remote.") || key.startsWith("local.retention.");
    }

    /** Before Kafka 3.6 there was one limit for both directions, and until 4.0 it stood in for one that was not set (KIP-937). */
    private static void splitTimestampLimit(SortedMap<String, String> texts) {
        String either = texts.get("message.timestamp.difference.max.ms");
        if (either != null) {
            for (String key : List.of("message.timestamp.after.max.ms", "message.timestamp.before.max.ms")) {
                texts.merge(key, either, (own, same) -> own.equals(NO_LIMIT) ? either : own);
            }
        }
    }

    private void follow(String key, String value, String atSource, int origin) {
        String inherited = defaults.get(key);
        if (value.length() > MAX_TEXT || !StoredSettings.isTopicSetting(key, value)) {
            refuse(key, atSource, inherited != null, origin);
            return;
        }
        values.put(key, value);
        boolean differs = inherited == null || !value.equals(KafkaConfigs.fromKafka(key, inherited));
        boolean hasNoEffect = KafkaConfigs.hasNoEffect(key);
        if (origin == SET_ON_TOPIC || (differs && !(hasNoEffect && origin == BUILT_IN))) {
            overrides.put(key, value);
            if (differs && hasNoEffect) {
                remarks.add(shown(key, value) + " has no effect here");
            } else if (key.endsWith(".bytes") && !value.equals(atSource.trim())) {
                remarks.add(shown(key, atSource) + " becomes " + value);
            }
        }
    }

    private void refuse(String key, String value, boolean isKnown, int origin) {
        if ((isKnown || origin == SET_ON_TOPIC) && refused.size() < MAX_REFUSED) {
            refused.add(shown(key, value) + (isKnown ? " is not valid here" : " is unknown here"));
        }
        refusedKeys.addAll(Protection.among(List.of(key)));
    }

    /** A link tiers all its topics with one setting, which must not keep out those that the controller would refuse for it. */
    private void impose(SortedMap<String, String> ofLink) {
        overrides.putAll(ofLink);
        if (TieringKeys.isEnabled(ofLink) && value("cleanup.policy").contains("compact")) {
            overrides.keySet().removeIf(WantedSettings::isAboutTiering);
            remarks.add("it is compacted, and so not tiered");
        }
        for (String key : List.of("retention.bytes", "retention.ms")) {
            overrides.computeIfPresent(
                    "local." + key,
                    (same, local) ->
                            limit(local) > limit(value(key)) ? Long.toString(TieringConfig.AS_RETENTION) : local);
        }
    }

    /** A time or a size; the largest long for no limit. */
    public static long limit(String text) {
        return text.matches("\\d{1,18}") ? Long.parseLong(text) : Long.MAX_VALUE;
    }

    private static String shown(String key, String value) {
        return Escapes.masked(key + "=" + value, 100);
    }

    /** The value in force here; empty for an unknown key. */
    public String value(String key) {
        return overrides.getOrDefault(key, defaults.getOrDefault(key, ""));
    }

    /** Of a new mirror. */
    public SortedMap<String, String> overrides() {
        return Collections.unmodifiableSortedMap(overrides);
    }

    /** The source's settings that are left out, in words. */
    public List<String> refused() {
        return List.copyOf(refused);
    }

    /** The keys of those that protect records. */
    public List<String> refusedProtection() {
        return List.copyOf(refusedKeys);
    }

    /** The settings that act otherwise here, in words. */
    public List<String> remarks() {
        return List.copyOf(remarks);
    }

    /** What to set on a mirror that has these overrides. */
    SortedMap<String, String> toSet(SortedMap<String, String> present) {
        SortedMap<String, String> set = new TreeMap<>(overrides);
        set.entrySet().removeIf(each -> each.getValue().equals(present.get(each.getKey())));
        return set;
    }

    /** What to unset. An override that equals the source's value stays: the next controller's file may have another default. */
    SortedSet<String> toUnset(SortedMap<String, String> present) {
        SortedSet<String> unset = new TreeSet<>();
        present.forEach((key, value) -> {
            if (!overrides.containsKey(key) && !value.equals(values.getOrDefault(key, value))) {
                unset.add(key);
            }
        });
        return unset;
    }
}
