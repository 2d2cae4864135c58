package io.tidemark.server.metadata;

import io.tidemark.model.ClusterUpdate;
import io.tidemark.model.PartitionState;
import io.tidemark.model.TopicPartition;
import io.tidemark.model.TopicState;
import io.tidemark.replication.partition.Partition;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The partitions that the controller has given to this broker to lead and that take no writes here: the replica refused the role,
 * or its log has batches of a later epoch than the state's. The broker reports them as having no leader. Confined to the loop of
 * pushes.
 */
public final class RefusedLeaderships {
    private static final Logger LOG = LoggerFactory.getLogger(RefusedLeaderships.class);

    private final int brokerId;
    private final MetadataCache metadata;
    private final Function<TopicPartition, Optional<Partition>> replicas;
    private final SortedSet<TopicPartition> refused = new TreeSet<>();

    public RefusedLeaderships(
            int brokerId, MetadataCache metadata, Function<TopicPartition, Optional<Partition>> replicas) {
        this.brokerId = brokerId;
        this.metadata = metadata;
        this.replicas = replicas;
    }

    /** Looks at an update that metadata and replicas have applied; returns how many partitions are refused now. */
    public int observe(ClusterUpdate update) {
        refused.removeIf(partition -> metadata.view().partition(partition).isEmpty());
        List<TopicState> corrected = new ArrayList<>();
        for (TopicState topic : update.topics()) {
            SortedMap<Integer, PartitionState> leaderless = new TreeMap<>();
            for (PartitionState state : topic.partitions().values()) {
                if (state.leader() != brokerId || takesWrites(state)) {
                    refused.remove(state.partition());
                    continue;
                }
                leaderless.put(state.partition().partition(), withoutLeader(state));
                if (refused.add(state.partition())) {
                    LOG.warn(
                            "cannot lead {} in epoch {}; if ZooKeeper was restored, run: tidemark zk mark-restored",
                            state.partition(),
                            state.leaderEpoch());
                }
            }
            if (!leaderless.isEmpty()) {
                corrected.add(new TopicState(topic.name(), topic.id(), topic.configs(), leaderless));
            }
        }
        if (!corrected.isEmpty()) {
            metadata.apply(
                    new ClusterUpdate(
                            false,
                            update.brokers(),
                            update.controllerId(),
                            corrected,
                            List.of(),
                            update.policy(),
                            update.format(),
                            update.links(),
                            update.excluded()),
                    metadata.view().controllerEpoch());
        }
        return refused.size();
    }

    /** A leader that waits for its tier counts: no push would correct the metadata when it begins to serve. */
    private boolean takesWrites(PartitionState state) {
        return replicas.apply(state.partition())
                .filter(replica -> replica.view().leadsIn(state.leaderEpoch())
                        || replica.tier().isLeaderIn(state.leaderEpoch()))
                .filter(replica -> replica.log().end().lastEpoch() <= state.leaderEpoch())
                .isPresent();
    }

    private static PartitionState withoutLeader(PartitionState state) {
        return state.toBuilder().leader(PartitionState.NO_LEADER).build();
    }
}
