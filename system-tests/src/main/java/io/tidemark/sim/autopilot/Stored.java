package io.tidemark.sim.autopilot;

import io.tidemark.coordination.cluster.RestoreFence;
import io.tidemark.coordination.zookeeper.ZkCodec;
import io.tidemark.coordination.zookeeper.ZkNode;
import io.tidemark.coordination.zookeeper.ZkPaths;
import io.tidemark.coordination.zookeeper.testkit.ZkTree;
import io.tidemark.model.AutopilotStatus.Duty;
import io.tidemark.model.AutopilotStatus.Mode;
import io.tidemark.model.BrokerPolicy;
import io.tidemark.model.BrokerRegistration;
import io.tidemark.model.PartitionState;
import io.tidemark.model.TopicPartition;
import io.tidemark.sim.SimCluster;
import io.tidemark.sim.check.StoredMove;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/** What ZooKeeper holds at one time about brokers, partitions and moves. The checks compare two of these. Immutable. */
record Stored(
        int controllerEpoch,
        BrokerPolicy policy,
        SortedMap<Integer, BrokerRegistration> brokers,
        SortedMap<TopicPartition, PartitionState> states,
        SortedMap<String, List<StoredMove>> reassignments) {
    static final Stored NOTHING = new Stored(-1, BrokerPolicy.NONE, new TreeMap<>(), new TreeMap<>(), new TreeMap<>());

    Mode mode() {
        return AutopilotSwitch.modeOf(policy);
    }

    boolean isDown(int brokerId) {
        return !brokers.containsKey(brokerId);
    }

    boolean isDrained(int brokerId) {
        return policy.drained().contains(brokerId);
    }

    boolean waitsForRestore() {
        return states.values().stream().anyMatch(RestoreFence::isFenced);
    }

    /** The brokers that have replicas, not counting those that are being added. */
    Stream<Integer> holders() {
        return states.values().stream()
                .flatMap(state -> state.replicas().stream().limit(state.replicationFactor()))
                .distinct();
    }

    Stream<StoredMove> moves() {
        return reassignments.values().stream().flatMap(List::stream);
    }

    Stream<StoredMove> openMoves() {
        return moves().filter(StoredMove::isOpen);
    }

    Stream<Integer> beingRebuilt() {
        return openMoves().filter(move -> move.isOf(Duty.REBUILD)).flatMap(move -> move.move().removing().stream());
    }

    Optional<StoredMove> openMove(TopicPartition partition) {
        return openMoves().filter(move -> move.partition().equals(partition)).findFirst();
    }

    /** Reads those nodes again. */
    Stored after(Collection<String> paths, SimCluster cluster) {
        ZkTree tree = cluster.zooKeeper().tree();
        int epoch = controllerEpoch;
        BrokerPolicy decided = policy;
        SortedMap<Integer, BrokerRegistration> registered = new TreeMap<>(brokers);
        SortedMap<String, List<StoredMove>> all = new TreeMap<>(reassignments);
        for (String path : paths) {
            ZkNode node = tree.get(path).value();
            String name = path.substring(path.lastIndexOf('/') + 1);
            if (node != null && path.equals(ZkPaths.CONTROLLER_EPOCH)) {
                epoch = ZkCodec.decodeControllerEpoch(node.data()).orThrow();
            } else if (node != null && path.equals(ZkPaths.BROKER_POLICY)) {
                decided = ZkCodec.decodeBrokerPolicy(node.data()).orThrow();
            } else if (path.equals(ZkPaths.BROKER_IDS + "/" + name)
                    && ZkPaths.number(name).isPresent()) {
                registered.compute(
                        Integer.parseInt(name),
                        (id, old) -> node == null
                                ? null
                                : ZkCodec.decodeBroker(id, node).orThrow());
            } else if (path.equals(ZkPaths.REASSIGNMENTS + "/" + name)) {
                all.compute(name, (id, old) -> node == null ? null : StoredMove.read(tree, id));
            }
        }
        SortedMap<TopicPartition, PartitionState> recorded = new TreeMap<>();
        cluster.checks()
                .partitions()
                .forEach(each -> recorded.put(
                        each, Objects.requireNonNull(cluster.checks().recorded(each))));
        return new Stored(epoch, decided, registered, recorded, all);
    }
}
