package io.tidemark.coordination.zookeeper.inspect;

import io.tidemark.coordination.zookeeper.RestoreNodes;
import io.tidemark.coordination.zookeeper.ZkNode;
import io.tidemark.coordination.zookeeper.ZkOp;
import io.tidemark.coordination.zookeeper.ZkPaths;
import io.tidemark.coordination.zookeeper.ZkStat;
import io.tidemark.model.ClusterMark;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.SortedSet;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.Op;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.data.ACL;
import org.apache.zookeeper.data.Stat;
import org.jspecify.annotations.Nullable;

/** An operator's announcement that ZooKeeper was restored: the only write of the command line. Blocks the caller. */
public final class RestoreAnnouncement {
    /** The write fails when a controller is elected or a broker announces at the same moment. */
    private static final int ATTEMPTS = 5;

    private RestoreAnnouncement() {}

    /** @param brokers that elections wait for beside those that ZooKeeper knows */
    public static void write(ZkInspector connection, SortedSet<Integer> brokers)
            throws IOException, InterruptedException {
        if (connection.get(ZkPaths.CLUSTER_ID).isEmpty()) {
            throw new IOException(
                    "ZooKeeper holds no cluster there: check the chroot, and that the backup was unpacked");
        }
        for (int attempt = 1; ; attempt++) {
            try {
                announce(connection, new ClusterMark(0, 0, 0, 0, brokers));
                return;
            } catch (KeeperException e) {
                if (attempt == ATTEMPTS) {
                    throw new IOException("cannot write " + RestoreNodes.RESTORED + ": " + e.code(), e);
                }
            }
        }
    }

    private static void announce(ZkInspector connection, ClusterMark mark)
            throws IOException, InterruptedException, KeeperException {
        List<ZkOp> operations = RestoreNodes.announce(
                mark,
                read(connection, ZkPaths.CONTROLLER_EPOCH),
                read(connection, ZkPaths.CONTROLLER),
                read(connection, RestoreNodes.RESTORED));
        List<ACL> acl = connection.hasCredentials() ? ZooDefs.Ids.CREATOR_ALL_ACL : ZooDefs.Ids.OPEN_ACL_UNSAFE;
        connection
                .handle()
                .multi(operations.stream().map(each -> operation(each, acl)).toList());
    }

    private static @Nullable ZkNode read(ZkInspector connection, String path)
            throws IOException, InterruptedException, KeeperException {
        Stat stat = new Stat();
        try {
            byte[] data = connection.handle().getData(path, false, stat);
            return new ZkNode(
                    data == null ? "" : new String(data, StandardCharsets.UTF_8),
                    new ZkStat(stat.getVersion(), stat.getCzxid(), stat.getEphemeralOwner()));
        } catch (KeeperException.NoNodeException e) {
            return null;
        }
    }

    private static Op operation(ZkOp operation, List<ACL> acl) {
        if (operation instanceof ZkOp.Create create) {
            return Op.create(create.path(), create.data().getBytes(StandardCharsets.UTF_8), acl, CreateMode.PERSISTENT);
        }
        if (operation instanceof ZkOp.SetData set) {
            return Op.setData(set.path(), set.data().getBytes(StandardCharsets.UTF_8), set.version());
        }
        return Op.delete(operation.path(), ((ZkOp.Delete) operation).version());
    }
}
