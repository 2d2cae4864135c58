package io.tidemark.replication.follower;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.model.Acks;
import io.tidemark.model.ErrorCode;
import io.tidemark.model.TopicPartition;
import io.tidemark.replication.deletion.DeleteRecords;
import io.tidemark.replication.fetch.TestLogs;
import io.tidemark.replication.produce.Produce;
import io.tidemark.replication.space.DiskLevel;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Leader X and follower Y at the floors of free space. Both hold offsets 0 to 2. */
final class DiskFloorsTest {
    private static final TopicPartition P0 = new TopicPartition("t", 0);
    private static final int X = 1;
    private static final int Y = 2;

    private final TestCluster cluster = new TestCluster(FollowerFlush.NONE);

    @BeforeEach
    void start() {
        cluster.start(X);
        cluster.start(Y);
        cluster.create(P0, X, Y);
        cluster.elect(P0, X, X, Y);
        cluster.broker(X).live().are(new TreeSet<>(List.of(X, Y)));
        writeThree(X);
    }

    @AfterEach
    void shouldHaveFailedNowhere() {
        cluster.assertNothingFailed();
    }

    @Test
    void shouldRefuseProducesAtTheFirstFloor() {
        level(X, DiskLevel.LOW);

        assertThat(writeThree(X)).isEqualTo(ErrorCode.DISK_LOW);
        assertThat(end(X)).isEqualTo(3);
    }

    @Test
    void shouldFollowAndNameTheLeaderAtTheFirstFloor() {
        level(Y, DiskLevel.LOW);

        assertThat(writeThree(Y)).isEqualTo(ErrorCode.NOT_LEADER_OR_FOLLOWER);
        assertThat(writeThree(X)).isEqualTo(ErrorCode.NONE);
        assertThat(end(Y)).isEqualTo(6);
    }

    @Test
    void shouldCommitNothingThatAFollowerWithoutRoomHasDropped() {
        level(Y, DiskLevel.CRITICAL);
        writeThree(X);
        assertThat(end(Y)).isEqualTo(3);
        assertThat(cluster.broker(X).partition(P0).view().highWatermark()).isEqualTo(3);

        level(Y, DiskLevel.LOW);
        pass(2);
        assertThat(cluster.batches(Y, P0)).hasSize(2).isEqualTo(cluster.batches(X, P0));
    }

    /** Trimmed to the leader's end it lacks nothing; were it let in, the next produce would wait for it. */
    @ParameterizedTest
    @ValueSource(longs = {2, 3, 4, 6})
    void shouldFollowATrimButStayOutOfSyncUntilThereIsRoom(long before) {
        level(Y, DiskLevel.CRITICAL);
        writeThree(X);
        pass(35);

        List<DeleteRecords.Result> results = new ArrayList<>();
        cluster.broker(X).deleteHandler().delete(new DeleteRecords.Request(P0, before, 2_000), results::add);
        pass(20);
        assertThat(results).extracting(DeleteRecords.Result::error).containsExactly(ErrorCode.NONE);
        assertThat(cluster.log(Y, P0).startOffset()).isEqualTo(before);
        assertThat(cluster.state(P0).inIsr(Y)).isFalse();

        level(Y, DiskLevel.OK);
        pass(2);
        assertThat(end(Y)).isEqualTo(6);
        assertThat(cluster.state(P0).inIsr(Y)).isTrue();
    }

    private void level(int broker, DiskLevel level) {
        cluster.broker(broker).disks().set(cluster.log(broker, P0).logDirectory(), level);
    }

    private long end(int broker) {
        return cluster.log(broker, P0).end().offset();
    }

    private ErrorCode writeThree(int broker) {
        List<List<Produce.Result>> answers =
                cluster.broker(broker).produce(Acks.LEADER, 0, P0, TestLogs.batch("a", "b", "c"));
        pass(1);
        return answers.get(0).get(0).error();
    }

    private void pass(int seconds) {
        for (int i = 0; i < seconds; i++) {
            cluster.advance(Duration.ofSeconds(1));
            cluster.checkIsr();
        }
    }
}
