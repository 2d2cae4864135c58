package io.tidemark.cli.tier;

import io.tidemark.model.BrokerReplicas;
import io.tidemark.model.TopicPartition;
import io.tidemark.model.tier.StoredPartition;
import io.tidemark.model.tier.TierCheck.Damage;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** How far the replicas of tiered partitions have evicted. Must be read before the bucket, whose tier ends only rise. Pure. */
final class Evictions {
    private final Map<TopicPartition, Map<Integer, BrokerReplicas.Tier>> replicas = new HashMap<>();

    Evictions(Collection<BrokerReplicas> brokers) {
        for (BrokerReplicas broker : brokers) {
            for (BrokerReplicas.Replica replica : broker.replicas()) {
                replica.tier()
                        .ifPresent(tier -> replicas.computeIfAbsent(replica.partition(), any -> new TreeMap<>())
                                .put(broker.brokerId(), tier));
            }
        }
    }

    /** The offsets of the log that a replica lacks, and the tier too; none or one. */
    List<Damage> gap(String topic, StoredPartition stored) {
        Map<Integer, BrokerReplicas.Tier> copies =
                replicas.getOrDefault(new TopicPartition(topic, stored.partition()), Map.of());
        // Each replica knows a lower bound of the log start. A trim deletes locally before the manifest follows.
        long covered = copies.values().stream()
                .mapToLong(BrokerReplicas.Tier::logStartOffset)
                .reduce(stored.records().endOffset(), Math::max);
        Optional<Map.Entry<Integer, BrokerReplicas.Tier>> furthest = copies.entrySet().stream()
                .max(Comparator.comparingLong(copy -> copy.getValue().localStartOffset()))
                .filter(copy -> copy.getValue().localStartOffset() > covered);
        return furthest.stream()
                .map(copy -> new Damage(
                        stored.topicId() + "/" + stored.partition() + "/meta/",
                        "broker " + copy.getKey() + " has evicted offsets " + covered + " to "
                                + (copy.getValue().localStartOffset() - 1) + ", which the tier lacks"))
                .toList();
    }
}
