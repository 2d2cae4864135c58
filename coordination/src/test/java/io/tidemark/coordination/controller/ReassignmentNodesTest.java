package io.tidemark.coordination.controller;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.coordination.cluster.Reassignment;
import io.tidemark.coordination.cluster.Reassignment.Mark;
import io.tidemark.coordination.cluster.StateWrite;
import io.tidemark.coordination.zookeeper.ManualZkSession;
import io.tidemark.coordination.zookeeper.ZkCodec;
import io.tidemark.coordination.zookeeper.ZkPaths;
import io.tidemark.core.testkit.ManualClock;
import io.tidemark.core.testkit.ManualEventLoops;
import io.tidemark.core.testkit.ManualScheduler;
import io.tidemark.model.DailyWindow;
import io.tidemark.model.PartitionMove;
import io.tidemark.model.ReassignmentSpec;
import io.tidemark.model.ReassignmentStatus;
import io.tidemark.model.StorageFormat;
import io.tidemark.model.TopicId;
import io.tidemark.model.TopicPartition;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A large reassignment on its way into ZooKeeper and out of it. */
final class ReassignmentNodesTest {
    private final ManualZkSession.Ensemble ensemble = new ManualZkSession.Ensemble();
    private final long writer = ControllerProcess.makeCluster(ensemble);

    private Reassignment write(int count, int nameLength) {
        List<PartitionMove> moves = IntStream.range(0, count)
                .mapToObj(number -> new PartitionMove(
                        new TopicId(-1, -1),
                        new TopicPartition("t".repeat(nameLength), Integer.MAX_VALUE - number),
                        Integer.MAX_VALUE,
                        List.of(1, 2, 3),
                        List.of(1_000, 2)))
                .toList();
        List<Mark> marks = IntStream.range(0, count)
                .mapToObj(number -> Mark.values()[number % Mark.values().length])
                .toList();
        Reassignment reassignment = new Reassignment(
                new ReassignmentSpec("r", "ann", 7, 3, 2, DailyWindow.parse("22:00-06:00"), moves),
                99,
                100,
                ReassignmentStatus.State.HARD_PAUSED,
                marks,
                0,
                Reassignment.chunked(moves).size(),
                0);
        ensemble.tree()
                .multi(
                        writer,
                        ReassignmentNodes.put(new StateWrite.PutReassignment(reassignment, StateWrite.NO_NODE), ""));
        return reassignment;
    }

    private StateLoader.Loaded load() {
        return load(0);
    }

    private StateLoader.Loaded load(int lostReplies) {
        ManualEventLoops loops = new ManualEventLoops(new ManualScheduler(new ManualClock(0, 0)));
        ManualZkSession session = ensemble.client(loops.open("loader"));
        session.connect();
        session.loseReplies(lostReplies);
        List<StateLoader.Loaded> loaded = new ArrayList<>();
        new StateLoader(session, new Mandate(1, 0, 1, 0), StorageFormat.FIRST, loaded::add).start();
        loops.runAll();
        return loaded.get(0);
    }

    @ParameterizedTest
    @CsvSource({"5000, 1", "500, 249"})
    void shouldKeepAllInNodesOfAtMost64KiB(int count, int nameLength) {
        Reassignment written = write(count, nameLength);

        assertThat(ensemble.tree().contents().values()).allMatch(text -> text.length() <= 64 * 1_024);
        assertThat(((StateLoader.Loaded.State) load()).state().reassignments().values())
                .containsExactly(written);

        ensemble.tree().multi(writer, ReassignmentNodes.remove(written));
        assertThat(ensemble.tree().children(ZkPaths.REASSIGNMENTS).value()).isEmpty();
    }

    @Test
    void shouldTellALostConnectionFromABadNode() {
        assertThat(load(1)).isInstanceOf(StateLoader.Loaded.Disconnected.class);
    }

    @Test
    void shouldNotLoadMovesThatDoNotFitTheHeader() {
        write(2, 1);
        ensemble.tree().set(writer, ZkPaths.reassignmentChunk("r", 0), ZkCodec.encodeMoves(List.of()), 0);

        StateLoader.Loaded.State loaded = (StateLoader.Loaded.State) load();
        assertThat(loaded.state().reassignments()).isEmpty();
        assertThat(loaded.unreadable().notices())
                .singleElement()
                .satisfies(notice ->
                        assertThat(notice.text()).contains("/admin/reassignments/r", "marks do not match its moves"));
    }
}
