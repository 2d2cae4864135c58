package io.tidemark.server.settings;

import io.tidemark.core.config.LiveConfig;
import io.tidemark.groups.ConsumerTiming;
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
    public static final List<String> KEYS = List.of(HEARTBEAT, SESSION);

    private static final List<String> OF_OTHER_GROUP_TYPES = List.of("share.", "streams.", "errors.deadletterqueue.");
    private static final List<String> OF_DEFERRED_ASSIGNMENT =
            List.of("consumer.assignment.interval.ms", "consumer.assignor.offload.enable");

    private final GroupKey session;
    private final GroupKey heartbeat;
    private volatile Map<String, Map<String, String>> byGroup = Map.of();

    /** @param file the settings that this broker was started with */
    public GroupOverrides(int brokerId, Map<String, String> file) {
        Map<String, ConfigEntry> broker = new TreeMap<>();
        LiveConfig.ofBroker(brokerId, file, BrokerPolicy.NONE).forEach(entry -> broker.put(entry.key(), entry));
        session = GroupKey.of(
                SESSION,
                "A member of the consumer protocol (KIP-848) is removed after this long without a heartbeat.",
                broker);
        heartbeat = GroupKey.of(
                HEARTBEAT, "How often a member of the consumer protocol (KIP-848) sends a heartbeat.", broker);
    }

    /** Replaces the overrides of all groups, by group id. The maps must not change afterwards. */
    public void adopt(Map<String, Map<String, String>> stored) {
        byGroup = stored;
    }

    /** The ids of the groups that have overrides, in order. */
    public List<String> groups() {
        return byGroup.keySet().stream().sorted().toList();
    }

    public ConsumerTiming timing(String group) {
        return timing(byGroup.getOrDefault(group, Map.of()));
    }

    /** Overrides that were stored under another broker's defaults must not make healthy members expire. */
    private ConsumerTiming timing(Map<String, String> overrides) {
        int sessionMs = session.valueOf(overrides);
        int heartbeatMs = heartbeat.valueOf(overrides);
        boolean conflict = !overrides.isEmpty() && heartbeatMs >= sessionMs;
        return new ConsumerTiming(sessionMs, conflict ? Math.max(1, sessionMs / 3) : heartbeatMs);
    }

    /** The values in force, by key. */
    public List<ConfigEntry> describe(String group) {
        Map<String, String> overrides = byGroup.getOrDefault(group, Map.of());
        ConsumerTiming timing = timing(overrides);
        return List.of(
                heartbeat.entry(overrides, timing.heartbeatIntervalMs()),
                session.entry(overrides, timing.sessionTimeoutMs()));
    }

    /** The change as it is stored. */
    public SettingsChange checked(SettingsChange change) throws SettingRefusal {
        SortedMap<String, String> set = new TreeMap<>();
        for (Map.Entry<String, String> each : change.set().entrySet()) {
            set.put(each.getKey(), key(each.getKey()).checked(each.getValue()));
        }
        for (String name : change.unset()) {
            var unused = key(name);
        }
        return new SettingsChange(set, change.unset());
    }

    /** Why a group may not have these overrides together, if it may not (KAFKA-17618). */
    public Optional<String> conflict(Map<String, String> overrides) {
        int sessionMs = session.valueOf(overrides);
        int heartbeatMs = heartbeat.valueOf(overrides);
        return overrides.isEmpty() || heartbeatMs < sessionMs
                ? Optional.empty()
                : Optional.of(heartbeat.name() + " (" + heartbeatMs + ") must be less than " + session.name() + " ("
                        + sessionMs + ")");
    }

    private GroupKey key(String name) throws SettingRefusal {
        return Stream.of(session, heartbeat)
                .filter(key -> key.name().equals(name))
                .findFirst()
                .orElseThrow(() -> new SettingRefusal(ErrorCode.INVALID_CONFIG, whyUnknown(name)));
    }

    private static String whyUnknown(String name) {
        String known = "a group's settings are " + String.join(" and ", KEYS);
        if (OF_OTHER_GROUP_TYPES.stream().anyMatch(name::startsWith)) {
            return "share groups and streams groups are not supported: " + known + ", not \"" + name + "\"";
        }
        return OF_DEFERRED_ASSIGNMENT.contains(name)
                ? name + " is not supported: the coordinator computes each assignment at once"
                : known + ", not \"" + name + "\"";
    }
}
