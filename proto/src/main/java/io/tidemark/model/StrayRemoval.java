package io.tidemark.model;

import java.util.Collections;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * Which stray replicas of one broker to delete.
 *
 * @param partitions numbers; empty for all
 */
public record StrayRemoval(int brokerId, String topic, TopicId topicId, SortedSet<Integer> partitions) {
    public StrayRemoval {
        partitions = Collections.unmodifiableSortedSet(new TreeSet<>(partitions));
    }

    /** Whether that replica is among them. */
    public boolean selects(StrayReplica stray) {
        return stray.topicId().equals(Optional.of(topicId))
                && stray.isOf(topic)
                && (partitions.isEmpty()
                        || partitions.contains(stray.partition().partition()));
    }
}
