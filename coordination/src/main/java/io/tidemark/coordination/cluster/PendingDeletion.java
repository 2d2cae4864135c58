package io.tidemark.coordination.cluster;

import io.tidemark.model.ClusterUpdate.DeletedTopic;
import java.util.Collections;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * A deleted topic of which brokers that were down still hold copies. It outlives the topic's nodes and does not occupy the name.
 *
 * @param brokers that have not confirmed the deletion yet
 * @param version of its ZooKeeper node
 */
public record PendingDeletion(DeletedTopic topic, SortedSet<Integer> brokers, int version) {
    /** A controller lists their nodes in one ZooKeeper response of at most 1 MiB, in which each takes 36 bytes. */
    public static final int LIMIT = 20_000;

    public PendingDeletion {
        brokers = Collections.unmodifiableSortedSet(new TreeSet<>(brokers));
    }
}
