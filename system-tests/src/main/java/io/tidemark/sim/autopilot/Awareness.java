package io.tidemark.sim.autopilot;

import io.tidemark.coordination.zookeeper.ZkPaths;
import io.tidemark.sim.SimCluster;
import io.tidemark.sim.SimHost;
import io.tidemark.sim.SimProcess;
import io.tidemark.sim.plan.ProcessFault;
import io.tidemark.sim.plan.SimFault;
import io.tidemark.sim.plan.ZooKeeperFault;
import java.util.concurrent.TimeUnit;

/**
 * Up to when the controller must have seen ZooKeeper's writes and acted on them. That is 100 ms ago, unless the plan's faults can hold it
 * up or no controller is in office. Times are the world's, in milliseconds.
 */
final class Awareness {
    private static final int REACTION_MS = 100;

    private final SimCluster cluster;
    private long hinderedUntilMs;
    private long untilMs;

    Awareness(SimCluster cluster) {
        this.cluster = cluster;
        this.hinderedUntilMs = nowMs();
        this.untilMs = nowMs();
    }

    long nowMs() {
        return TimeUnit.NANOSECONDS.toMillis(cluster.world().clock().monotonicNs());
    }

    long untilMs() {
        return untilMs;
    }

    /** Whether the controller can act now. */
    boolean isCurrent() {
        return nowMs() - REACTION_MS >= hinderedUntilMs;
    }

    void before(SimFault fault) {
        if (fault instanceof ProcessFault.Pause || fault instanceof ProcessFault.Hang) {
            hinder(fault.lastsMs());
        } else if (fault instanceof ZooKeeperFault) {
            // Its client may take a session to connect again.
            hinder(fault.lastsMs() + cluster.settings().sessionTimeout().toMillis());
        }
    }

    void advance(Stored stored) {
        if (!cluster.zooKeeper().tree().get(ZkPaths.CONTROLLER).isOk()
                || cluster.hosts().values().stream().noneMatch(host -> isInOffice(host, stored))) {
            hinder(0);
        } else if (isCurrent()) {
            untilMs = nowMs() - REACTION_MS;
        }
    }

    private void hinder(long forMs) {
        hinderedUntilMs = Math.max(hinderedUntilMs, nowMs() + forMs);
    }

    /** It has loaded its state once it has pushed to itself. */
    private boolean isInOffice(SimHost host, Stored stored) {
        SimProcess process = host.process();
        return process != null
                && process.metadata().view().controllerId() == host.id()
                && process.metadata().view().controllerEpoch() == stored.controllerEpoch()
                && !stored.isDown(host.id())
                && !cluster.isStopping(host.id());
    }
}
