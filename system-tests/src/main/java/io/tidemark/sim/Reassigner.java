package io.tidemark.sim;

import io.tidemark.coordination.cluster.Answer;
import io.tidemark.coordination.cluster.ClusterEvent;
import io.tidemark.coordination.cluster.ClusterEvent.Effect;
import io.tidemark.coordination.zookeeper.ZkCodec;
import io.tidemark.coordination.zookeeper.ZkNode;
import io.tidemark.coordination.zookeeper.ZkPaths;
import io.tidemark.coordination.zookeeper.testkit.ZkTree;
import io.tidemark.core.log.LogDirectories;
import io.tidemark.model.BrokerAction;
import io.tidemark.model.ElectionType;
import io.tidemark.model.Movement;
import io.tidemark.model.PartitionMove;
import io.tidemark.model.PartitionState;
import io.tidemark.model.ReassignmentAction;
import io.tidemark.model.ReassignmentSpec;
import io.tidemark.model.ReassignmentStatus.State;
import io.tidemark.model.TopicPartition;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** The operator who moves replicas and leaders, going by what ZooKeeper holds. Requests may be refused or lost. */
public final class Reassigner {
    private static final Duration LOOK_AGAIN = Duration.ofMillis(200);
    private static final Duration UNDRAINED_WITHIN = Duration.ofSeconds(30);

    private final SimCluster cluster;
    private final NodeReader<State> reassignments = new NodeReader<>(
            (id, text) -> ZkCodec.decodeReassignment(id, text).orThrow().state());
    private final Listener listener;
    private final SortedSet<Integer> everDrained = new TreeSet<>();
    private int asked;

    /** Told before each request; returns who gets the controller's responses. */
    public interface Listener {
        Listener NONE = new Listener() {};

        default Consumer<Answer> onStart(ReassignmentSpec spec) {
            return response -> {};
        }

        default Consumer<Answer> onAlter(String id, ReassignmentAction action) {
            return response -> {};
        }
    }

    public Reassigner(SimCluster cluster) {
        this(cluster, Listener.NONE);
    }

    public Reassigner(SimCluster cluster, Listener listener) {
        this.listener = listener;
        this.cluster = cluster;
    }

    /** Asks for a move of {@link SimCluster#PARTITION} from where it is now. */
    public void reassign(List<Integer> to, long bytesPerSecond) {
        start(ofTopic().limit(1), to, bytesPerSecond);
    }

    /** Asks for moves of all partitions, one at a time. */
    public void reassignAll(List<Integer> to, long bytesPerSecond) {
        start(recorded(), to, bytesPerSecond);
    }

    private void start(Stream<PartitionState> states, List<Integer> to, long bytesPerSecond) {
        List<PartitionMove> moves = states.map(state -> new PartitionMove(
                        state.topicId(),
                        state.partition(),
                        state.partitionEpoch(),
                        state.replicas().subList(0, state.replicationFactor()),
                        to))
                .toList();
        ReassignmentSpec spec = new ReassignmentSpec("move-" + ++asked, "sim", bytesPerSecond, 1, moves);
        long nowMs = cluster.world().clock().wallMs();
        cluster.ask(
                token -> new ClusterEvent.ReassignmentRequested(token, spec, nowMs, Effect.APPLIED),
                listener.onStart(spec));
    }

    /** Asks this of every reassignment that has not ended. */
    public void alter(ReassignmentAction action) {
        for (String id : underWay().keySet()) {
            cluster.ask(
                    token -> new ClusterEvent.ReassignmentAltered(token, id, action, Effect.APPLIED),
                    listener.onAlter(id, action));
        }
    }

    /** Drains or undrains a broker. */
    public void alterBroker(int brokerId, BrokerAction action) {
        everDrained.add(brokerId);
        cluster.ask(token -> new ClusterEvent.BrokerAltered(token, brokerId, action, Effect.APPLIED));
    }

    /** Ends every drain that was asked for. */
    public void undrainAll() {
        List.copyOf(everDrained).forEach(id -> alterBroker(id, BrokerAction.UNDRAIN));
    }

