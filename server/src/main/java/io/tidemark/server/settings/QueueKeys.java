package io.tidemark.server.settings;

import io.tidemark.groups.QueueSettings;
import io.tidemark.groups.share.SharePolicy;
import io.tidemark.groups.share.ShareSettings;
import io.tidemark.model.ConfigEntry;
import io.tidemark.model.SettingsChange;
import io.tidemark.model.TopicNames;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The settings that a group has as a queue. Immutable. */
final class QueueKeys {
    /** Stored beside the dead-letter topic. No client can set or see it. */
    static final String PRINCIPAL = "errors.deadletterqueue.principal";

    /** The address from which that principal called; as hidden as it is. */
    static final String HOST = "errors.deadletterqueue.host";

    private static final String SESSION = "share.session.timeout.ms";
    private static final String HEARTBEAT = "share.heartbeat.interval.ms";
    private static final String LOCK = "share.record.lock.duration.ms";
    private static final String DELIVERIES = "share.delivery.count.limit";
    private static final String UNFINISHED = "share.partition.max.record.locks";
    private static final String BACKOFF = "share.retry.backoff.ms";
    private static final String MAX_BACKOFF = "share.retry.backoff.max.ms";
    private static final int MAX_START_LENGTH = 100;
    private static final String READ_COMMITTED = "read_committed";

    private static final TextKey START = new TextKey(
            "share.auto.offset.reset",
            "latest",
            "earliest, latest or by_duration: with a duration such as PT1H",
            QueueKeys::isStart,
            "Where a queue starts in a new topic. The default is earliest if its first member was Tidemark's client.");
    private static final TextKey ISOLATION = new TextKey(
            "share.isolation.level",
            "read_uncommitted",
            "read_committed or read_uncommitted",
            List.of(READ_COMMITTED, "read_uncommitted")::contains,
            "Whether a queue delivers the records of open and aborted transactions.");
    private static final TextKey RENEWAL = TextKey.bool(
            "share.renew.acknowledge.enable", true, "Whether members may renew the records that they hold.");
    private static final TextKey TOPIC = new TextKey(
            "errors.deadletterqueue.topic.name",
            "",
            "empty or a topic name that starts with \"" + DeadLetterTopics.PREFIX + "\"",
            name -> name.isEmpty() || (TopicNames.isLegal(name) && name.startsWith(DeadLetterTopics.PREFIX)),
            "The topic to which a queue copies the records that it gives up; empty for none.");
    private static final TextKey COPIES = TextKey.bool(
            "errors.deadletterqueue.copy.record.enable",
            false,
            "Whether a dead letter has the record's key and value, or only the headers that describe the failure.");

    static final List<TextKey> TEXTS = List.of(START, ISOLATION, RENEWAL, TOPIC, COPIES);
    static final List<String> NUMBERS = List.of(SESSION, HEARTBEAT, LOCK, DELIVERIES, UNFINISHED, BACKOFF, MAX_BACKOFF);

    final int maxSessions;
    private final TimingKeys timing;
    private final int maxMembers;
    private final SortedMap<String, GroupKey> numbers = new TreeMap<>();

    /** @param broker the broker's settings by key */
    QueueKeys(Map<String, ConfigEntry> broker) {
        NUMBERS.forEach(name -> numbers.put(name, GroupKey.of(name, broker)));
        timing = new TimingKeys(GroupKey.of(SESSION, broker), GroupKey.of(HEARTBEAT, broker));
        maxMembers = GroupKey.number(Objects.requireNonNull(broker.get("group.share.max.size")));
        maxSessions = GroupKey.number(Objects.requireNonNull(broker.get("group.share.max.share.sessions")));
    }

    private static boolean isStart(String text) {
        return text.equals("earliest")
                || text.equals("latest")
                || (text.length() <= MAX_START_LENGTH && SharePolicy.ageOf(text).isPresent());
    }

    private GroupKey number(String name) {
        return Objects.requireNonNull(numbers.get(name));
    }

