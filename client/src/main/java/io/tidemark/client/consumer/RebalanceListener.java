package io.tidemark.client.consumer;

import io.tidemark.model.TopicPartition;
import java.util.SortedSet;

/**
 * Learns how a consumer's partitions change. Its methods run on the application's thread, inside {@link Consumer#poll}, {@link
 * Consumer#unsubscribe} or {@link Consumer#close}, which throw what it throws. Each gets the change, which is never empty.
 */
public interface RebalanceListener {
    /** No record of these partitions has been returned yet. It may seek. */
    default void onAssigned(SortedSet<TopicPartition> partitions) {}

    /** No more records of these partitions are returned. It may commit: they get another owner only afterwards. */
    default void onRevoked(SortedSet<TopicPartition> partitions) {}

    /** These partitions may have another owner already, and cannot be committed. */
    default void onLost(SortedSet<TopicPartition> partitions) {}
}
