package io.tidemark.server.metadata;

import io.tidemark.core.config.StoredSettings;
import io.tidemark.model.BrokerPolicy;
import io.tidemark.model.ClusterUpdate;
import io.tidemark.model.TopicState;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BiPredicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The stored overrides that this version does not understand: counts them, and logs each when it appears. Not thread-safe. */
final class SkippedSettings {
    private static final Logger LOG = LoggerFactory.getLogger(SkippedSettings.class);

    private final SortedMap<String, List<String>> byTopic = new TreeMap<>();
    private final SortedMap<Integer, List<String>> byBroker = new TreeMap<>();

    /** Looks at the overrides that {@code update} has changed between the two views. */
    void review(ClusterView before, ClusterUpdate update, ClusterView after) {
        byTopic.keySet().retainAll(after.topics().keySet());
        for (TopicState topic : update.topics()) {
            TopicState known = before.topics().get(topic.name());
            if (known == null || !known.configs().equals(topic.configs())) {
                List<String> skipped = skipped(topic.configs(), StoredSettings::isTopicSetting);
                note(byTopic, topic.name(), "topic " + topic.name(), skipped);
            }
        }
        if (!before.policy().equals(after.policy())) {
            byBroker.keySet().retainAll(after.policy().configs().keySet());
            after.policy().configs().forEach((id, overrides) -> {
                String owner = id == BrokerPolicy.CLUSTER ? "the cluster" : "broker " + id;
                note(byBroker, id, owner, skipped(overrides, StoredSettings::isBrokerSetting));
            });
        }
    }

    int count() {
        return byTopic.values().stream().mapToInt(List::size).sum()
                + byBroker.values().stream().mapToInt(List::size).sum();
    }

    /** Keys only: the value of an unknown key may be a secret. */
    private static List<String> skipped(Map<String, String> overrides, BiPredicate<String, String> isUnderstood) {
        return overrides.entrySet().stream()
                .filter(entry -> !isUnderstood.test(entry.getKey(), entry.getValue()))
                .map(Map.Entry::getKey)
                .toList();
    }

    private static <K> void note(Map<K, List<String>> known, K id, String owner, List<String> keys) {
        if (keys.isEmpty()) {
            known.remove(id);
        } else if (!keys.equals(known.put(id, keys))) {
            LOG.error(
                    "this version does not understand the settings {} of {} and skips them; the others apply."
                            + " Deletion or compaction that depends on a skipped value is suspended",
                    keys,
                    owner);
        }
    }
}