    /** Why a queue may not have these overrides together, if it may not. */
    Optional<String> conflict(Map<String, String> overrides) {
        int firstMs = number(BACKOFF).valueOf(overrides);
        int longestMs = number(MAX_BACKOFF).valueOf(overrides);
        return overrides.containsKey(BACKOFF) && firstMs > longestMs
                ? Optional.of(BACKOFF + " (" + firstMs + ") must not exceed " + MAX_BACKOFF + " (" + longestMs + ")")
                : timing.conflict(overrides);
    }

    ShareSettings ofLeader(Map<String, String> overrides) {
        return new ShareSettings(
                number(LOCK).valueOf(overrides),
                number(DELIVERIES).valueOf(overrides),
                number(UNFINISHED).valueOf(overrides),
                number(BACKOFF).valueOf(overrides),
                number(MAX_BACKOFF).valueOf(overrides),
                ISOLATION.valueOf(overrides).equals(READ_COMMITTED),
                Boolean.parseBoolean(RENEWAL.valueOf(overrides)));
    }

    QueueSettings ofCoordinator(Map<String, String> overrides) {
        String copies = COPIES.given(overrides);
        String isolation = ISOLATION.given(overrides);
        return new QueueSettings(
                timing.timing(overrides),
                maxMembers,
                new QueueSettings.Choices(
                        START.given(overrides),
                        TOPIC.given(overrides),
                        overrides.get(PRINCIPAL),
                        overrides.get(HOST),
                        copies == null ? null : Boolean.valueOf(copies),
                        isolation == null ? null : Boolean.valueOf(isolation.equals(READ_COMMITTED)),
                        chosenLimit(overrides)));
    }

    private @Nullable Integer chosenLimit(Map<String, String> overrides) {
        String text = overrides.get(DELIVERIES);
        if (text == null) {
            return null;
        }
        return text.isEmpty() ? 0 : number(DELIVERIES).valueOf(overrides);
    }

    List<ConfigEntry> describe(Map<String, String> overrides) {
        SortedMap<String, ConfigEntry> entries = new TreeMap<>();
        numbers.forEach((name, key) -> entries.put(name, key.entry(overrides, key.valueOf(overrides))));
        timing.describe(overrides).forEach(entry -> entries.put(entry.key(), entry));
        TEXTS.forEach(key -> entries.put(key.name(), key.entry(overrides)));
        return List.copyOf(entries.values());
    }

    /** The value of one of these keys, as it is stored. */
    String checked(String name, String text) throws SettingRefusal {
        for (TextKey key : TEXTS) {
            if (key.name().equals(name)) {
                return key.checked(text);
            }
        }
        return number(name).checked(text);
    }

    /**
     * Adds what the coordinator needs to a checked change. It keeps the parts of a queue's policy while they are absent, so their removal
     * is stored as an empty value.
     *
     * @param isRemoved whether the change is meant to remove a key that it unsets
     */
    static SettingsChange forCoordinator(
            SettingsChange change, String principal, String host, Predicate<String> isRemoved) {
        SortedMap<String, String> set = new TreeMap<>(change.set());
        SortedSet<String> unset = new TreeSet<>(change.unset());
        Stream.of(START.name(), TOPIC.name(), COPIES.name(), ISOLATION.name(), DELIVERIES)
                .filter(name -> unset.contains(name) && isRemoved.test(name))
                .forEach(name -> set.putIfAbsent(name, ""));
        if ("".equals(set.get(TOPIC.name()))) {
            unset.add(PRINCIPAL);
            unset.add(HOST);
        } else if (set.containsKey(TOPIC.name()) || Boolean.parseBoolean(set.get(COPIES.name()))) {
            // Enabling copies reveals the records, so it must not work with the rights of whoever named the topic.
            set.put(PRINCIPAL, principal);
            set.put(HOST, host);
        }
        return new SettingsChange(set, unset);
    }
}
