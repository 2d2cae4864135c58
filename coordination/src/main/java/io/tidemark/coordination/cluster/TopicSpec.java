package io.tidemark.coordination.cluster;

import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * A topic that somebody wants.
 *
 * @param partitions how many, 0 for the default
 * @param replicationFactor replicas of each, 0 for the default
 * @param configs overrides of the brokers' defaults
 * @param assignment for each partition its brokers, in place of both numbers; empty if the controller is to choose
 */
public record TopicSpec(
        String name,
        int partitions,
        int replicationFactor,
        SortedMap<String, String> configs,
        List<List<Integer>> assignment) {
    public TopicSpec {
        configs = Collections.unmodifiableSortedMap(new TreeMap<>(configs));
        assignment = assignment.stream().map(List::copyOf).toList();
    }

    /** One whose brokers the controller chooses. */
    public TopicSpec(String name, int partitions, int replicationFactor, SortedMap<String, String> configs) {
        this(name, partitions, replicationFactor, configs, List.of());
    }
}
