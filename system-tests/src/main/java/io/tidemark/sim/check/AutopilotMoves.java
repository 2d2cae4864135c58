package io.tidemark.sim.check;

import io.tidemark.coordination.zookeeper.ZkCodec;
import io.tidemark.coordination.zookeeper.ZkContent;
import io.tidemark.coordination.zookeeper.ZkPaths;
import io.tidemark.coordination.zookeeper.testkit.ZkTree;
import io.tidemark.model.PartitionMove;
import io.tidemark.model.TopicPartition;
import java.util.List;
import java.util.Objects;
import java.util.stream.IntStream;

/** Reads from ZooKeeper's nodes which partitions the autopilot is moving. */
final class AutopilotMoves {
    private static final String OPEN_MARKS = ".c";

    private AutopilotMoves() {}

    static boolean isOpen(ZkTree tree, TopicPartition partition) {
        List<String> ids = tree.children(ZkPaths.REASSIGNMENTS).value();
        return ids != null && ids.stream().anyMatch(id -> isOpenIn(tree, id, partition));
    }

    private static boolean isOpenIn(ZkTree tree, String id, TopicPartition partition) {
        ZkContent.Reassignment header = ZkCodec.decodeReassignment(id, text(tree, ZkPaths.reassignment(id)))
                .orThrow();
        if (header.note().duty().isEmpty() || header.state().hasEnded()) {
            return false;
        }
        int index = IntStream.range(0, header.chunks())
                .boxed()
                .flatMap(chunk ->
                        ZkCodec.decodeMoves(id, chunk, text(tree, ZkPaths.reassignmentChunk(id, chunk)))
                                .orThrow()
                                .stream())
                .map(PartitionMove::partition)
                .toList()
                .indexOf(partition);
        return index >= 0 && OPEN_MARKS.indexOf(header.marks().charAt(index)) >= 0;
    }

    private static String text(ZkTree tree, String path) {
        return Objects.requireNonNull(tree.get(path).value()).data();
    }
}
