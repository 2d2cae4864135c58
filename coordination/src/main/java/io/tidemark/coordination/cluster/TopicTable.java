package io.tidemark.coordination.cluster;

import io.tidemark.model.MirrorState;
import io.tidemark.model.internal.PersistentSortedMap;
import java.util.Collection;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;

/**
 * The topics that are not being deleted, with the totals that limits apply to. Immutable. A change costs in proportion to the
 * partitions that it concerns, not to the cluster.
 */
final class TopicTable {
    private static final TopicTable EMPTY =
            new TopicTable(PersistentSortedMap.empty(), PersistentSortedMap.empty(), ReplicaCounts.NONE, 0, 0, 0, 0);

    private final PersistentSortedMap<String, Topic> byName;

    /** The names that contain a dot, by {@link #dottedKey}. */
    private final PersistentSortedMap<String, String> dotted;

    private final ReplicaCounts counts;
    private final long partitions;
    private final long nameBytes;
    private final long overrideBytes;
    private final long mirrorPartitions;

    private TopicTable(
            PersistentSortedMap<String, Topic> byName,
            PersistentSortedMap<String, String> dotted,
            ReplicaCounts counts,
            long partitions,
            long nameBytes,
            long overrideBytes,
            long mirrorPartitions) {
        this.byName = byName;
        this.dotted = dotted;
        this.counts = counts;
        this.partitions = partitions;
        this.nameBytes = nameBytes;
        this.overrideBytes = overrideBytes;
        this.mirrorPartitions = mirrorPartitions;
    }

    static TopicTable of(Collection<Topic> topics) {
        TopicTable table = EMPTY;
        for (Topic topic : topics) {
            table = table.with(topic);
        }
        return table;
    }

    SortedMap<String, Topic> byName() {
        return byName;
    }

    SortedMap<Integer, Integer> replicasByBroker() {
        return counts.assigned();
    }

    ReplicaCounts counts() {
        return counts;
    }

    long partitions() {
        return partitions;
    }

    long nameBytes() {
        return nameBytes;
    }

    long overrideBytes() {
        return overrideBytes;
    }

    /** Of the topics that are or were mirrors. */
    long mirrorPartitions() {
        return mirrorPartitions;
    }

    /** The first topic whose name equals {@code name} if dots are taken for underscores, as in metrics. */
    Optional<String> alike(String name) {
        String plain = name.replace('.', '_');
        return dotted.ceiling(plain + "/")
                .filter(entry -> entry.getKey().startsWith(plain + "/"))
                .map(Map.Entry::getValue)
                .or(() -> Optional.of(plain).filter(byName::containsKey));
    }

    /** Adds the topic, or replaces the one of its name. */
    TopicTable with(Topic topic) {
        String name = topic.name();
        Topic old = byName.get(name);
        if (old == null) {
            return new TopicTable(
                    byName.with(name, topic),
                    name.contains(".") ? dotted.with(dottedKey(name), name) : dotted,
                    counts.after(PersistentSortedMap.empty(), topic.partitions()),
                    partitions + topic.partitions().size(),
                    nameBytes + ClusterUsage.nameBytes(name),
                    overrideBytes + ClusterUsage.overrideBytes(topic.configs()),
                    mirrorPartitions + mirrorPartitionsOf(topic));
        }
        return new TopicTable(
                byName.with(name, topic),
                dotted,
                counts.after(old.partitions(), topic.partitions()),
                partitions + topic.partitions().size() - old.partitions().size(),
                nameBytes,
                overrideBytes + ClusterUsage.overrideBytes(topic.configs()) - ClusterUsage.overrideBytes(old.configs()),
                mirrorPartitions + mirrorPartitionsOf(topic) - mirrorPartitionsOf(old));
    }

    /** @param name of a topic that is in the table */
    TopicTable without(String name) {
        Topic old = Objects.requireNonNull(byName.get(name));
        return new TopicTable(
                byName.without(name),
                dotted.without(dottedKey(name)),
                counts.after(old.partitions(), PersistentSortedMap.empty()),
                partitions - old.partitions().size(),
                nameBytes - ClusterUsage.nameBytes(name),
                overrideBytes - ClusterUsage.overrideBytes(old.configs()),
                mirrorPartitions - mirrorPartitionsOf(old));
    }

    private static int mirrorPartitionsOf(Topic topic) {
        return topic.mirror().mode() == MirrorState.Mode.NONE
                ? 0
                : topic.partitions().size();
    }

    /** Sorts names that are alike next to each other; no name contains a slash. */
    private static String dottedKey(String name) {
        return name.replace('.', '_') + "/" + name;
    }
}
