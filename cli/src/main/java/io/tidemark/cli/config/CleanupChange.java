package io.tidemark.cli.config;

import io.tidemark.client.net.Metadata;
import io.tidemark.core.config.Quantities;
import io.tidemark.model.ConfigEntry;
import io.tidemark.model.ConfigEntry.Source;
import io.tidemark.model.TopicNames;
import io.tidemark.model.internal.CleanupPause;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * What a change of overrides lets retention and compaction delete. What cannot be shown to be harmless is a risk. Pure.
 *
 * @param level whose overrides change: a topic's, a broker's or the cluster's
 */
record CleanupChange(Source level, Map<String, String> set, Collection<String> unset) {
    /** Keys whose change can delete records, under a broker's or a topic's name. */
    static final Pattern DELETING = Pattern.compile("(log\\.)?(retention\\.(ms|bytes)|cleanup\\.(policy|paused))");

    private static final String POLICY = "cleanup.policy";
    private static final String NO_LIMIT = "-1";
    private static final int SHOWN_TOPICS = 10;

    /** The settings of brokers. Each call may ask one; empty stands for a broker that does not say. */
    interface Brokers {
        /** Any one, for what all have in common. */
        Optional<List<ConfigEntry>> first();

        /** All that the change applies to. */
        Stream<Optional<List<ConfigEntry>>> all();
    }

    /** A sentence for each retention or cleanup policy that may delete more than it does now. */
    List<String> risks(Brokers brokers) {
        return Stream.concat(set.keySet().stream(), unset.stream())
                .filter(key -> DELETING.matcher(key).matches() && !key.equals(CleanupPause.KEY))
                .filter(key -> !NO_LIMIT.equals(set.get(key)))
                .flatMap(key -> risk(key, brokers).stream())
                .toList();
    }

    private Optional<String> risk(String key, Brokers brokers) {
        Optional<List<ConfigEntry>> first = brokers.first();
        // Any other change uncovers or hides a value that may differ from broker to broker.
        boolean replacesOverride = set.containsKey(key)
                && first.flatMap(settings -> find(settings, key))
                        .filter(entry -> entry.values().containsKey(level))
                        .isPresent();
        return Stream.concat(Stream.of(first), replacesOverride ? Stream.empty() : brokers.all())
                .flatMap(settings -> riskAt(settings, key).stream())
                .findFirst();
    }

    private Optional<String> riskAt(Optional<List<ConfigEntry>> settings, String key) {
        ConfigEntry entry = settings.flatMap(entries -> find(entries, key)).orElse(null);
        if (entry == null) {
            return Optional.of("The current " + key + " cannot be read from every broker.");
        }
        String before = first(entry.values().tailMap(level));
        String after = first(changed(entry).tailMap(level));
        boolean keepsAll = key.endsWith(POLICY) ? policyKeepsAll(before, after) : limitKeepsAll(before, after);
        return keepsAll
                ? Optional.empty()
                : Optional.of(key + " changes from " + shown(before) + " to " + shown(after) + ".");
    }

    private static boolean limitKeepsAll(String before, String after) {
        try {
            long old = Long.parseLong(before);
            long now = Long.parseLong(after);
            return now < 0 || (old >= 0 && now >= old);
        } catch (NumberFormatException e) {
            return false;
        }
    }

    /** An end of compaction is a risk too: the log grows, so {@code retention.bytes} deletes keys that it kept. */
    private static boolean policyKeepsAll(String before, String after) {
        return before.contains("compact") == after.contains("compact")
                && (before.contains("delete") || !after.contains("delete"));
    }

    /** Also true if the change would end a pause, and nobody says whether there is one. */
    boolean endsPause(Brokers brokers) {
        if (!unset.contains(CleanupPause.KEY) && !isOff(set.getOrDefault(CleanupPause.KEY, ""))) {
            return false;
        }
        return brokers.first()
                .map(settings -> find(settings, CleanupPause.KEY)
                        .filter(entry -> !isOff(entry.value()))
                        .isPresent())
                .orElse(true);
    }

    private static boolean isOff(String value) {
        return value.trim().equalsIgnoreCase("false");
    }

    /**
     * What the end of the pause does, with the first topics that can lose records by it.
     *
     * @param brokers the settings of the brokers that have said theirs
     */
    String endOfPause(Collection<Metadata.Topic> topics, List<List<ConfigEntry>> brokers) {
        String effect = "This ends the pause of cleanup. Retention and compaction then run with the current settings,"
                + " which after a restore are the backup's, and what they delete is lost.";
        if (brokers.isEmpty()) {
            return effect;
        }
        List<String> affected = new ArrayList<>();
        for (Metadata.Topic topic : topics) {
            String rules = brokers.stream()
                    .flatMap(settings -> rules(topic, settings))
                    .distinct()
                    .collect(Collectors.joining(", "));
            if (!rules.isEmpty() && !TopicNames.isInternal(topic.name())) {
                affected.add(topic.name() + " (" + rules + ")");
            }
        }
        if (affected.isEmpty()) {
            return effect + " No topic that you may describe has a retention limit or is compacted.";
        }
        int more = affected.size() - SHOWN_TOPICS;
        return effect + " Affected topics: "
                + affected.stream().limit(SHOWN_TOPICS).collect(Collectors.joining(", "))
                + (more > 0 ? " and " + more + " more." : ".");
    }

    /** The settings by which that broker deletes records of the topic. A mirror's retention does not apply. */
    private Stream<String> rules(Metadata.Topic topic, List<ConfigEntry> broker) {
        String policy = inForce(topic, broker, POLICY);
        List<String> keys = new ArrayList<>();
        if (policy.contains("compact")) {
            keys.add(POLICY);
        }
        if (policy.contains("delete") && !topic.isMirror()) {
            keys.addAll(List.of("retention.ms", "retention.bytes"));
        }
        return keys.stream()
                .filter(key -> !inForce(topic, broker, key).equals(NO_LIMIT))
                .map(key -> key + "=" + inForce(topic, broker, key));
    }

    private String inForce(Metadata.Topic topic, List<ConfigEntry> broker, String key) {
        String inherited =
                find(broker, "log." + key).map(entry -> first(changed(entry))).orElse("");
        return topic.configs().getOrDefault(key, inherited).trim();
    }

    /** The entry's values after this change. */
    private SortedMap<Source, String> changed(ConfigEntry entry) {
        SortedMap<Source, String> values = new TreeMap<>(entry.values());
        String value = set.get(entry.key());
        if (value != null) {
            values.put(level, Quantities.plain(entry.key(), value).trim());
        } else if (unset.contains(entry.key())) {
            values.remove(level);
        }
        return values;
    }

    private static Optional<ConfigEntry> find(List<ConfigEntry> settings, String key) {
        return settings.stream().filter(entry -> entry.key().equals(key)).findFirst();
    }

    private static String first(SortedMap<Source, String> values) {
        return values.values().stream().findFirst().orElse("");
    }

    private static String shown(String value) {
        return value.equals(NO_LIMIT) ? "no limit" : value;
    }
}
