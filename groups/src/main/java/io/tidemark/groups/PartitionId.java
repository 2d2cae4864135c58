package io.tidemark.groups;

import io.tidemark.model.TopicId;
import java.util.Collection;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/** A partition by topic id, so that it is never confused with one of a later topic of the same name. */
public record PartitionId(TopicId topic, int partition) implements Comparable<PartitionId> {
    @Override
    public int compareTo(PartitionId other) {
        int byTopic = topic.compareTo(other.topic);
        return byTopic != 0 ? byTopic : Integer.compare(partition, other.partition);
    }

    public static SortedMap<TopicId, SortedSet<Integer>> byTopic(Collection<PartitionId> partitions) {
        SortedMap<TopicId, SortedSet<Integer>> result = new TreeMap<>();
        partitions.forEach(
                p -> result.computeIfAbsent(p.topic, topic -> new TreeSet<>()).add(p.partition));
        return result;
    }

    public static SortedSet<PartitionId> flatten(SortedMap<TopicId, SortedSet<Integer>> byTopic) {
        SortedSet<PartitionId> result = new TreeSet<>();
        byTopic.forEach((topic, partitions) -> partitions.forEach(p -> result.add(new PartitionId(topic, p))));
        return result;
    }
}
