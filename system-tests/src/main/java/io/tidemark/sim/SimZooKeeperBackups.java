package io.tidemark.sim;

import io.tidemark.coordination.zookeeper.RestoreNodes;
import io.tidemark.coordination.zookeeper.ZkNode;
import io.tidemark.coordination.zookeeper.ZkPaths;
import io.tidemark.coordination.zookeeper.ZkResult;
import io.tidemark.coordination.zookeeper.ZkStat;
import io.tidemark.coordination.zookeeper.testkit.ZkTree;
import io.tidemark.core.checkpoint.ClusterMarkFiles;
import io.tidemark.model.ClusterMark;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.SortedSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** The operator who archives ZooKeeper's data and restores it. */
public final class SimZooKeeperBackups {
    /** What a restore takes by the wall clock: more than any fault moves a process's clock. */
    private static final Duration RESTORE_TAKES = Duration.ofMinutes(1);

    private final SimCluster cluster;
    private @Nullable Runnable latest;

    public SimZooKeeperBackups(SimCluster cluster) {
        this.cluster = cluster;
    }

    /** Archives what ZooKeeper holds now. */
    public void backup() {
        latest = cluster.zooKeeper().backup();
    }

    /** Whether there is something to restore. */
    public boolean hasBackup() {
        return latest != null;
    }

    /** Restores the latest backup, and announces that as {@code zk mark-restored} does. */
    public void restoreAndAnnounce() {
        goBack();
        cluster.checks().restored(new TreeSet<>(), cluster.world().epochFloor());
        ZkTree tree = cluster.zooKeeper().tree();
        long session = tree.openSession();
        ZkResult<List<ZkStat>> written = tree.multi(
                session,
                RestoreNodes.announce(
                        ClusterMark.NONE,
                        node(ZkPaths.CONTROLLER_EPOCH),
                        node(ZkPaths.CONTROLLER),
                        node(RestoreNodes.RESTORED)));
        tree.endSession(session);
        if (!written.isOk()) {
            throw new IllegalStateException("the restore was not announced: " + written);
        }
    }

    /** Restores the latest backup, and tells nobody. */
    public void restore() {
        goBack();
        SortedSet<Integer> unaware = new TreeSet<>();
        for (SimHost host : cluster.hosts().values()) {
            String path = RestoreNodes.mark(host.id());
            ClusterMark onDisk = new ClusterMarkFiles(host.disk(), List.of(host.logDirectory())).read();
            if (onDisk.count()
                    <= RestoreNodes.decode(path, node(path)).orThrow().count()) {
                unaware.add(host.id());
            }
        }
        cluster.checks().restored(unaware, cluster.world().epochFloor());
    }

    private void goBack() {
        cluster.world().note("restore ZooKeeper from its backup");
        cluster.world().clock().shiftWall(RESTORE_TAKES);
        Objects.requireNonNull(latest).run();
    }

    private @Nullable ZkNode node(String path) {
        return cluster.zooKeeper().tree().get(path).value();
    }
}
