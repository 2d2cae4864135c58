package io.tidemark.model.tier;

import io.tidemark.model.TopicId;
import io.tidemark.model.tier.StoredPartition.State;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * What a bucket holds of one topic.
 *
 * @param partitions those that have objects, at least one; by number
 */
public record StoredTopic(TopicId id, List<StoredPartition> partitions) {
    public StoredTopic {
        partitions = partitions.stream()
                .sorted(Comparator.comparingInt(StoredPartition::partition))
                .toList();
    }

    /** The topics of these partitions, by name and id. */
    public static List<StoredTopic> of(Collection<StoredPartition> partitions) {
        return partitions.stream()
                .collect(Collectors.groupingBy(StoredPartition::topicId, TreeMap::new, Collectors.toList()))
                .entrySet()
                .stream()
                .map(each -> new StoredTopic(each.getKey(), each.getValue()))
                .sorted(Comparator.comparing(StoredTopic::name))
                .toList();
    }

    /** A topic without objects. */
    public static StoredTopic empty(TopicId id) {
        return new StoredTopic(id, List.of(StoredPartition.empty(id, 0)));
    }

    /** This topic with an entry for each number below the count, also where there are no objects. */
    public StoredTopic padded(int count) {
        SortedMap<Integer, StoredPartition> all = new TreeMap<>();
        IntStream.range(0, count).forEach(number -> all.put(number, StoredPartition.empty(id, number)));
        partitions.forEach(each -> all.put(each.partition(), each));
        return new StoredTopic(id, List.copyOf(all.values()));
    }

    /** That of the partition with the last upload: an idle one's manifest may be older than a change of the topic. */
    public StoredPartition.Source source() {
        return partitions.stream()
                .filter(each -> each.state() == State.STORED)
                .max(Comparator.comparingInt(StoredPartition::generation)
                        .thenComparingLong(each -> each.records().lastUploadMs()))
                .map(StoredPartition::source)
                .orElse(StoredPartition.Source.UNKNOWN);
    }

    /** Empty if no manifest has it, as after a purge. */
    public String name() {
        return source().topic();
    }

    /** The clusters that wrote the manifests; several while a restore has reached only some partitions. */
    public SortedSet<String> clusterIds() {
        return partitions.stream()
                .filter(each -> each.state() == State.STORED)
                .map(each -> each.source().clusterId())
                .collect(Collectors.toCollection(TreeSet::new));
    }

    /** Purged as soon as a purge of its newest generation has begun; else damaged if any partition is. */
    public State state() {
        int newest = generation();
        if (partitions.stream().anyMatch(each -> each.state() == State.PURGED && each.generation() == newest)) {
            return State.PURGED;
        }
        if (partitions.stream().anyMatch(each -> each.state() == State.DAMAGED)) {
            return State.DAMAGED;
        }
        return name().isEmpty() ? State.EMPTY : State.STORED;
    }

    /** Including the partitions that have no objects. */
    public int partitionCount() {
        return partitions.stream()
                .mapToInt(each -> Math.max(each.partition() + 1, each.source().partitionCount()))
                .max()
                .orElseThrow();
    }

    /** The highest of any partition. */
    public int generation() {
        return partitions.stream().mapToInt(StoredPartition::generation).max().orElseThrow();
    }

    /** The highest of any partition; -1 for none. */
    public int leaderEpoch() {
        return partitions.stream().mapToInt(StoredPartition::leaderEpoch).max().orElseThrow();
    }

    public long sizeBytes() {
        return partitions.stream().mapToLong(each -> each.records().sizeBytes()).sum();
    }

    /** -1 if unknown. */
    public long lastUploadMs() {
        return partitions.stream()
                .mapToLong(each -> each.records().lastUploadMs())
                .max()
                .orElseThrow();
    }
}
