package io.tidemark.sim.check;

import io.tidemark.coordination.zookeeper.ZkCodec;
import io.tidemark.coordination.zookeeper.ZkContent;
import io.tidemark.coordination.zookeeper.ZkPaths;
import io.tidemark.coordination.zookeeper.testkit.ZkTree;
import io.tidemark.model.AutopilotStatus.Duty;
import io.tidemark.model.PartitionMove;
import io.tidemark.model.TopicPartition;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;

/**
 * One move of a reassignment, as ZooKeeper has it.
 *
 * @param duty empty for an operator's
 * @param mark its letter in the header
 */
public record StoredMove(String reassignment, Optional<Duty> duty, PartitionMove move, char mark) {
    /** The moves of that reassignment, which must exist. */
    public static List<StoredMove> read(ZkTree tree, String id) {
        ZkContent.Reassignment header = ZkCodec.decodeReassignment(id, text(tree, ZkPaths.reassignment(id)))
                .orThrow();
        Optional<Duty> duty = Optional.of(header.note().duty())
                .filter(word -> !word.isEmpty())
                .map(word -> Duty.valueOf(word.toUpperCase(Locale.ROOT)));
        List<StoredMove> moves = new ArrayList<>();
        for (int chunk = 0; chunk < header.chunks(); chunk++) {
            String text = text(tree, ZkPaths.reassignmentChunk(id, chunk));
            for (PartitionMove move : ZkCodec.decodeMoves(id, chunk, text).orThrow()) {
                moves.add(new StoredMove(id, duty, move, header.marks().charAt(moves.size())));
            }
        }
        return List.copyOf(moves);
    }

    static boolean isMovedByAutopilot(ZkTree tree, TopicPartition partition) {
        List<String> ids = tree.children(ZkPaths.REASSIGNMENTS).value();
        return ids != null
                && ids.stream()
                        .flatMap(id -> read(tree, id).stream())
                        .filter(move -> move.duty().isPresent() && move.isOpen())
                        .anyMatch(move -> move.partition().equals(partition));
    }

    private static String text(ZkTree tree, String path) {
        return Objects.requireNonNull(tree.get(path).value()).data();
    }

    public TopicPartition partition() {
        return move.partition();
    }

    public boolean isOpen() {
        return mark == '.' || mark == 'c';
    }

    public boolean isDone() {
        return mark == 'D';
    }

    public boolean isOf(Duty wanted) {
        return duty.equals(Optional.of(wanted));
    }

    public boolean isRepair() {
        return duty.filter(Duty::isRepair).isPresent();
    }

    @Override
    public String toString() {
        return "the move of " + partition() + " from " + move.from() + " to " + move.to() + " in " + reassignment;
    }
}
