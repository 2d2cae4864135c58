package io.tidemark.server.settings;

import io.tidemark.core.config.LiveConfig;
import io.tidemark.groups.ConsumerTiming;
import io.tidemark.groups.QueueSettings;
import io.tidemark.groups.share.ShareSettings;
import io.tidemark.model.BrokerPolicy;
import io.tidemark.model.ConfigEntry;
import io.tidemark.model.ErrorCode;
import io.tidemark.model.SettingsChange;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/** The settings of all groups as this broker has them, and the rules for a change. Thread-safe. */
public final class GroupOverrides {
    private static final String SESSION = "consumer.session.timeout.ms";
    private static final String HEARTBEAT = "consumer.heartbeat.interval.ms";

    /** The names of the settings that a group has. */
    public static final List<String> KEYS = Stream.of(
                    Stream.of(HEARTBEAT, SESSION),
                    QueueKeys.NUMBERS.stream(),
                    QueueKeys.TEXTS.stream().map(TextKey::name))
            .flatMap(names -> names)
            .sorted()
            .toList();

    private static final List<String> OF_DEFERRED_ASSIGNMENT = List.of(
            "consumer.assignment.interval.ms",
            "consumer.assignor.offload.enable",
            "share.assignment.interval.ms",
            "share.assignor.offload.enable");

    private final TimingKeys consumers;
    private final QueueKeys queues;
    private final ShareSettings shareDefaults;
    private volatile Map<String, Map<String, String>> byGroup = Map.of();

    /** @param file the settings that this broker was started with */
    public GroupOverrides(int brokerId, Map<String, String> file) {
        Map<String, ConfigEntry> broker = new TreeMap<>();
        LiveConfig.ofBroker(brokerId, file, BrokerPolicy.NONE).forEach(entry -> broker.put(entry.key(), entry));
        consumers = new TimingKeys(
                GroupKey.of(
                        SESSION,
                        "A member of the consumer protocol (KIP-848) is removed after this long without a heartbeat.",
                        broker),
                GroupKey.of(
                        HEARTBEAT, "How often a member of the consumer protocol (KIP-848) sends a heartbeat.", broker));
        queues = new QueueKeys(broker);
        shareDefaults = queues.ofLeader(Map.of());
    }

    /** Replaces the overrides of all groups, by group id. The maps must not change afterwards. */
    public void adopt(Map<String, Map<String, String>> stored) {
        byGroup = stored;
    }

    /** The ids of the groups that have overrides, in order. */
    public List<String> groups() {
        return byGroup.entrySet().stream()
                .filter(group -> !visible(group.getValue()).isEmpty())
                .map(Map.Entry::getKey)
                .sorted()
                .toList();
    }

    /** A group's overrides, without what is stored only for its coordinator. */
    public static SortedMap<String, String> visible(Map<String, String> stored) {
        SortedMap<String, String> overrides = new TreeMap<>(stored);
        overrides.remove(QueueKeys.PRINCIPAL);
        overrides.remove(QueueKeys.HOST);
        overrides.values().removeIf(String::isEmpty);
        return overrides;
    }

    private Map<String, String> of(String group) {
        return byGroup.getOrDefault(group, Map.of());
    }

    public ConsumerTiming timing(String group) {
        return consumers.timing(of(group));
    }

    /** What the leaders of a queue's partitions apply. */
    public ShareSettings share(String group) {
        Map<String, String> overrides = of(group);
        return overrides.isEmpty() ? shareDefaults : queues.ofLeader(overrides);
    }

    /** What a queue's coordinator applies. */
    public QueueSettings queue(String group) {
        return queues.ofCoordinator(of(group));
    }

    /** The broker's {@code group.share.max.share.sessions}. */
    public int maxShareSessions() {
        return queues.maxSessions;
    }

    /** The values in force, by key. */
    public List<ConfigEntry> describe(String group) {
        Map<String, String> overrides = of(group);
        return Stream.concat(consumers.describe(overrides).stream(), queues.describe(overrides).stream())
                .toList();
    }

    /**
     * The change as it is stored.
     *
     * @param principal who makes it; empty if no ACLs apply to the caller
     * @param host the caller's IP address
     */
    public SettingsChange toStore(String group, SettingsChange change, String principal, String host)
            throws SettingRefusal {
        // Kafka's AlterConfigs unsets every key, also for groups that are no queues.
        boolean replacesAll = change.unset().containsAll(KEYS);
        return QueueKeys.forCoordinator(
                checked(change),
                principal,
                host,
                name -> !replacesAll || of(group).containsKey(name));
    }

    /** The change with its values as they are stored. */
    SettingsChange checked(SettingsChange change) throws SettingRefusal {
        SortedMap<String, String> set = new TreeMap<>();
        for (Map.Entry<String, String> each : change.set().entrySet()) {
            set.put(each.getKey(), checkedValue(each.getKey(), each.getValue()));
        }
        for (String name : change.unset()) {
            checkKnown(name);
        }
        return new SettingsChange(set, change.unset());
    }

    private String checkedValue(String name, String text) throws SettingRefusal {
        checkKnown(name);
        return switch (name) {
            case SESSION -> consumers.session().checked(text);
            case HEARTBEAT -> consumers.heartbeat().checked(text);
            default -> queues.checked(name, text);
        };
    }

    /** Why a group may not have these overrides together, if it may not (KAFKA-17618). */
    public Optional<String> conflict(Map<String, String> overrides) {
        return consumers.conflict(overrides).or(() -> queues.conflict(overrides));
    }

    private static void checkKnown(String name) throws SettingRefusal {
        if (!KEYS.contains(name)) {
            throw new SettingRefusal(ErrorCode.INVALID_CONFIG, whyUnknown(name));
        }
    }

    private static String whyUnknown(String name) {
        if (name.startsWith("streams.")) {
            return "streams groups are not supported, so a group has no \"" + name + "\"";
        }
        return OF_DEFERRED_ASSIGNMENT.contains(name)
                ? name + " is not supported: the coordinator computes each assignment at once"
                : "\"" + name + "\" is unknown; a group's settings are " + String.join(", ", KEYS);
    }
}
