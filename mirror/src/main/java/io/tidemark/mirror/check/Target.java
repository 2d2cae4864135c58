package io.tidemark.mirror.check;

import io.tidemark.mirror.sync.LocalAcls;
import io.tidemark.model.TopicState;
import java.util.Optional;
import java.util.SortedMap;
import java.util.function.Predicate;

/**
 * The cluster that would copy, as it is when a check begins.
 *
 * @param topicDefaults as {@link io.tidemark.mirror.sync.LocalCluster#topicDefaults}
 * @param seesTopic whether the caller may learn that name
 */
public record Target(
        String clusterId,
        SortedMap<String, TopicState> topics,
        SortedMap<String, String> topicDefaults,
        Optional<LocalAcls> acls,
        Room room,
        Predicate<String> seesTopic,
        Predicate<String> seesGroup) {
    /**
     * What the cluster can take.
     *
     * @param hasQueues whether its storage format has them
     * @param hasStore whether every live broker has one for tiered topics
     * @param brokers that take new replicas
     * @param replicationFactor its default
     * @param topics so many more, as of partitions and replicas
     */
    public record Room(
            boolean hasFormat,
            boolean hasQueues,
            boolean hasStore,
            int brokers,
            int replicationFactor,
            int partitionsPerTopic,
            long topics,
            long partitions,
            long replicas) {}
}
