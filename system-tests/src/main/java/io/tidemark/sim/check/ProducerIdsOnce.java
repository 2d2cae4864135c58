package io.tidemark.sim.check;

import io.tidemark.coordination.zookeeper.ZkCodec;
import io.tidemark.coordination.zookeeper.ZkContent;
import io.tidemark.coordination.zookeeper.ZkNode;
import io.tidemark.coordination.zookeeper.ZkPaths;
import io.tidemark.coordination.zookeeper.testkit.ZkTree;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;

/** No two blocks of producer ids overlap, whatever ZooKeeper has forgotten between them (I23). */
public final class ProducerIdsOnce implements ZkTree.Changes {
    private final ZkTree tree;
    private final BooleanSupplier isClockRight;
    private final List<ZkContent.ProducerIdBlock> given = new ArrayList<>();

    /** @param isClockRight the condition under which docs/recovery.md promises it */
    public ProducerIdsOnce(ZkTree tree, BooleanSupplier isClockRight) {
        this.tree = tree;
        this.isClockRight = isClockRight;
    }

    @Override
    public void node(String path) {
        ZkNode node = path.equals(ZkPaths.PRODUCER_ID_BLOCK) ? tree.get(path).value() : null;
        if (node == null || !isClockRight.getAsBoolean()) {
            return;
        }
        ZkContent.ProducerIdBlock block =
                ZkCodec.decodeProducerIdBlock(node.data()).orThrow();
        if (block.brokerId() < 0) {
            // The controller skips these ids.
            return;
        }
        for (ZkContent.ProducerIdBlock earlier : given) {
            if (earlier.firstId() < block.nextId() && block.firstId() < earlier.nextId()) {
                throw new Violation("ProducerIdsOnce", "I23: " + block + " is given after " + earlier);
            }
        }
        given.add(block);
    }

    @Override
    public void children(String path) {}

    @Override
    public void restored() {}
}
