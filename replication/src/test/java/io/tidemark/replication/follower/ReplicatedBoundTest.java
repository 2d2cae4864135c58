package io.tidemark.replication.follower;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.model.Acks;
import io.tidemark.model.PartitionState;
import io.tidemark.model.TopicPartition;
import io.tidemark.replication.fetch.FetchEntry;
import io.tidemark.replication.fetch.TestLogs;
import io.tidemark.replication.fetch.TestStates;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The offset below which compaction may remove markers. All records fit into one segment, which only the tests flush. */
final class ReplicatedBoundTest {
    private static final TopicPartition P0 = new TopicPartition("t", 0);

    private final TestCluster cluster = new TestCluster(FollowerFlush.NONE);

    @BeforeEach
    void start() {
        List.of(1, 2, 3).forEach(cluster::start);
        cluster.create(P0, 1, 2, 3);
        cluster.elect(P0, 1, 1, 2, 3);
        write();
    }

    @AfterEach
    void shouldHaveFailedNowhere() {
        cluster.assertNothingFailed();
    }

    @Test
    void shouldCountOnlyWhatEveryReplicaHasFlushed() {
        flushAndWrite(2);
        assertThat(bounds(1, 2, 3)).containsExactly(0L, 0L, 0L);

        // The leader's own cleaner flushes before it cleans, but the followers' cleaners cannot know that.
        flushAndWrite(3);
        assertThat(bounds(1, 2, 3)).containsExactly(1L, 0L, 0L);

        flushAndWrite(1, 2, 3);
        assertThat(bounds(1, 2, 3)).containsExactly(3L, 3L, 3L);
    }

    @Test
    void shouldWaitForAReplicaThatIsOutOfSync() {
        flushAndWrite(1, 2, 3);
        cluster.kill(3);
        cluster.broker(1).become(TestStates.led(P0, 1, 1, 2, 1, 2));

        flushAndWrite(1, 2);

        assertThat(cluster.broker(1).partition(P0).view().highWatermark()).isEqualTo(3);
        assertThat(bounds(1, 2)).containsExactly(1L, 1L);
    }

    @Test
    void shouldKnowNothingOfAnAbsentReplicaAfterAnElection() {
        flushAndWrite(1, 2, 3);
        cluster.kill(3);

        cluster.elect(P0, 2, 1, 2);
        cluster.advance(Duration.ofMillis(1_200));
        assertThat(bounds(1, 2)).containsExactly(0L, 0L);

        cluster.start(3);
        cluster.advance(Duration.ofMillis(1_200));
        assertThat(bounds(2)).containsExactly(1L);
    }

    @Test
    void shouldFallWhenAReplicaHasLostItsLog() {
        flushAndWrite(1, 2, 3);

        FetchEntry empty = new FetchEntry(TestLogs.TOPIC_ID, P0, 1, 0, -1, 0, 100, 0);
        cluster.broker(1)
                .partition(P0)
                .countFollowerFetch(
                        empty, cluster.broker(3).asFollower(), cluster.broker(1).nowNs());

        assertThat(bounds(1)).containsExactly(0L);
    }

    @Test
    void shouldFallWhileAnAddedReplicaHasNothing() {
        flushAndWrite(1, 2, 3);

        PartitionState added = TestStates.withReplicas(TestStates.led(P0, 1, 1, 2, 1, 2, 3), 1, 2, 3, 4);
        List.of(1, 2).forEach(id -> cluster.broker(id).become(added));
        assertThat(bounds(1, 2)).containsExactly(0L, 0L);

        cluster.broker(1).become(TestStates.led(P0, 1, 1, 3, 1, 2, 3));
        assertThat(bounds(1)).containsExactly(1L);
    }

    private void flushAndWrite(Integer... ids) {
        List.of(ids).forEach(id -> cluster.log(id, P0).force());
        write();
    }

    private void write() {
        cluster.broker(1).produce(Acks.LEADER, 0, P0, TestLogs.batch("a"));
        cluster.advance(Duration.ofMillis(1_200));
    }

    private List<Long> bounds(Integer... ids) {
        return List.of(ids).stream()
                .map(id -> cluster.log(id, P0).transactions().replicatedBound())
                .toList();
    }
}
