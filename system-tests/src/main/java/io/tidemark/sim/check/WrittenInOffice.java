package io.tidemark.sim.check;

import io.tidemark.coordination.zookeeper.RestoreNodes;
import io.tidemark.coordination.zookeeper.ZkPaths;
import io.tidemark.coordination.zookeeper.ZkStat;
import io.tidemark.coordination.zookeeper.testkit.ZkTree;

/**
 * Nothing is written by a deposed controller (I10): a node of the controller's is created, changed or deleted only by the
 * session that raised the controller epoch last. Unlike the other invariants it judges each write as ZooKeeper makes it.
 */
public final class WrittenInOffice implements ZkTree.Changes {
    private final ZkTree tree;
    private long elected;

    /** @param tree of whose changes this is to be told from the first on */
    public WrittenInOffice(ZkTree tree) {
        this.tree = tree;
    }

    @Override
    public void node(String path) {
        if (path.equals(ZkPaths.CONTROLLER_EPOCH)) {
            elected = tree.writer();
        } else if (tree.writer() != elected && !isWrittenByBrokers(path)) {
            throw new Violation(
                    "WrittenInOffice",
                    "I10: " + path + " is written by session " + tree.writer() + " after session " + elected
                            + " won the election");
        }
    }

    @Override
    public void children(String path) {}

    @Override
    public void restored() {
        ZkStat controller = tree.exists(ZkPaths.CONTROLLER).value();
        elected = controller == null ? 0 : controller.ephemeralOwner();
    }

    private static boolean isWrittenByBrokers(String path) {
        return path.startsWith(ZkPaths.BROKER_IDS)
                || path.startsWith(ZkPaths.BROKER_HEALTH)
                || path.startsWith(ZkPaths.CLOCKS_BEHIND)
                || path.startsWith(ZkPaths.ELECTIONS_PREFIX)
                || path.startsWith(ZkPaths.QUOTAS)
                || path.startsWith(RestoreNodes.MARK_PREFIX)
                || path.equals(ZkPaths.CLUSTER_ID)
                || ZkPaths.SKELETON.contains(path);
    }
}
