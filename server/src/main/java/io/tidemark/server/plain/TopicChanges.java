package io.tidemark.server.plain;

import io.tidemark.model.TopicState;
import io.tidemark.server.metadata.MetadataCache;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;

/**
 * Notices in this broker's own view when a topic is not what it was at the last publish, so that no record is partitioned or refused
 * by what the producers have cached. Thread-safe.
 */
final class TopicChanges {
    private final MetadataCache metadata;
    private final Map<String, TopicState> seen = new ConcurrentHashMap<>();

    TopicChanges(MetadataCache metadata) {
        this.metadata = metadata;
    }

    /** Whether the topic was deleted or created again, or has other partitions or settings, since the last call for it. */
    @SuppressWarnings(
            "ReferenceEquality") // The view keeps the instance while nothing changes: the usual case is one comparison.
    boolean hasChanged(String topic) {
        TopicState now = metadata.view().topics().get(topic);
        TopicState before = seen.get(topic);
        if (now == before) {
            return false;
        }
        if (now == null) {
            seen.remove(topic);
            return true;
        }
        seen.put(topic, now);
        return before != null
                && (!before.id().equals(now.id())
                        || before.partitions().size() != now.partitions().size()
                        || !before.configs().equals(now.configs()));
    }

    /** Forgets each deleted topic once {@code refresh} has returned for it. Until then, {@link #hasChanged} reports the deletion too. */
    void forgetDeleted(Consumer<String> refresh) {
        seen.forEach((topic, before) -> {
            if (!metadata.view().topics().containsKey(topic)) {
                refresh.accept(topic);
                seen.remove(topic, before);
            }
        });
    }
}
