package io.tidemark.model;

import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The result of a {@link TopicAdoption}.
 *
 * @param configs all overrides that the topic has
 * @param partitions those that were adopted, in order; none if the topic had them all already
 */
public record AdoptedTopic(TopicId topicId, SortedMap<String, String> configs, List<Partition> partitions) {
    public AdoptedTopic {
        configs = Collections.unmodifiableSortedMap(new TreeMap<>(configs));
        partitions = List.copyOf(partitions);
    }

    /**
     * An adopted partition.
     *
     * @param replicas the first one leads
     * @param endOffset of the leader's log
     */
    public record Partition(int partition, List<Integer> replicas, int leaderEpoch, long endOffset) {
        public Partition {
            replicas = List.copyOf(replicas);
        }
    }
}
