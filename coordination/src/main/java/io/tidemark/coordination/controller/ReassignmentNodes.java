package io.tidemark.coordination.controller;

import io.tidemark.coordination.cluster.Reassignment;
import io.tidemark.coordination.cluster.Reassignment.Mark;
import io.tidemark.coordination.cluster.StateWrite;
import io.tidemark.coordination.zookeeper.ZkCodec;
import io.tidemark.coordination.zookeeper.ZkContent;
import io.tidemark.coordination.zookeeper.ZkOp;
import io.tidemark.coordination.zookeeper.ZkPaths;
import io.tidemark.coordination.zookeeper.ZkSession.CreateMode;
import io.tidemark.model.PartitionMove;
import io.tidemark.model.ReassignmentSpec;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Between a reassignment and its nodes: a header that is rewritten, and chunks of moves that never are. Pure. */
final class ReassignmentNodes {
    private ReassignmentNodes() {}

    /** The operations of one multi. */
    static List<ZkOp> put(StateWrite.PutReassignment put, String carry) {
        Reassignment reassignment = put.reassignment();
        String path = ZkPaths.reassignment(reassignment.id());
        String header = ZkCodec.encodeReassignment(header(reassignment), carry);
        if (put.expectedVersion() != StateWrite.NO_NODE) {
            return List.of(new ZkOp.SetData(path, header, put.expectedVersion()));
        }
        List<ZkOp> operations = new ArrayList<>(List.of(new ZkOp.Create(path, header, CreateMode.PERSISTENT)));
        List<List<PartitionMove>> chunks =
                Reassignment.chunked(reassignment.spec().moves());
        for (int chunk = 0; chunk < chunks.size(); chunk++) {
            operations.add(new ZkOp.Create(
                    ZkPaths.reassignmentChunk(reassignment.id(), chunk),
                    ZkCodec.encodeMoves(chunks.get(chunk)),
                    CreateMode.PERSISTENT));
        }
        return List.copyOf(operations);
    }

    /** The operations of one multi. */
    static List<ZkOp> remove(Reassignment reassignment) {
        List<ZkOp> operations = new ArrayList<>();
        for (int chunk = 0; chunk < reassignment.chunks(); chunk++) {
            operations.add(new ZkOp.Delete(ZkPaths.reassignmentChunk(reassignment.id(), chunk), 0));
        }
        operations.add(new ZkOp.Delete(ZkPaths.reassignment(reassignment.id()), reassignment.version()));
        return operations;
    }

    /** Empty unless the header has one known mark for each move. */
    static Optional<Reassignment> read(
            String id, ZkContent.Reassignment header, int version, Collection<List<PartitionMove>> chunks) {
        List<PartitionMove> moves = chunks.stream().flatMap(List::stream).toList();
        List<Mark> marks = header.marks()
                .chars()
                .boxed()
                .flatMap(read -> Stream.of(Mark.values()).filter(mark -> letter(mark) == read))
                .toList();
        if (marks.size() != moves.size() || header.marks().length() != moves.size()) {
            return Optional.empty();
        }
        ReassignmentSpec spec = new ReassignmentSpec(
                id,
                header.owner(),
                header.throttleBytesPerSecond(),
                header.batchSize(),
                header.movesPerBroker(),
                header.window(),
                moves);
        return Optional.of(new Reassignment(
                spec,
                header.acceptedAtMs(),
                header.blockedSinceMs(),
                header.state(),
                marks,
                header.endNumber(),
                header.chunks(),
                version,
                header.note()));
    }

    private static ZkContent.Reassignment header(Reassignment reassignment) {
        ReassignmentSpec spec = reassignment.spec();
        StringBuilder marks = new StringBuilder();
        reassignment.marks().forEach(mark -> marks.append(letter(mark)));
        return new ZkContent.Reassignment(
                spec.owner(),
                reassignment.state(),
                spec.throttleBytesPerSecond(),
                spec.batchSize(),
                spec.movesPerBroker(),
                spec.window(),
                reassignment.acceptedAtMs(),
                reassignment.blockedSinceMs(),
                reassignment.endNumber(),
                reassignment.chunks(),
                marks.toString(),
                reassignment.note());
    }

    private static char letter(Mark mark) {
        return switch (mark) {
            case OPEN -> '.';
            case CANCELLING -> 'c';
            case CANCELLED -> 'C';
            case DONE -> 'D';
            case TOPIC_DELETED -> 'T';
        };
    }
}
