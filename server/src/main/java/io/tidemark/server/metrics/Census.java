package io.tidemark.server.metrics;

import io.tidemark.model.PartitionState;
import io.tidemark.model.TopicPartition;
import io.tidemark.model.TopicState;
import io.tidemark.replication.partition.Partition;
import io.tidemark.replication.partition.PartitionView;
import io.tidemark.server.metadata.ClusterView;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * What is counted over partitions, in one pass over this broker's replicas and one over the cluster's state: the cost of a
 * scrape. Pure.
 */
final class Census {
    /** Over this broker's replicas. */
    int replicas;

    int leaders;
    int underReplicated;
    int reassigning;
    int underMinIsr;
    int atMinIsr;
    int corrupt;
    long maxStableOffsetLag;
    final Map<TopicPartition, Long> heldBackStableOffsets = new HashMap<>();
    final Map<Path, Long> bytesByDirectory = new TreeMap<>();

    /** Over all partitions of the cluster. */
    int offlinePartitions;

    int offlineReplicas;
    int notPreferred;
    int format;

    private Census() {}

    static Census of(List<Partition> replicas, ClusterView cluster) {
        Census census = new Census();
        census.format = cluster.format();
        replicas.forEach(census::count);
        for (TopicState topic : cluster.topics().values()) {
            for (PartitionState state : topic.partitions().values()) {
                census.count(state, cluster);
            }
        }
        return census;
    }

    private void count(Partition replica) {
        replicas++;
        corrupt += replica.log().damage().isPresent() ? 1 : 0;
        bytesByDirectory.merge(replica.log().logDirectory(), replica.log().sizeBytes(), Long::sum);
        Optional<PartitionState> known = replica.state();
        if (known.isEmpty() || !replica.view().leadsIn(known.get().leaderEpoch())) {
            return;
        }
        PartitionState state = known.get();
        leaders++;
        PartitionView view = replica.view();
        long stableOffset = view.lastStableOffsetFrom(replica.tier().logStartOffset());
        maxStableOffsetLag = Math.max(maxStableOffsetLag, view.highWatermark() - stableOffset);
        // A mirror's transactions end by the markers that it copies, and nobody can abort them here.
        if (stableOffset < view.highWatermark() && !state.mirror().isMirror()) {
            heldBackStableOffsets.put(replica.partition(), stableOffset);
        }
        int inSync = state.isr().size();
        underReplicated += inSync < state.replicationFactor() ? 1 : 0;
        reassigning += state.movement().isUnderWay() ? 1 : 0;
        underMinIsr += inSync < state.effectiveMinIsr() ? 1 : 0;
        atMinIsr += inSync == state.effectiveMinIsr() ? 1 : 0;
    }

    private void count(PartitionState state, ClusterView cluster) {
        if (!state.hasLeader()) {
            offlinePartitions++;
        } else if (!state.replicas().isEmpty() && state.replicas().getFirst() != state.leader()) {
            notPreferred++;
        }
        for (int replica : state.replicas()) {
            offlineReplicas += cluster.brokers().containsKey(replica) ? 0 : 1;
        }
    }
}
