package io.tidemark.coordination.controller;

import io.tidemark.coordination.zookeeper.ZkOp;
import io.tidemark.coordination.zookeeper.ZkPaths;
import java.util.ArrayList;
import java.util.List;

/**
 * The controller's fence for ZooKeeper writes: obtained by an election, invalid after the loss of the session, a suspension, or a newer controller.
 *
 * <p>The version of {@code /controller_epoch} alone is no fence across a restore of ZooKeeper: it goes back and rises again, and a
 * write that was made as the connection broke is sent on the next connection. Only one session raises the version of its
 * {@link ZkPaths#elections} node, so that version shows whether ZooKeeper's data holds this election.
 *
 * <p>The name is part of a released signature, {@link ControllerLoop#elected}.
 *
 * @param controllerEpoch of this controller
 * @param epochNodeVersion of {@code /controller_epoch}: every write checks it (KAFKA-6082)
 * @param sessionId that won the election
 * @param electionsVersion of that session's {@link ZkPaths#elections} node: every write checks it too
 */
record Mandate(int controllerEpoch, int epochNodeVersion, long sessionId, int electionsVersion) {
    /** A multi of these operations that fails once another controller is elected, or a restore has undone the election. */
    List<ZkOp> fenced(List<ZkOp> operations) {
        List<ZkOp> multi = new ArrayList<>(operations.size() + 2);
        multi.add(new ZkOp.Check(ZkPaths.CONTROLLER_EPOCH, epochNodeVersion));
        multi.add(new ZkOp.Check(ZkPaths.elections(sessionId), electionsVersion));
        multi.addAll(operations);
        return multi;
    }
}
