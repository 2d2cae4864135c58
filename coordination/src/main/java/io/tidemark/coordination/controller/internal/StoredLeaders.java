package io.tidemark.coordination.controller.internal;

import io.tidemark.coordination.zookeeper.ZkCodec;
import io.tidemark.coordination.zookeeper.ZkOp;
import io.tidemark.coordination.zookeeper.ZkPaths;
import io.tidemark.coordination.zookeeper.ZkSession;
import io.tidemark.model.PartitionState;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/** Compares the partition states that a broker knows with those in ZooKeeper. Callbacks run on the session's loop. */
public final class StoredLeaders {
    /** Keeps one response far below ZooKeeper's limit. */
    private static final int NODES_PER_READ = 100;

    /**
     * A member of ZooKeeper that is cut off from the others serves old reads for a while. A multi needs the quorum even if it changes
     * nothing, and the session's later reads then show every write that preceded it.
     */
    private static final List<ZkOp> BARRIER = List.of(new ZkOp.Check(ZkPaths.BROKERS, ZkSession.ANY_VERSION));

    private final ZkSession session;

    public StoredLeaders(ZkSession session) {
        this.session = session;
    }

    /**
     * Finds the leaderships that still held at some time after this call. One whose node cannot be read is not among them.
     *
     * @param confirmed called exactly once
     */
    public void confirm(List<PartitionState> led, Consumer<List<PartitionState>> confirmed) {
        session.multi(BARRIER, passed -> {
            List<PartitionState> current = new ArrayList<>();
            BiConsumer<PartitionState, PartitionState> compare = (known, stored) -> {
                if (stored.leaderEpoch() == known.leaderEpoch() && stored.leader() == known.leader()) {
                    current.add(known);
                }
            };
            read(passed.isOk() ? led : List.of(), compare, () -> confirmed.accept(current));
        });
    }

    /**
     * Reads the states' nodes. The result may be old.
     *
     * @param found given each known state with the stored one, unless its node cannot be read
     * @param done runs after the last of them; at once if there is nothing to read
     */
    public void read(List<PartitionState> known, BiConsumer<PartitionState, PartitionState> found, Runnable done) {
        if (known.isEmpty()) {
            done.run();
            return;
        }
        int count = Math.min(NODES_PER_READ, known.size());
        SortedMap<String, List<PartitionState>> open = new TreeMap<>();
        for (PartitionState state : known.subList(0, count)) {
            open.computeIfAbsent(ZkPaths.partitionState(state.partition()), _ -> new ArrayList<>())
                    .add(state);
        }
        session.getAll(List.copyOf(open.keySet()), (path, result) -> {
            for (PartitionState state : Objects.requireNonNull(open.remove(path))) {
                Optional.ofNullable(result.value())
                        .map(node -> ZkCodec.decodePartition(
                                        state.partition(), state.topicId(), state.replicas(), node.data())
                                .value())
                        .ifPresent(stored -> found.accept(state, stored));
            }
            if (open.isEmpty()) {
                read(known.subList(count, known.size()), found, done);
            }
        });
    }
}
