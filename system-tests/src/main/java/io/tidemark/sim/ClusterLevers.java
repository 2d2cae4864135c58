package io.tidemark.sim;

import io.tidemark.coordination.cluster.ClusterEvent;
import io.tidemark.coordination.zookeeper.Decoded;
import io.tidemark.coordination.zookeeper.ZkCodec;
import io.tidemark.coordination.zookeeper.ZkContent.Controller;
import io.tidemark.coordination.zookeeper.ZkNode;
import io.tidemark.coordination.zookeeper.ZkPaths;
import io.tidemark.model.ElectionType;
import io.tidemark.model.Movement;
import io.tidemark.model.PartitionState;
import io.tidemark.model.TopicPartition;
import java.time.Duration;
import java.util.OptionalInt;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * What plans do to a cluster beside the faults that {@link SimCluster} has as methods. What lasts is ended by the task that comes
 * back; ending it changes nothing for a process that was started since.
 */
public final class ClusterLevers {
    private final SimCluster cluster;
    private final NodeReader<Decoded<Controller>> controllers =
            new NodeReader<>((path, text) -> ZkCodec.decodeController(text));
    private @Nullable PartitionState shown;

    public ClusterLevers(SimCluster cluster) {
        this.cluster = cluster;
    }

    /** The controller as ZooKeeper has it, dead or alive. */
    public OptionalInt controller() {
        ZkNode node = cluster.zooKeeper().tree().get(ZkPaths.CONTROLLER).value();
        Controller known = node == null
                ? null
                : controllers.read(ZkPaths.CONTROLLER, node.data()).value();
        return known == null ? OptionalInt.empty() : OptionalInt.of(known.brokerId());
    }

    /** Stops the broker's process in its tracks. */
    public Runnable pause(int id) {
        cluster.pause(id);
        return whileItLives(id, process -> {
            if (process.threads().isPaused()) {
                cluster.resume(id);
            }
        });
    }

    /** Cuts the broker off from ZooKeeper. What it sends meanwhile arrives when the cut ends, even if it has died since. */
    public Runnable cutFromZooKeeper(int id) {
        cluster.cutFromZooKeeper(id);
        SimProcess struck = process(id);
        return struck == null ? () -> {} : () -> healZooKeeper(id, struck);
    }

    /** Cuts the way back from ZooKeeper to the broker. */
    public Runnable cutZooKeeperReplies(int id) {
        SimProcess process = process(id);
        if (process != null) {
            cluster.world().note("cut ZooKeeper's replies to broker " + id);
            process.zooKeeper().cutReplies();
        }
        return whileItLives(id, living -> healZooKeeper(id, living));
    }

    private void healZooKeeper(int id, SimProcess process) {
        cluster.world().note("broker " + id + " reaches ZooKeeper again");
        process.zooKeeper().heal();
    }

    /** Makes the clock of the broker's process faster, or slower. */
    public Runnable driftClock(int id, int ppm) {
        cluster.driftClock(id, ppm);
        return whileItLives(id, process -> cluster.driftClock(id, 0));
    }

    /** Moves the hand of the wall clock of the broker's process. */
    public void jumpWallClock(int id, int byMs) {
        SimProcess process = process(id);
        if (process != null) {
            cluster.world().note("the wall clock of broker " + id + " jumps by " + byMs + " ms");
            process.threads().jumpWall(Duration.ofMillis(byMs));
        }
    }

    /** Ends the sessions of all brokers. */
    public void expireAllSessions() {
        cluster.brokerIds().forEach(cluster::expireSession);
    }

    /** Kills the ensemble; it comes back with its data. */
    public Runnable stopZooKeeper() {
        cluster.world().note("stop ZooKeeper");
        cluster.zooKeeper().stop();
        return () -> {
            cluster.world().note("start ZooKeeper");
            cluster.zooKeeper().start();
        };
    }

    /** Stops the ensemble in its tracks. */
    public Runnable pauseZooKeeper() {
        cluster.world().note("pause ZooKeeper");
        cluster.zooKeeper().pause();
        return () -> {
            cluster.world().note("resume ZooKeeper");
            cluster.zooKeeper().resume();
        };
    }

    /** Holds messages of one kind on one link. */
    public Runnable hold(MessageKind kind, int from, int to) {
        cluster.world().note("hold " + kind.text() + " " + from + " -> " + to);
        MessageGate gate = cluster.network().hold(kind, from, to);
        return () -> {
            cluster.world().note("release " + kind.text() + " " + from + " -> " + to);
            gate.release();
        };
    }

    /** Asks for another minimum of in-sync replicas. */
    public void minInsyncReplicas(int replicas) {
        configure("min.insync.replicas", Integer.toString(replicas));
    }

    /** Lets the controller elect any replica of the main topic when none that has all records is left. */
    public void allowUnclean() {
        cluster.checks().allowUnclean(SimCluster.PARTITION.topic());
        configure("unclean.leader.election.enable", "true");
    }

    /** Asks for such an election once. */
    public void electUnclean() {
        SortedSet<TopicPartition> all = new TreeSet<>(cluster.checks().partitions());
        all.removeIf(partition -> !partition.topic().equals(SimCluster.PARTITION.topic()));
        all.forEach(cluster.checks()::uncleanRequested);
        cluster.ask(token ->
                new ClusterEvent.ElectionRequested(token, ElectionType.UNCLEAN, all, ClusterEvent.Effect.APPLIED));
    }

    private void configure(String key, String value) {
        cluster.world().note("set " + key + " to " + value);
        SortedMap<String, String> configs = new TreeMap<>();
        configs.put(key, value);
        cluster.ask(token -> new ClusterEvent.TopicConfigsRequested(token, SimCluster.PARTITION.topic(), configs));
    }

    /** From now on the trace tells each state of the partition that is written to ZooKeeper. */
    public void showStates() {
        cluster.world().afterEach(this::noteState);
    }

    private void noteState() {
        PartitionState state = cluster.checks().recorded(SimCluster.PARTITION);
        if (state != null && !state.equals(shown)) {
            boolean moves = shown != null
                    && !(shown.movement().equals(state.movement())
                            && shown.replicas().equals(state.replicas()));
            shown = state;
            cluster.world()
                    .note("recorded: " + leader(state) + " in epoch " + state.leaderEpoch() + ", in sync " + state.isr()
                            + ", eligible " + state.eligible() + ", minimum " + state.effectiveMinIsr()
                            + (moves ? replicas(state) : ""));
        }
    }

    private static String replicas(PartitionState state) {
        Movement movement = state.movement();
        return "; replicas " + state.replicas()
                + (movement.isUnderWay()
                        ? ", adding " + movement.adding() + ", removing " + movement.removing()
                        : ", to delete " + movement.deleting());
    }

    private static String leader(PartitionState state) {
        return state.hasLeader() ? "leader " + state.leader() : "no leader";
    }

    private @Nullable SimProcess process(int id) {
        SimHost host = cluster.hosts().get(id);
        return host == null ? null : host.occupant();
    }

    // The process itself is meant: another life of the broker is another process.
    @SuppressWarnings("ReferenceEquality")
    private Runnable whileItLives(int id, Consumer<SimProcess> end) {
        SimProcess struck = process(id);
        if (struck == null) {
            return () -> {};
        }
        return () -> {
            if (process(id) == struck) {
                end.accept(struck);
            }
        };
    }
}
