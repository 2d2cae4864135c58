package io.tidemark.sim.check;

import io.tidemark.coordination.cluster.ClusterState;
import io.tidemark.coordination.cluster.Topic;
import io.tidemark.coordination.cluster.VersionedState;
import io.tidemark.coordination.zookeeper.ZkCodec;
import io.tidemark.coordination.zookeeper.ZkNode;
import io.tidemark.coordination.zookeeper.ZkPaths;
import io.tidemark.coordination.zookeeper.ZkStat;
import io.tidemark.coordination.zookeeper.testkit.ZkTree;
import java.util.Objects;

/**
 * A controller begins its term with the partition states that ZooKeeper records (I9). Older ones rarely lose anything, since
 * the first write on them is refused; but brokers and clients are told them until then.
 */
public final class StartsFromRecord {
    private StartsFromRecord() {}

    /** To be called before the term's first decision; throws {@link Violation}. A controller that is already deposed is not judged. */
    public static void check(ClusterState begun, ZkTree tree) {
        ZkNode epoch = Objects.requireNonNull(tree.get(ZkPaths.CONTROLLER_EPOCH).value());
        if (ZkCodec.decodeControllerEpoch(epoch.data()).orThrow() != begun.controllerEpoch()) {
            return;
        }
        for (Topic topic : begun.topics().values()) {
            for (VersionedState known : topic.partitions().values()) {
                ZkStat recorded = tree.exists(
                                ZkPaths.partitionState(known.state().partition()))
                        .value();
                if (recorded == null || recorded.version() != known.version()) {
                    throw new Violation(
                            "StartsFromRecord",
                            "I9: controller epoch " + begun.controllerEpoch() + " begins with " + known
                                    + ", but the node is at " + recorded);
                }
            }
        }
    }
}
