package io.tidemark.coordination.controller;

import io.tidemark.coordination.zookeeper.ZkCodec;
import io.tidemark.coordination.zookeeper.ZkPaths;
import io.tidemark.coordination.zookeeper.ZkSession;
import io.tidemark.model.PartitionState;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Lets an unresponsive broker learn from ZooKeeper which leaderships it has lost. The controller's pushes may not reach it while
 * clients still do, and those would otherwise go on writing to it and waiting for records from it. Runs on the session's loop.
 */
public final class SupersededLeaders {
    /** Keeps one response far below ZooKeeper's limit. */
    private static final int NODES_PER_READ = 100;

    private final ZkSession session;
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
        this.session = session;
        this.replicas = replicas;
    }

    /** Reads nothing while the previous check is under way. */
    void check() {
        replicas.releaseWaiters();
        if (!underWay) {
            underWay = true;
            read(replicas.led());
        }
    }

    private void read(List<PartitionState> unread) {
        if (unread.isEmpty()) {
            underWay = false;
            return;
        }
        int count = Math.min(NODES_PER_READ, unread.size());
        SortedMap<String, PartitionState> open = new TreeMap<>();
        unread.subList(0, count).forEach(state -> open.put(ZkPaths.partitionState(state.partition()), state));
        session.getAll(List.copyOf(open.keySet()), (path, result) -> {
            PartitionState known = Objects.requireNonNull(open.remove(path));
            Optional.ofNullable(result.value())
                    .map(node -> ZkCodec.decodePartition(
                                    known.partition(), known.topicId(), known.replicas(), node.data())
                            .value())
                    .filter(stored -> stored.leaderEpoch() > known.leaderEpoch())
                    .ifPresent(stored -> replicas.stepDown(known));
            if (open.isEmpty()) {
                read(unread.subList(count, unread.size()));
            }
        });
    }
}
