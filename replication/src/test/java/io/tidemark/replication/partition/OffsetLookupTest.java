package io.tidemark.replication.partition;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.core.testkit.ManualClock;
import io.tidemark.core.testkit.ManualEventLoops;
import io.tidemark.core.testkit.ManualScheduler;
import io.tidemark.model.Acks;
import io.tidemark.model.ErrorCode;
import io.tidemark.model.TopicPartition;
import io.tidemark.record.BatchCompactor;
import io.tidemark.record.RecordBatch;
import io.tidemark.replication.fetch.TestBroker;
import io.tidemark.replication.fetch.TestLogs;
import io.tidemark.replication.fetch.TestStates;
import io.tidemark.replication.partition.OffsetLookup.Found;
import io.tidemark.replication.partition.OffsetLookup.Refused;
import io.tidemark.replication.partition.OffsetLookup.Which;
import org.junit.jupiter.api.Test;

/** The timestamps and epochs that Kafka's ListOffsets and OffsetForLeaderEpoch report. */
final class OffsetLookupTest {
    private static final TopicPartition P0 = new TopicPartition("t", 0);

    private final ManualScheduler scheduler = new ManualScheduler(new ManualClock(0, 0));
    private final TestBroker broker = new TestBroker(1, new ManualEventLoops(scheduler));
    private final Partition partition = broker.add(new TestLogs(scheduler).open(P0));

    @Test
    void shouldReportTheTimestampAndEpochOfTheRecord() {
        lead(2, 10, 20);
        lead(4, 30);
        lead(6);

        assertThat(partition.lookupTime(15, 6, () -> true)).isEqualTo(new Found(1, 6, 20, 2));
        assertThat(partition.lookupTime(21, 6, () -> true)).isEqualTo(new Found(2, 6, 30, 4));
        assertThat(((Found) partition.lookupTime(30, 6, () -> true)).hasRecord())
                .isTrue();
        assertThat(((Found) partition.lookupTime(31, 6, () -> true)).hasRecord())
                .isFalse();
        assertThat(partition.lookup(Which.LATEST, 6)).isEqualTo(new Found(3, 6, -1, 6));
        assertThat(partition.lookup(Which.EARLIEST, 6)).isEqualTo(new Found(0, 6, -1, 2));
        partition.deleteRecords(2);
        assertThat(partition.lookup(Which.EARLIEST, 6)).isEqualTo(new Found(2, 6, -1, 4));
    }

    @Test
    void shouldFindTheFirstReadableRecordWithTheLargestTimestamp() {
        // given: larger timestamps are deleted, compacted away and not committed; two segments
        lead(2, 900, 5, 0, 7, 3, 1, 2, 4, 70, 69, 70);
        partition.appendAsLeader(BatchCompactor.empty(RecordBatch.at(MemoryLog.batchAt(800), 0)), -1, Acks.LEADER);
        assertThat(partition.lookupLargestTimestamp(2, () -> true)).isEqualTo(new Found(0, 2, 900, 2));
        partition.deleteRecords(1);
        broker.become(TestStates.led(P0, 1, 3, 3, 1, 2));
        partition.appendAsLeader(MemoryLog.batchAt(999), -1, Acks.LEADER);

        assertThat(partition.lookupLargestTimestamp(3, () -> true)).isEqualTo(new Found(8, 3, 70, 2));
        assertThat(partition.lookupLargestTimestamp(3, () -> false))
                .isEqualTo(new Refused(ErrorCode.REQUEST_TIMED_OUT, -1, 3));
    }

    @Test
    void shouldFindTheLargestTimestampAtTheEndsOfItsRange() {
        lead(1, -1);
        assertThat(partition.lookupLargestTimestamp(-1, () -> true)).isEqualTo(new Found(1, 1, -1, -1));
        lead(2, 0);
        assertThat(partition.lookupLargestTimestamp(-1, () -> true)).isEqualTo(new Found(1, 2, 0, 2));
        lead(3, Long.MAX_VALUE - 1, Long.MAX_VALUE);
        assertThat(partition.lookupLargestTimestamp(-1, () -> true)).isEqualTo(new Found(3, 3, Long.MAX_VALUE, 3));
    }

    @Test
    void shouldReportWhereAnEpochEnds() {
        // given: epoch 2 has offsets 0 and 1, epoch 4 has 2, and epoch 6 has 3, which is not committed
        lead(2, 10, 10);
        lead(4, 10);
        broker.become(TestStates.led(P0, 1, 6, 6, 1, 2));
        partition.appendAsLeader(MemoryLog.batchAt(10), -1, Acks.LEADER);

        assertThat(partition.endOfEpoch(1, 6)).isEqualTo(new Found(0, 6, -1, 1));
        assertThat(partition.endOfEpoch(2, 6)).isEqualTo(new Found(2, 6, -1, 2));
        assertThat(partition.endOfEpoch(5, -1)).isEqualTo(new Found(3, 6, -1, 4));
        assertThat(partition.endOfEpoch(6, 6)).isEqualTo(new Found(4, 6, -1, 6));
        assertThat(partition.endOfEpoch(7, 6)).isEqualTo(new Found(-1, 6, -1, -1));
        assertThat(partition.endOfEpoch(-1, 6)).isEqualTo(new Found(-1, 6, -1, -1));
    }

    @Test
    void shouldFenceTheEndOfAnEpoch() {
        lead(2, 10);
        assertThat(partition.endOfEpoch(2, 1)).isEqualTo(new Refused(ErrorCode.FENCED_LEADER_EPOCH, -1, 2));
        assertThat(partition.endOfEpoch(2, 3)).isEqualTo(new Refused(ErrorCode.UNKNOWN_LEADER_EPOCH, -1, 2));
        broker.become(TestStates.led(P0, 2, 3, 3, 1, 2));
        assertThat(partition.endOfEpoch(2, 3)).isEqualTo(new Refused(ErrorCode.NOT_LEADER_OR_FOLLOWER, 2, 3));
    }

    /** Leads alone in that epoch, and commits a record for each timestamp. */
    private void lead(int leaderEpoch, long... timestampsMs) {
        broker.become(TestStates.led(P0, 1, leaderEpoch, leaderEpoch, 1));
        for (long timestampMs : timestampsMs) {
            partition.appendAsLeader(MemoryLog.batchAt(timestampMs), -1, Acks.LEADER);
        }
    }
}