    /** Asks once to end each drain that a running broker knows of. Returns whether there was any. */
    public boolean undrainKnown() {
        List<Integer> drained = cluster.hosts().values().stream()
                .map(SimHost::process)
                .filter(Objects::nonNull)
                .flatMap(process -> process.metadata().view().policy().drained().stream())
                .distinct()
                .toList();
        drained.forEach(id -> alterBroker(id, BrokerAction.UNDRAIN));
        return !drained.isEmpty();
    }

    /** For a healed cluster. A plan can leave brokers drained, and those take over nothing. Lets time pass only then. */
    public void endDrains() {
        for (long left = UNDRAINED_WITHIN.dividedBy(LOOK_AGAIN); undrainKnown(); left--) {
            if (left == 0) {
                throw new IllegalStateException("a drain cannot be ended");
            }
            cluster.run(LOOK_AGAIN);
        }
    }

    /** Asks for one more partition. No client writes to it. */
    public void addPartition() {
        int total = (int) ofTopic().count() + 1;
        cluster.ask(token -> new ClusterEvent.PartitionsRequested(
                token, SimCluster.PARTITION.topic(), total, List.of(), Effect.APPLIED));
    }

    /** Asks for preferred leaders everywhere. */
    public void electPreferred() {
        SortedSet<TopicPartition> all =
                new TreeSet<>(recorded().map(PartitionState::partition).toList());
        cluster.ask(token -> new ClusterEvent.ElectionRequested(token, ElectionType.PREFERRED, all, Effect.APPLIED));
    }

    /** Ends the latest term that a broker has heard of. */
    public void resignController() {
        cluster.hosts().values().stream()
                .map(SimHost::process)
                .filter(Objects::nonNull)
                .mapToInt(process -> process.metadata().view().controllerEpoch())
                .max()
                .ifPresent(epoch -> cluster.ask(token -> new ClusterEvent.ResignationRequested(token, epoch)));
    }

    /** From now on resumes whatever is paused, ends the drains that moves may wait for, and helps in no other way. */
    public void keepResuming() {
        if (asked == 0) {
            return;
        }
        if (underWay().containsValue(State.PAUSED) || underWay().containsValue(State.HARD_PAUSED)) {
            alter(new ReassignmentAction.Resume());
        }
        if (!underWay().isEmpty()) {
            undrainAll();
        }
        var _ = cluster.world().scheduler().schedule(LOOK_AGAIN, this::keepResuming);
    }

    /** Whether all reassignments have ended, and no running broker has a throttle or a copy that was taken away from it. */
    public boolean isDone() {
        return recorded()
                        .allMatch(state -> state.movement().equals(Movement.NONE)
                                && cluster.hosts().values().stream().noneMatch(host -> hasLeftovers(host, state)))
                && underWay().isEmpty();
    }

    private boolean hasLeftovers(SimHost host, PartitionState state) {
        SimProcess process = host.process();
        LogDirectories logs = process == null ? null : process.logs();
        if (process == null || logs == null) {
            return false;
        }
        // A restore of ZooKeeper keeps the copies that it does not assign.
        return process.replication().throttle().bytesPerSecond() != 0
                || (!state.isReplica(host.id())
                        && logs.find(state.partition()).isPresent()
                        && !cluster.checks().durability().wasRestored());
    }

    private Stream<PartitionState> recorded() {
        return cluster.checks().partitions().stream()
                .map(cluster.checks()::recorded)
                .filter(Objects::nonNull);
    }

    private Stream<PartitionState> ofTopic() {
        return Stream.iterate(0, number -> number + 1)
                .map(number -> cluster.checks().recorded(new TopicPartition(SimCluster.PARTITION.topic(), number)))
                .takeWhile(Objects::nonNull);
    }

    private SortedMap<String, State> underWay() {
        ZkTree tree = cluster.zooKeeper().tree();
        SortedMap<String, State> states = new TreeMap<>();
        for (String id :
                Objects.requireNonNull(tree.children(ZkPaths.REASSIGNMENTS).value())) {
            ZkNode node =
                    Objects.requireNonNull(tree.get(ZkPaths.reassignment(id)).value());
            states.put(id, reassignments.read(id, node.data()));
        }
        states.values().removeIf(State::hasEnded);
        return states;
    }
}
