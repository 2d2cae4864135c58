package io.tidemark.sim;

import io.tidemark.coordination.zookeeper.RestoreNodes;
import io.tidemark.coordination.zookeeper.ZkNode;
import io.tidemark.coordination.zookeeper.ZkOp;
import io.tidemark.coordination.zookeeper.ZkPaths;
import io.tidemark.coordination.zookeeper.ZkResult;
import io.tidemark.coordination.zookeeper.ZkStat;
import io.tidemark.coordination.zookeeper.testkit.ZkTree;
import io.tidemark.model.ClusterMark;
import io.tidemark.model.PartitionState;
import io.tidemark.sim.check.ProducerIdsOnce;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** The operator who archives ZooKeeper's data and restores it. */
public final class SimZooKeeperBackups {
    /** What a restore takes by the wall clock: more than any fault moves a process's clock. */
    private static final Duration RESTORE_TAKES = Duration.ofMinutes(1);

    private final SimCluster cluster;
    private final RestoreWitnesses witnesses;
    private final RestoreOperator operator;
    private @Nullable Runnable latest;
    private @Nullable RestoreCheck check;

    public SimZooKeeperBackups(SimCluster cluster) {
        this.cluster = cluster;
        this.witnesses = new RestoreWitnesses(cluster);
        this.operator = new RestoreOperator(cluster);
    }

    /** To be told of the plan's faults. */
    public RestoreWitnesses witnesses() {
        return witnesses;
    }

    /** Archives what ZooKeeper holds now. */
    public void backup() {
        if (latest == null) {
            cluster.world().afterEach(this::afterEvent);
            cluster.zooKeeper().observe(new ProducerIdsOnce(cluster.zooKeeper().tree(), witnesses::isClockRight));
        }
        witnesses.onBackup();
        latest = cluster.zooKeeper().backup();
    }

    private void afterEvent() {
        witnesses.afterEvent();
        if (check != null) {
            check.afterEvent();
        }
    }

    /** Whether there is something to restore. */
    public boolean hasBackup() {
        return latest != null;
    }

    /** Restores the latest backup, and announces that as {@code zk mark-restored} does. */
    public void restoreAndAnnounce() {
        goBack();
        announce(List.of());
    }

    /** The same, as if the clients' topic had had a retention that the operator lifted after the backup. */
    public void restoreOutdated() {
        goBack();
        announce(List.of(operator.outdateRetention()));
    }

    private void announce(List<ZkOp> edits) {
        cluster.checks().restored(cluster.world().epochFloor());
        ZkTree tree = cluster.zooKeeper().tree();
        long session = tree.openSession();
        List<ZkOp> operations = new ArrayList<>(RestoreNodes.announce(
                ClusterMark.NONE,
                node(ZkPaths.CONTROLLER_EPOCH),
                node(ZkPaths.CONTROLLER),
                node(RestoreNodes.RESTORED),
                cluster.settings().replica().rules()));
        operations.addAll(edits);
        ZkResult<List<ZkStat>> written = tree.multi(session, operations);
        tree.endSession(session);
        if (!written.isOk()) {
            throw new IllegalStateException("the restore was not announced: " + written);
        }
    }

    /** Restores the latest backup, and tells nobody. */
    public void restore() {
        goBack();
        cluster.checks().restored(cluster.world().epochFloor());
        cluster.checks().durability().unannounced(witnesses.disks().keySet());
    }

    /** Whether the operator has repeated the settings, and retention and compaction are not paused. */
    public boolean isConfirmed() {
        return operator.isDone();
    }

    private void goBack() {
        if (check == null) {
            operator.start();
        }
        cluster.world().note("restore ZooKeeper from its backup");
        cluster.world().clock().shiftWall(RESTORE_TAKES);
        PartitionState last = cluster.checks().recorded(SimCluster.PARTITION);
        int forgotten = last != null && (check == null || check.isRemembered()) ? last.controllerEpoch() : 0;
        Objects.requireNonNull(latest).run();
        witnesses.onRestore();
        check = new RestoreCheck(cluster, witnesses, forgotten);
    }

    private @Nullable ZkNode node(String path) {
        return cluster.zooKeeper().tree().get(path).value();
    }
}
