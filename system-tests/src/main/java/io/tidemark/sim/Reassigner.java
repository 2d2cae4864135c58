package io.tidemark.sim;

import io.tidemark.coordination.cluster.ClusterEvent;
import io.tidemark.coordination.cluster.ClusterEvent.Effect;
import io.tidemark.coordination.zookeeper.ZkCodec;
import io.tidemark.coordination.zookeeper.ZkNode;
import io.tidemark.coordination.zookeeper.ZkPaths;
import io.tidemark.coordination.zookeeper.testkit.ZkTree;
import io.tidemark.core.log.LogDirectories;
import io.tidemark.model.Movement;
import io.tidemark.model.PartitionMove;
import io.tidemark.model.PartitionState;
import io.tidemark.model.ReassignmentAction;
import io.tidemark.model.ReassignmentSpec;
import io.tidemark.model.ReassignmentStatus.State;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;

/** The operator who moves {@link SimCluster#PARTITION}, going by what ZooKeeper holds. Requests may be refused or lost. */
public final class Reassigner {
    private static final Duration LOOK_AGAIN = Duration.ofMillis(200);

    private final SimCluster cluster;
    private int asked;

    public Reassigner(SimCluster cluster) {
        this.cluster = cluster;
    }

    /** Asks for a move from where the partition is now. */
    public void reassign(List<Integer> to, long bytesPerSecond) {
        PartitionState state = recorded();
        PartitionMove move =
                new PartitionMove(state.topicId(), state.partition(), state.partitionEpoch(), state.replicas(), to);
        ReassignmentSpec spec = new ReassignmentSpec("move-" + ++asked, "sim", bytesPerSecond, 1, List.of(move));
        long nowMs = cluster.world().clock().wallMs();
        cluster.ask(token -> new ClusterEvent.ReassignmentRequested(token, spec, nowMs, Effect.APPLIED));
    }

    /** Asks this of every reassignment that has not ended. */
    public void alter(ReassignmentAction action) {
        for (String id : underWay().keySet()) {
            cluster.ask(token -> new ClusterEvent.ReassignmentAltered(token, id, action, Effect.APPLIED));
        }
    }

    /** From now on resumes whatever is paused, and helps in no other way. */
    public void keepResuming() {
        if (asked == 0) {
            return;
        }
        if (underWay().containsValue(State.PAUSED) || underWay().containsValue(State.HARD_PAUSED)) {
            alter(new ReassignmentAction.Resume());
        }
        var unused = cluster.world().scheduler().schedule(LOOK_AGAIN, this::keepResuming);
    }

    /** Whether all reassignments have ended, and no running broker has a throttle or a copy that was taken away from it. */
    public boolean isDone() {
        PartitionState state = recorded();
        return state.movement().equals(Movement.NONE)
                && cluster.hosts().values().stream().noneMatch(host -> hasLeftovers(host, state))
                && underWay().isEmpty();
    }

    private static boolean hasLeftovers(SimHost host, PartitionState state) {
        SimProcess process = host.process();
        LogDirectories logs = process == null ? null : process.logs();
        if (process == null || logs == null) {
            return false;
        }
        return process.replication().throttle().bytesPerSecond() != 0
                || (!state.isReplica(host.id()) && logs.find(state.partition()).isPresent());
    }

    private PartitionState recorded() {
        return Objects.requireNonNull(cluster.checks().recorded(SimCluster.PARTITION));
    }

    private SortedMap<String, State> underWay() {
        ZkTree tree = cluster.zooKeeper().tree();
        SortedMap<String, State> states = new TreeMap<>();
        for (String id :
                Objects.requireNonNull(tree.children(ZkPaths.REASSIGNMENTS).value())) {
            ZkNode node =
                    Objects.requireNonNull(tree.get(ZkPaths.reassignment(id)).value());
            states.put(id, ZkCodec.decodeReassignment(id, node.data()).orThrow().state());
        }
        states.values().removeIf(State::hasEnded);
        return states;
    }
}
