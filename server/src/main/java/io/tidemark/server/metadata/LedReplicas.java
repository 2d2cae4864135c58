package io.tidemark.server.metadata;

import io.tidemark.coordination.controller.SupersededLeaders;
import io.tidemark.model.ErrorCode;
import io.tidemark.model.PartitionState;
import io.tidemark.replication.ReplicationAssembly;
import io.tidemark.replication.internal.tier.TierTerm;
import io.tidemark.replication.partition.Partition;
import io.tidemark.replication.partition.PartitionView;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executor;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The partitions that this broker leads, for the times in which pushes do not arrive. The same in a broker and in the simulator. */
public final class LedReplicas implements SupersededLeaders.Replicas {
    private static final Logger LOG = LoggerFactory.getLogger(LedReplicas.class);

    private final ReplicationAssembly replication;
    private final Executor executor;

    /** @param executor completes the waiting requests, which may read other logs and so block on a hung disk */
    public LedReplicas(ReplicationAssembly replication, Executor executor) {
        this.replication = replication;
        this.executor = executor;
    }

    @Override
    public List<PartitionState> led() {
        return replication.replicas().partitions().stream()
                .filter(partition -> partition.view().role() == PartitionView.Role.LEADER
                        || partition.tier().term().filter(TierTerm::isLeader).isPresent())
                .flatMap(partition -> partition.state().stream())
                .toList();
    }

    @Override
    public void stepDown(PartitionState led) {
        Optional<Partition> replica = replication
                .replicas()
                .find(led.partition())
                .filter(found -> found.topicId().equals(led.topicId()));
        if (replica.isPresent() && replica.get().stepDown(led.leaderEpoch())) {
            LOG.info("{}: stepping down, leader epoch {} is over", led.partition(), led.leaderEpoch());
            executor.execute(
                    () -> replication.local().signals().ended(led.partition(), ErrorCode.NOT_LEADER_OR_FOLLOWER));
        }
    }
}
