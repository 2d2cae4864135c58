package io.tidemark.core.config;

import io.tidemark.core.config.TopicKeys.Setting;
import io.tidemark.model.BrokerPolicy;
import io.tidemark.model.ConfigEntry;
import io.tidemark.model.ConfigEntry.Source;
import io.tidemark.model.PendingSetting;
import io.tidemark.model.internal.AutopilotSettings;
import io.tidemark.model.internal.CleanupPause;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The keys of a broker that can be overridden while it runs, and what their overrides mean. Pure.
 *
 * <p>They are the defaults of topics: logs take them over as they do a topic's own, and the controller reads the rest at each
 * decision. All other keys are read once, at the start; so is {@code message.max.bytes}, which sizes the listeners.
 */
public final class LiveConfig {
    private static final ConfigKey<Boolean> CLEANUP_PAUSED = ConfigKey.bool(CleanupPause.KEY)
            .withDefault("false")
            .doc("Whether retention and compaction leave users' topics alone; a restore of ZooKeeper sets it.");

    /** The keys that a broker's file cannot set. Except for the autopilot's, they are listed only where they are set. */
    static final ConfigDef WITHOUT_FILE =
            ReplicationThrottle.KEYS.with(List.of(CLEANUP_PAUSED)).with(AutopilotKeys.ALL);

    /** What the controller reads or sets. */
    private static final ConfigDef CLUSTER_ONLY = new ConfigDef(AutopilotKeys.ALL)
            .with(List.of(BrokerKeys.NUM_PARTITIONS, BrokerKeys.DEFAULT_REPLICATION_FACTOR, CLEANUP_PAUSED));

    /** What overrides of brokers and of the cluster are read with. */
    static final ConfigDef OVERRIDES = BrokerKeys.ALL.withHidden(WITHOUT_FILE.keys());

    private LiveConfig() {}

    /** The narrowest source at which a broker's key can be set: BROKER, CLUSTER or FILE. */
    public static Source scope(String key) {
        if (CLUSTER_ONLY.defines(key)) {
            return Source.CLUSTER;
        }
        if (ReplicationThrottle.KEYS.find(key).isPresent()) {
            return Source.BROKER;
        }
        return TopicKeys.ofBrokerKey(key).map(Setting::scope).orElse(Source.FILE);
    }

    /** Why the key cannot be overridden for a broker, or for {@link BrokerPolicy#CLUSTER}; empty if it can. */
    public static Optional<String> keyRefusal(int brokerId, String key) {
        if (ListenerKeyTranslation.isStore(key)) {
            return Optional.of("\"" + key + "\" can be set only in the broker's file. To renew a certificate,"
                    + " replace the PEM file: the broker reloads it by itself");
        }
        if (scope(key) == Source.FILE) {
            return ListenerKeys.definition(List.of(key))
                    .suggesting(AutopilotKeys.names())
                    .unknown(key)
                    .or(() -> Optional.of("\"" + key
                            + "\" is read when a broker starts: change it in the broker's file and restart it"));
        }
        return scope(key) == Source.CLUSTER && brokerId != BrokerPolicy.CLUSTER
                ? Optional.of("\"" + key + "\" must be the same on all brokers: set it for the cluster")
                : Optional.empty();
    }

    /** What is wrong with the values of overrides, each alone and together; empty if nothing is. */
    public static Optional<String> valueRefusal(Map<String, String> overrides) {
        List<String> errors = new ArrayList<>();
        var _ = OVERRIDES.parseGiven(overrides, errors);
        if (errors.isEmpty()
                && TopicConfig.parse(asTopicOverrides(overrides))
                        instanceof ConfigOutcome.Invalid<TopicConfig> invalid) {
            errors.add("as a default of topics, " + invalid.message());
        }
        return errors.stream().findFirst();
    }

    /** The overrides under the names that a topic has for them; those without such a name are left out. */
    public static SortedMap<String, String> asTopicOverrides(Map<String, String> overrides) {
        SortedMap<String, String> renamed = new TreeMap<>();
        overrides.forEach((key, value) -> topicKey(key).ifPresent(name -> renamed.put(name, value)));
        return renamed;
    }

    /**
     * The cluster's overrides on a file's defaults. A value that is not understood counts as absent, except where that could lose
     * records: then every replica has to be in sync, and no election is unclean.
     */
    public static TopicDefaults topicDefaults(TopicDefaults file, BrokerPolicy policy) {
        SortedMap<String, String> texts = policy.configsOf(BrokerPolicy.CLUSTER);
        Config given = BrokerKeys.ALL.parseKnown(texts);
        boolean setsMinIsr =
                texts.containsKey(TopicKeys.MIN_INSYNC_REPLICAS.broker().name());
        boolean setsUnclean =
                texts.containsKey(TopicKeys.UNCLEAN_LEADER_ELECTION.broker().name());
        return new TopicDefaults(
                given.given(BrokerKeys.NUM_PARTITIONS).orElse(file.partitions()),
                given.given(BrokerKeys.DEFAULT_REPLICATION_FACTOR).orElse(file.replicationFactor()),
                given.given(TopicKeys.MIN_INSYNC_REPLICAS.broker())
                        .orElse(setsMinIsr ? Integer.MAX_VALUE : file.minInsyncReplicas()),
                given.given(TopicKeys.UNCLEAN_LEADER_ELECTION.broker())
                        .orElse(!setsUnclean && file.uncleanLeaderElection()));
    }

