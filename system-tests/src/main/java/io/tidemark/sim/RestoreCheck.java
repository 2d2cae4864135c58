package io.tidemark.sim;

import io.tidemark.coordination.cluster.RestoreFence;
import io.tidemark.coordination.zookeeper.RestoreNodes;
import io.tidemark.coordination.zookeeper.ZkNode;
import io.tidemark.coordination.zookeeper.ZkPaths;
import io.tidemark.core.io.SimDisk;
import io.tidemark.model.PartitionState;
import io.tidemark.sim.check.ReplicaMirror;
import io.tidemark.sim.check.Violation;
import java.util.Objects;
import java.util.SortedMap;
import java.util.function.BooleanSupplier;

/**
 * What must follow one restore of ZooKeeper (I23):
 *
 * <pre>
 *   a witness registers                                               it is announced by then
 *   a log that is ahead is registered at the first controller's start it is announced before the first push, if no fault interferes
 *   a fenced partition gets its leader                                the controller epoch is above the forgotten ones
 * </pre>
 */
final class RestoreCheck {
    private static final String NAME = "RestoreNoticed";

    private final SimCluster cluster;
    private final SortedMap<Integer, SimDisk> witnesses;
    private final BooleanSupplier isCalm;
    private final int forgottenControllerEpoch;
    private final String restoredEpochNode;
    private boolean isAnnounced;
    private boolean hasWitnessReturned;
    private boolean hasController;
    private boolean hadLogAhead;
    private boolean wasFenced;

    /** ZooKeeper has just gone back. */
    RestoreCheck(SimCluster cluster, RestoreWitnesses uptime, int forgottenControllerEpoch) {
        this.cluster = cluster;
        this.witnesses = uptime.disks();
        this.isCalm = uptime.calmFromNow();
        this.forgottenControllerEpoch = forgottenControllerEpoch;
        this.restoredEpochNode = epochNode();
        // A process that keeps running keeps its registration too.
        witnesses.keySet().removeIf(cluster::isRunning);
    }

    /** Whether a broker has announced this restore, and nothing can have kept that from its disk. */
    boolean isRemembered() {
        return hasWitnessReturned && isCalm.getAsBoolean();
    }

    void afterEvent() {
        isAnnounced = isAnnounced
                || cluster.zooKeeper().tree().get(RestoreNodes.RESTORED).isOk();
        witnesses.forEach(this::checkWitness);
        if (!isAnnounced && isCalm.getAsBoolean()) {
            checkLogs();
        }
        PartitionState state = cluster.checks().recorded(SimCluster.PARTITION);
        if (state != null && wasFenced && state.hasLeader()) {
            onElected(state);
        }
        wasFenced = state != null && RestoreFence.isFenced(state);
    }

    private void onElected(PartitionState state) {
        if (state.controllerEpoch() <= forgottenControllerEpoch) {
            throw new Violation(
                    NAME, "I23: controller epochs had reached " + forgottenControllerEpoch + " before " + state);
        }
        // The run's producers have their ids already. This new one makes the controller give out a block.
        SimProcess leader = cluster.machine(state.leader()).process();
        if (leader != null) {
            leader.broker().producerIds().allocate(id -> {});
        }
    }

    private void checkWitness(int id, SimDisk disk) {
        if (cluster.machine(id).disk().equals(disk) && isRegistered(id)) {
            if (!hasWitnessReturned) {
                cluster.checks().durability().witnessRuns();
            }
            hasWitnessReturned = true;
            if (!isAnnounced) {
                throw new Violation(
                        NAME,
                        "I23: broker " + id + " ran after the backup, and registers without announcing the restore");
            }
        }
    }

    private void checkLogs() {
        if (!hasController && !epochNode().equals(restoredEpochNode)) {
            hasController = true;
            hadLogAhead = cluster.checks().partitions().stream()
                    .flatMap(partition -> cluster.checks().mirrors().of(partition).stream())
                    .anyMatch(replica -> isRegistered(replica.brokerId()) && isAhead(replica));
        }
        if (hadLogAhead && cluster.leader().isPresent()) {
            throw new Violation(NAME, "I23: a leader is elected although a live replica is ahead of ZooKeeper");
        }
    }

    private boolean isAhead(ReplicaMirror replica) {
        PartitionState state = Objects.requireNonNull(cluster.checks().recorded(replica.partition()));
        return state.inIsr(replica.brokerId())
                && !state.mirror().isMirror()
                && replica.batches().stream().anyMatch(batch -> batch.epoch() > state.leaderEpoch());
    }

    private boolean isRegistered(int id) {
        SimProcess process = cluster.machine(id).process();
        return process != null && process.broker().epoch().isRegistered();
    }

    private String epochNode() {
        ZkNode node = cluster.zooKeeper().tree().get(ZkPaths.CONTROLLER_EPOCH).value();
        return node == null ? "" : node.data();
    }
}
