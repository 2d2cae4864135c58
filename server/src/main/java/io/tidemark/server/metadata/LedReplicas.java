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
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The partitions that this broker leads, for the times in which pushes do not arrive or get stuck. The same in a broker and in the simulator. */
public final class LedReplicas implements SupersededLeaders.Replicas {
    private static final Logger LOG = LoggerFactory.getLogger(LedReplicas.class);

    private final ReplicationAssembly replication;
    private final Executor executor;

    /** Keeps tasks from piling up while the executor is blocked. */
    private final AtomicBoolean isReleaseQueued = new AtomicBoolean();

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
            executor.execute(() -> signalEnd(replica.get()));
        }
    }

    /**
     * A push signals the end of a role only after it has fenced the log, whose lock a hung append holds. A fetch session reads no partition
     * without a signal, so its consumer would get empty responses and never look for the new leader.
     */
    @Override
    public void releaseWaiters() {
        List<Partition> stuck = replication.replicas().partitions().stream()
                .filter(Partition::isBetweenRoles)
                .toList();
        if (!stuck.isEmpty() && isReleaseQueued.compareAndSet(false, true)) {
            executor.execute(() -> {
                isReleaseQueued.set(false);
                stuck.forEach(this::signalEnd);
            });
        }
    }

    private void signalEnd(Partition replica) {
        replication.local().signals().ended(replica.partition(), ErrorCode.NOT_LEADER_OR_FOLLOWER);
    }
}
