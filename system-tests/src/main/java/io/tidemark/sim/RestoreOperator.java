package io.tidemark.sim;

import io.tidemark.coordination.cluster.ClusterEvent;
import io.tidemark.coordination.cluster.RestoreFence;
import io.tidemark.coordination.zookeeper.ZkCodec;
import io.tidemark.coordination.zookeeper.ZkNode;
import io.tidemark.coordination.zookeeper.ZkOp;
import io.tidemark.coordination.zookeeper.ZkPaths;
import io.tidemark.coordination.zookeeper.ZkSession;
import io.tidemark.coordination.zookeeper.testkit.ZkTree;
import io.tidemark.core.log.Log;
import io.tidemark.model.BrokerPolicy;
import io.tidemark.model.ConfigChange;
import io.tidemark.model.internal.CleanupPause;
import io.tidemark.replication.partition.Partition;
import io.tidemark.sim.check.Violation;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/** Follows docs/recovery.md once the partitions have leaders again: repeats a change of retention, and then ends the pause of cleanup. */
final class RestoreOperator {
    private static final Duration TICK = Duration.ofMillis(250);

    /** Long enough for retention to run in between. */
    private static final int IDLE_TICKS = 3;

    private static final String TOPIC = SimCluster.PARTITION.topic();
    private static final String RETENTION = "retention.bytes";

    private final SimCluster cluster;
    private final ZkTree tree;
    private boolean wasOutdated;
    private int ticks;

    RestoreOperator(SimCluster cluster) {
        this.cluster = cluster;
        this.tree = cluster.zooKeeper().tree();
    }

    /** Keeps watching, since a broker may announce a restore at any time. */
    void start() {
        var _ = cluster.world().scheduler().scheduleEvery(TICK, this::tick);
    }

    /** The write that makes the restored data those of a time when the clients' topic kept nothing. */
    ZkOp outdateRetention() {
        SortedMap<String, String> older = new TreeMap<>(overrides());
        older.put(RETENTION, "0");
        String text = ZkCodec.encodeTopicConfig(older, ZkCodec.NOTHING_CARRIED);
        wasOutdated = true;
        return new ZkOp.SetData(ZkPaths.topicConfig(TOPIC), text, ZkSession.ANY_VERSION);
    }

    boolean isDone() {
        return !isOutdated() && !isPaused();
    }

    private void tick() {
        if (isOutdated()) {
            cluster.currentLeader(SimCluster.PARTITION).map(Partition::log).ifPresent(RestoreOperator::requireWhole);
        }
        ticks = isDone() || isAnyFenced() ? 0 : ticks + 1;
        if (ticks <= IDLE_TICKS) {
            return;
        }
        if (isOutdated()) {
            cluster.ask(token -> new ClusterEvent.TopicConfigsRequested(
                    token, TOPIC, new TreeMap<>(), only(RETENTION), ClusterEvent.Effect.APPLIED));
        } else {
            ConfigChange end = new ConfigChange(BrokerPolicy.CLUSTER, new TreeMap<>(), only(CleanupPause.KEY));
            cluster.ask(token -> new ClusterEvent.BrokerConfigsRequested(token, end, ClusterEvent.Effect.APPLIED));
        }
    }

    /** A tiered log may evict, and has its own checks. */
    private static void requireWhole(Log log) {
        if (log.startOffset() > 0 && !log.tiering().config().tiering().enabled()) {
            throw new Violation(
                    "RestoreNoticed", "I23: the backup's retention has deleted the records below " + log.startOffset());
        }
    }

    private boolean isAnyFenced() {
        return cluster.checks().partitions().stream()
                .map(partition -> Objects.requireNonNull(cluster.checks().recorded(partition)))
                .anyMatch(RestoreFence::isFenced);
    }

    private boolean isOutdated() {
        return wasOutdated && overrides().containsKey(RETENTION);
    }

    private boolean isPaused() {
        ZkNode node = tree.get(ZkPaths.BROKER_POLICY).value();
        // Decoding it after each event would be slow.
        return node != null && node.data().contains(CleanupPause.KEY);
    }

    private SortedMap<String, String> overrides() {
        ZkNode node = tree.get(ZkPaths.topicConfig(TOPIC)).value();
        return node == null
                ? new TreeMap<>()
                : ZkCodec.decodeTopicConfig(TOPIC, node.data()).orThrow();
    }

    private static SortedSet<String> only(String key) {
        return new TreeSet<>(List.of(key));
    }
}
