package io.tidemark.model;

import java.util.List;

/**
 * The replicas that a partition should have, whatever it has or is moving to now.
 *
 * @param replicas in order of preference; empty cancels the partition's move
 */
public record PartitionTarget(TopicPartition partition, List<Integer> replicas) {
    public PartitionTarget {
        replicas = List.copyOf(replicas);
    }
}