    /** The autopilot's settings under these overrides. Not part of the API. */
    public static AutopilotSettings autopilot(BrokerPolicy policy) {
        return AutopilotKeys.of(policy);
    }

    /** Every documented key of a broker, by name, then the other keys of its overrides; {@code file} is what it was started with. */
    public static List<ConfigEntry> ofBroker(int brokerId, Map<String, String> file, BrokerPolicy policy) {
        List<ConfigEntry> entries = new ArrayList<>();
        for (ConfigKey<?> key : ListenerKeys.definition(file.keySet()).keys()) {
            SortedMap<Source, String> values = new TreeMap<>();
            values.put(Source.DEFAULT, key.defaultText().orElse(""));
            putIfSet(values, Source.FILE, file.get(key.name()));
            putIfSet(
                    values,
                    Source.CLUSTER,
                    policy.configsOf(BrokerPolicy.CLUSTER).get(key.name()));
            putIfSet(values, Source.BROKER, policy.configsOf(brokerId).get(key.name()));
            entries.add(new ConfigEntry(key.name(), scope(key.name()), values, key.doc()));
        }
        for (ConfigKey<?> key : WITHOUT_FILE.keys()) {
            SortedMap<Source, String> values = new TreeMap<>();
            putIfSet(
                    values,
                    Source.CLUSTER,
                    policy.configsOf(BrokerPolicy.CLUSTER).get(key.name()));
            putIfSet(values, Source.BROKER, policy.configsOf(brokerId).get(key.name()));
            if (!values.isEmpty() || AutopilotKeys.ALL.contains(key)) {
                entries.add(entry(key, scope(key.name()), values));
            }
        }
        entries.addAll(unknown(OVERRIDES, Source.CLUSTER, policy.configsOf(BrokerPolicy.CLUSTER)));
        entries.addAll(unknown(OVERRIDES, Source.BROKER, policy.configsOf(brokerId)));
        return entries;
    }

    /** The documented keys in which a broker's file differs from what it was when the broker started, by name. */
    public static List<PendingSetting> pending(Map<String, String> started, Map<String, String> now) {
        List<PendingSetting> settings = new ArrayList<>();
        List<String> names = new ArrayList<>(started.keySet());
        names.addAll(now.keySet());
        for (ConfigKey<?> key : ListenerKeys.definition(names).keys()) {
            Optional<String> running =
                    Optional.ofNullable(started.get(key.name())).map(String::trim);
            Optional<String> pending = Optional.ofNullable(now.get(key.name())).map(String::trim);
            if (!running.equals(pending)) {
                settings.add(new PendingSetting(key.name(), running, pending));
            }
        }
        return settings;
    }

    /** The keys of a topic with these overrides, by name, on a broker with these entries; those without a broker default if they are set. */
    public static List<ConfigEntry> ofTopic(Map<String, String> overrides, List<ConfigEntry> broker) {
        SortedMap<String, ConfigEntry> entries = new TreeMap<>();
        for (ConfigEntry inherited : broker) {
            topicKey(inherited.key()).ifPresent(key -> {
                SortedMap<Source, String> values = new TreeMap<>(inherited.values());
                putIfSet(values, Source.TOPIC, overrides.get(key));
                entries.put(key, new ConfigEntry(key, Source.TOPIC, values, inherited.doc()));
            });
        }
        for (ConfigKey<?> key : TopicKeys.withoutBrokerKey()) {
            String value = overrides.get(key.name());
            if (value != null) {
                entries.put(key.name(), entry(key, Source.TOPIC, Map.of(Source.TOPIC, value.trim())));
            }
        }
        unknown(TopicConfig.definition(), Source.TOPIC, overrides).forEach(entry -> entries.put(entry.key(), entry));
        return List.copyOf(entries.values());
    }

    /** The defaults of the documented keys that only a topic has, which {@link #ofTopic} lists only where they are set. */
    public static List<ConfigEntry> topicOnlyDefaults() {
        return TopicKeys.TOPIC_ONLY.stream()
                .map(key -> entry(key, Source.TOPIC, Map.of()))
                .toList();
    }

    static ConfigEntry entry(ConfigKey<?> key, Source scope, Map<Source, String> overrides) {
        SortedMap<Source, String> values = new TreeMap<>(overrides);
        values.put(Source.DEFAULT, key.defaultText().orElse(""));
        return new ConfigEntry(key.name(), scope, values, key.doc());
    }

    static Optional<String> brokerKey(String topicKey) {
        return TopicKeys.ofTopicKey(topicKey).map(setting -> setting.broker().name());
    }

    private static Optional<String> topicKey(String brokerKey) {
        return TopicKeys.ofBrokerKey(brokerKey).map(setting -> setting.topic().name());
    }

    private static List<ConfigEntry> unknown(ConfigDef definition, Source source, Map<String, String> overrides) {
        return overrides.entrySet().stream()
                .filter(entry -> definition.unknown(entry.getKey()).isPresent())
                .map(entry -> new ConfigEntry(
                        entry.getKey(),
                        source,
                        new TreeMap<>(Map.of(source, entry.getValue())),
                        "Unknown to this version, and skipped."))
                .toList();
    }

    private static void putIfSet(SortedMap<Source, String> values, Source source, @Nullable String value) {
        if (value != null) {
            values.put(source, value.trim());
        }
    }
}
