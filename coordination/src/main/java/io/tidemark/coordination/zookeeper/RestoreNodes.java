package io.tidemark.coordination.zookeeper;

import io.tidemark.coordination.zookeeper.ZkSession.CreateMode;
import io.tidemark.model.ClusterMark;
import io.tidemark.model.SafetyRule;
import io.tidemark.model.SafetyRules;
import io.tidemark.wire.store.v1.ClusterMarkNode;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** The nodes by which a restore of ZooKeeper is detected and announced: their paths, their text, and the writes. Pure. */
public final class RestoreNodes {
    /** Exists from the announcement of a restore until a controller has fenced all partitions. */
    public static final String RESTORED = ZkPaths.ADMIN + "/restored";

    /** Followed by the broker's id. */
    public static final String MARK_PREFIX = ZkPaths.BROKERS + "/mark-";

    /** Leaves room for controller epochs that only a broker knows which has not reported yet. */
    private static final int CONTROLLER_EPOCH_GAP = 1_000;

    private RestoreNodes() {}

    /** False only if no restore was ever announced: each announcement leaves a gap in the controller epochs. */
    public static boolean mayFollowRestore(int controllerEpoch) {
        return controllerEpoch >= CONTROLLER_EPOCH_GAP;
    }

    /** Where a broker keeps its {@link ClusterMark}. */
    public static String mark(int brokerId) {
        return MARK_PREFIX + brokerId;
    }

    /** The mark in a node; {@link ClusterMark#NONE} if there is no node. */
    public static Decoded<ClusterMark> decode(String path, @Nullable ZkNode node) {
        if (node == null) {
            return Decoded.of(path, ClusterMark.NONE, ZkCodec.NOTHING_CARRIED);
        }
        return ZkCodec.decode(
                path,
                node.data(),
                ClusterMarkNode.newBuilder(),
                read -> new ClusterMark(
                        read.getCount(),
                        read.getControllerEpoch(),
                        read.getPartitionEpoch(),
                        read.getNextProducerId(),
                        new TreeSet<>(read.getBrokersList())));
    }

    /** Replaces the node as it was read, or creates it. */
    public static ZkOp put(String path, @Nullable ZkNode read, ClusterMark mark) {
        ClusterMarkNode content = ClusterMarkNode.newBuilder()
                .setVersion(ZkMessages.VERSION)
                .setCount(mark.count())
                .setControllerEpoch(mark.controllerEpoch())
                .setPartitionEpoch(mark.partitionEpoch())
                .setNextProducerId(mark.nextProducerId())
                .addAllBrokers(mark.brokers())
                .build();
        return put(path, read, ZkJson.print(content, decode(path, read).carry()));
    }

    /**
     * The multi that announces a restore. It raises the controller epoch and deposes the controller, so the next write of a
     * controller is by one that has read the announcement. Each node is as it was read, the epoch first, or null if absent.
     */
    public static List<ZkOp> announce(
            ClusterMark seen, @Nullable ZkNode epoch, @Nullable ZkNode controller, @Nullable ZkNode restored) {
        return announce(seen, epoch, controller, restored, SafetyRules.ALL);
    }

    /** The same under these rules. */
    public static List<ZkOp> announce(
            ClusterMark seen,
            @Nullable ZkNode epoch,
            @Nullable ZkNode controller,
            @Nullable ZkNode restored,
            SafetyRules rules) {
        ClusterMark reported =
                seen.merge(decode(RESTORED, restored).toOptional().orElse(ClusterMark.NONE));
        int raised = announcedEpoch(seen, epoch, rules);
        String carry = epoch == null
                ? ZkCodec.NOTHING_CARRIED
                : ZkCodec.decodeControllerEpoch(epoch.data()).carry();
        List<ZkOp> operations = new ArrayList<>();
        operations.add(put(ZkPaths.CONTROLLER_EPOCH, epoch, ZkCodec.encodeControllerEpoch(raised, carry)));
        operations.add(put(RESTORED, restored, reported));
        if (controller != null) {
            operations.add(new ZkOp.Delete(ZkPaths.CONTROLLER, controller.stat().version()));
        }
        return operations;
    }

    /** The controller epoch that {@link #announce} writes. */
    public static int announcedEpoch(ClusterMark seen, @Nullable ZkNode epoch) {
        return announcedEpoch(seen, epoch, SafetyRules.ALL);
    }

    /** The same under these rules. */
    public static int announcedEpoch(ClusterMark seen, @Nullable ZkNode epoch, SafetyRules rules) {
        int gap = rules.keeps(SafetyRule.RESTORE_LEAVES_GAP) ? CONTROLLER_EPOCH_GAP : 0;
        return Math.max(controllerEpoch(epoch), seen.controllerEpoch()) + gap;
    }

    /** The epoch in {@link ZkPaths#CONTROLLER_EPOCH}; 0 if the node is absent or unreadable. */
    private static int controllerEpoch(@Nullable ZkNode node) {
        return node == null
                ? 0
                : ZkCodec.decodeControllerEpoch(node.data()).toOptional().orElse(0);
    }

    /** Whether ZooKeeper, with these nodes, is behind what a broker has seen. A node that cannot be read is no evidence. */
    public static boolean isBehind(ClusterMark seen, Decoded<ClusterMark> stored, @Nullable ZkNode epoch) {
        Optional<Integer> storedEpoch = epoch == null
                ? Optional.of(0)
                : ZkCodec.decodeControllerEpoch(epoch.data()).toOptional();
        return stored.toOptional().filter(mark -> mark.count() < seen.count()).isPresent()
                || storedEpoch.filter(number -> number < seen.controllerEpoch()).isPresent();
    }

    private static ZkOp put(String path, @Nullable ZkNode read, String text) {
        return read == null
                ? new ZkOp.Create(path, text, CreateMode.PERSISTENT)
                : new ZkOp.SetData(path, text, read.stat().version());
    }
}
