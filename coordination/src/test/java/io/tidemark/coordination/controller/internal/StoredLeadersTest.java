package io.tidemark.coordination.controller.internal;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.coordination.zookeeper.ManualZkSession;
import io.tidemark.coordination.zookeeper.ZkCodec;
import io.tidemark.coordination.zookeeper.ZkPaths;
import io.tidemark.coordination.zookeeper.ZkSession.CreateMode;
import io.tidemark.core.testkit.ManualClock;
import io.tidemark.core.testkit.ManualEventLoops;
import io.tidemark.core.testkit.ManualScheduler;
import io.tidemark.model.Member;
import io.tidemark.model.Movement;
import io.tidemark.model.PartitionState;
import io.tidemark.model.TopicId;
import io.tidemark.model.TopicPartition;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

final class StoredLeadersTest {
    private static final TopicId ID = TopicId.parse("000000000000000000000000000000aa");

    private final ManualEventLoops loops = new ManualEventLoops(new ManualScheduler(new ManualClock(0, 0)));
    private final ManualZkSession session = new ManualZkSession.Ensemble().client(loops.open("zookeeper"));

    @BeforeEach
    void connect() {
        session.connect();
        create(ZkPaths.BROKERS, "");
    }

    @Test
    void shouldConfirmOnlyTheStoredLeaderInTheStoredEpoch() {
        store(state(0, 1, 5));
        store(state(1, 2, 6));
        store(state(2, 1, 4));
        store(state(3, 2, 5));
        create(ZkPaths.partitionState(new TopicPartition("t", 4)), "not a state");
        List<PartitionState> led =
                IntStream.range(0, 6).mapToObj(index -> state(index, 1, 5)).toList();

        assertThat(confirm(led)).containsExactly(state(0, 1, 5));
    }

    @Test
    void shouldJudgeTwoEpochsOfOnePartitionAndMoreNodesThanOneReadHolds() {
        List<PartitionState> current =
                IntStream.range(0, 250).mapToObj(index -> state(index, 1, 5)).toList();
        current.forEach(this::store);
        List<PartitionState> led = new ArrayList<>(current);
        led.add(1, state(0, 1, 3));

        assertThat(confirm(led)).containsExactlyInAnyOrderElementsOf(current);
    }

    // Fails if: the nodes are read without a multi before them
    @Test
    void shouldConfirmNothingWithoutTheQuorum() {
        store(state(0, 1, 5));
        session.loseNextMultiReply();

        assertThat(confirm(List.of(state(0, 1, 5)))).isEmpty();
        assertThat(confirm(List.of(state(0, 1, 5)))).hasSize(1);
    }

    private List<PartitionState> confirm(List<PartitionState> led) {
        List<List<PartitionState>> responses = new ArrayList<>();
        new StoredLeaders(session).confirm(led, responses::add);
        loops.advance(Duration.ZERO);
        assertThat(responses).hasSize(1);
        return responses.getFirst();
    }

    private void store(PartitionState state) {
        create(ZkPaths.partitionState(state.partition()), ZkCodec.encodePartition(state, ""));
    }

    /** With its parents. */
    private void create(String path, String data) {
        for (int at = path.indexOf('/', 1); at > 0; at = path.indexOf('/', at + 1)) {
            session.create(path.substring(0, at), "", CreateMode.PERSISTENT, _ -> {});
        }
        session.create(path, data, CreateMode.PERSISTENT, _ -> {});
    }

    private static PartitionState state(int index, int leader, int leaderEpoch) {
        return new PartitionState(
                ID,
                new TopicPartition("t", index),
                leader,
                leaderEpoch,
                leaderEpoch,
                List.of(1, 2),
                List.of(new Member(1, 1), new Member(2, 1)),
                List.of(),
                1,
                1,
                Movement.NONE);
    }
}
