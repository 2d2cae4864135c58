package io.tidemark.coordination.controller;

import io.tidemark.coordination.controller.internal.StoredLeaders;
import io.tidemark.coordination.zookeeper.ZkSession;
import io.tidemark.model.PartitionState;
import java.util.List;

/**
 * Lets an unresponsive broker learn from ZooKeeper which leaderships it has lost. The controller's pushes may not reach it while
 * clients still do, and those would otherwise go on writing to it and waiting for records from it. Runs on the session's loop.
 */
public final class SupersededLeaders {
    private final StoredLeaders stored;
    private final Replicas replicas;
    private boolean underWay;

    /** This broker's replicas. */
    public interface Replicas {
        /** The states of the partitions that this broker takes itself to lead. Never blocks. */
        List<PartitionState> led();

        /** Ends that leadership if it can without blocking; the next check tries again. */
        void stepDown(PartitionState led);

        /** Completes the requests that wait for a role which a push has ended before it got stuck. Never blocks. */
        default void releaseWaiters() {}
    }

    SupersededLeaders(ZkSession session, Replicas replicas) {
        this.stored = new StoredLeaders(session);
        this.replicas = replicas;
    }

    /** Reads nothing while the previous check is under way. */
    void check() {
        replicas.releaseWaiters();
        if (!underWay) {
            underWay = true;
            stored.read(replicas.led(), this::compare, () -> underWay = false);
        }
    }

    private void compare(PartitionState known, PartitionState current) {
        if (current.leaderEpoch() > known.leaderEpoch()) {
            replicas.stepDown(known);
        }
    }
}
