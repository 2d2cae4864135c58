package io.tidemark.coordination.cluster;

import io.tidemark.model.MirrorState;
import io.tidemark.model.internal.PersistentSortedMap;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The topics that are not being deleted, with the totals that limits apply to. Immutable. A change costs in proportion to the
 * partitions that it concerns, not to the cluster.
 */
final class TopicTable {
    private static final TopicTable EMPTY = new TopicTable(
            PersistentSortedMap.empty(), PersistentSortedMap.empty(), PersistentSortedMap.empty(), 0, 0, 0, 0);

    private final PersistentSortedMap<String, Topic> byName;

    /** The names that contain a dot, by {@link #dottedKey}. */
    private final PersistentSortedMap<String, String> dotted;

    private final PersistentSortedMap<Integer, Integer> replicasByBroker;
    private final long partitions;
    private final long nameBytes;
    private final long overrideBytes;
    private final long mirrorPartitions;

    private TopicTable(
            PersistentSortedMap<String, Topic> byName,
            PersistentSortedMap<String, String> dotted,
            PersistentSortedMap<Integer, Integer> replicasByBroker,
            long partitions,
            long nameBytes,
            long overrideBytes,
            long mirrorPartitions) {
        this.byName = byName;
        this.dotted = dotted;
        this.replicasByBroker = replicasByBroker;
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
        return replicasByBroker;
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
                    recounted(PersistentSortedMap.empty(), topic.partitions()),
                    partitions + topic.partitions().size(),
                    nameBytes + ClusterUsage.nameBytes(name),
                    overrideBytes + ClusterUsage.overrideBytes(topic.configs()),
                    mirrorPartitions + mirrorPartitionsOf(topic));
        }
        return new TopicTable(
                byName.with(name, topic),
                dotted,
                recounted(old.partitions(), topic.partitions()),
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
                recounted(old.partitions(), PersistentSortedMap.empty()),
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

    private PersistentSortedMap<Integer, Integer> recounted(
            SortedMap<Integer, VersionedState> before, SortedMap<Integer, VersionedState> after) {
        SortedMap<Integer, Integer> counts = new TreeMap<>();
        PersistentSortedMap.copyOf(after).forEachDifference(PersistentSortedMap.copyOf(before), (number, old, now) -> {
            if (!replicas(old).equals(replicas(now))) {
                replicas(old).forEach(broker -> counts.merge(broker, -1, Integer::sum));
                replicas(now).forEach(broker -> counts.merge(broker, 1, Integer::sum));
            }
        });
        counts.replaceAll((broker, change) -> replicasByBroker.getOrDefault(broker, 0) + change);
        return replicasByBroker.withAll(counts);
    }

    private static List<Integer> replicas(@Nullable VersionedState partition) {
        return partition == null ? List.of() : partition.state().replicas();
    }

    /** Sorts names that are alike next to each other; no name contains a slash. */
    private static String dottedKey(String name) {
        return name.replace('.', '_') + "/" + name;
    }
}
