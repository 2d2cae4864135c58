package io.tidemark.coordination.broker;

import io.tidemark.coordination.zookeeper.ManualZkSession;
import io.tidemark.coordination.zookeeper.StoredIdentity;
import io.tidemark.coordination.zookeeper.ZkCodec;
import io.tidemark.coordination.zookeeper.ZkPaths;
import io.tidemark.coordination.zookeeper.ZkSession;

/** Gives the cluster of a test a storage format. */
final class Formats {
    private Formats() {}

    static void set(ManualZkSession.Ensemble ensemble, int format) {
        ensemble.tree().create(0, ZkPaths.CLUSTER, "", ZkSession.CreateMode.PERSISTENT);
        ensemble.tree().create(0, ZkPaths.CLUSTER_ID, "", ZkSession.CreateMode.PERSISTENT);
        String text = new StoredIdentity("cluster", format).encode(ZkCodec.NOTHING_CARRIED);
        ensemble.tree().set(0, ZkPaths.CLUSTER_ID, text, ZkSession.ANY_VERSION);
    }
}
