package io.tidemark.replication;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.core.io.SimDisk;
import io.tidemark.core.log.ReadRequest;
import io.tidemark.model.Acks;
import io.tidemark.model.ErrorCode;
import io.tidemark.model.MirrorState;
import io.tidemark.model.MirrorState.Mode;
import io.tidemark.model.PartitionState;
import io.tidemark.model.TopicId;
import io.tidemark.model.internal.LogHistory;
import io.tidemark.record.RecordBatch;
import io.tidemark.replication.fetch.ReplicaFetch;
import io.tidemark.replication.partition.MemoryLog;
import io.tidemark.replication.partition.Partition;
import io.tidemark.replication.partition.States;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/** What broker 1 tells an election about a log whose last batch does not say it all (I23). */
final class LogHistoriesTest {
    private static final Path LOGS = Path.of("/logs");

    private final SimDisk disk = new SimDisk();
    private ReplicaBroker broker = new ReplicaBroker(disk, List.of(LOGS));

    @Test
    void shouldRememberWhenAMirrorSkipped() {
        broker.changed(mirror(5, Mode.COPYING, 100, -1, 0));
        broker.changed(mirror(6, Mode.COPYING, 100, -1, 0));

        assertThat(afterRestart().restartEpoch()).isEqualTo(5);
    }

    @Test
    void shouldRememberAResetThatLeavesBatches() {
        write(3);

        broker.changed(mirror(7, Mode.RESETTING, 0, 2, 3));

        assertThat(afterRestart().restartEpoch()).isEqualTo(7);
    }

    @Test
    void shouldRememberThatAReplicaWasAddedAfterAReset() {
        broker.changed(mirror(9, Mode.COPYING, 0, -1, 3));

        assertThat(afterRestart().restartEpoch()).isEqualTo(9);
    }

    @Test
    void shouldRememberARestartAtTheLeadersLogStart() {
        broker.changed(following(5));

        replica().restartAsFollower(5, 100);

        assertThat(afterRestart().restartEpoch()).isEqualTo(5);
    }

    @Test
    void shouldRecordAnyOtherEmptyLogOnceItsLeaderStartsThere() {
        broker.changed(following(5));
        replica().log().truncateFullyAndStartAt(100);

        replica().appendAsFollower(5, nothing(40));
        assertThat(history().restartEpoch()).isEqualTo(-1);
        replica().appendAsFollower(5, nothing(100));

        assertThat(afterRestart().restartEpoch()).isEqualTo(5);
    }

    @Test
    void shouldNeedNoRecordAfterATrimOfEverything() {
        write(3);
        broker.changed(following(5));

        replica().appendAsFollower(5, nothing(3));
        replica().log().applyRetention(0);

        assertThat(afterRestart())
                .extracting(LogHistory::committedEpoch, LogHistory::restartEpoch)
                .containsExactly(4, -1);
    }

    @Test
    void shouldReportTheRestartOfALogThatWasSetAside() {
        broker.changed(mirror(5, Mode.COPYING, 100, -1, 0));

        broker.full(following(0).toBuilder().topicId(new TopicId(9, 9)).build());

        assertThat(broker.manager.describeStrays().orElseThrow().strays())
                .extracting(stray -> stray.history().orElseThrow().restartEpoch())
                .containsExactly(5);
    }

    @Test
    void shouldReportKnownDamage() throws IOException {
        write(3);
        assertThat(afterRestart().isDamaged()).isFalse();
        broker.changed(States.led(1, 5).replicas(1).at(5, 1));

        disk.corrupt(LOGS.resolve("t-0/00000000000000000000.log"), RecordBatch.HEADER_BYTES, 1);
        var unused = replica().log().read(new ReadRequest(0, 1, ReadRequest.TO_END, ReadRequest.Minimum.ONE_BATCH));

        assertThat(history().isDamaged()).isTrue();
    }

    private static PartitionState following(int leaderEpoch) {
        return States.led(2, leaderEpoch).at(leaderEpoch, 2);
    }

    private static PartitionState mirror(int leaderEpoch, Mode mode, long start, long reset, long removedBelow) {
        return following(leaderEpoch)
                .withMirror(new MirrorState(mode, "old", new UUID(1, 1), start, reset, -1, 0, -1, "", removedBelow));
    }

    private static ReplicaFetch.Result nothing(long logStart) {
        return new ReplicaFetch.Result(States.PARTITION, ErrorCode.NONE, 100, logStart, ByteBuffer.allocate(0), null);
    }

    private void write(int batches) {
        broker.changed(States.led(1, 4).replicas(1).at(4, 1));
        for (int i = 0; i < batches; i++) {
            replica().appendAsLeader(MemoryLog.batch("v"), -1, Acks.ALL);
        }
    }

    private Partition replica() {
        return broker.replica(States.PARTITION);
    }

    private LogHistory afterRestart() {
        broker.logs.closeCleanly();
        broker = new ReplicaBroker(disk, List.of(LOGS));
        return history();
    }

    private LogHistory history() {
        return broker.manager.history(new ReplicaManager.LogEndQuery(States.TOPIC_ID, States.PARTITION));
    }
}
