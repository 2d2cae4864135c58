package io.tidemark.replication.fetch;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.core.log.Log;
import io.tidemark.core.testkit.ManualClock;
import io.tidemark.core.testkit.ManualEventLoops;
import io.tidemark.core.testkit.ManualScheduler;
import io.tidemark.model.Acks;
import io.tidemark.model.ErrorCode;
import io.tidemark.model.TopicPartition;
import io.tidemark.record.BatchCompactor;
import io.tidemark.record.Placeholder;
import io.tidemark.record.RecordBatch;
import io.tidemark.record.RecordBatches;
import io.tidemark.replication.partition.MemoryLog;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.OptionalLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Fetches that skip empty batches. A segment holds eight of them. */
final class EmptyBatchesTest {
    private static final TopicPartition P0 = new TopicPartition("t", 0);
    private static final TopicPartition P1 = new TopicPartition("t", 1);
    private static final int MAX_BYTES = 1 << 20;
    private static final int WAIT_MS = 500;

    private final ManualScheduler scheduler = new ManualScheduler(new ManualClock(0, 0));
    private final ManualEventLoops loops = new ManualEventLoops(scheduler);
    private final TestBroker broker = new TestBroker(1, loops);
    private final TestLogs logs = new TestLogs(scheduler);
    private final List<List<ConsumerFetch.Result>> responses = new ArrayList<>();

    @AfterEach
    void shouldHaveFailedNowhere() {
        broker.assertNothingFailed();
    }

    @Test
    void shouldSkipLeadingEmptyBatchesAcrossSegmentsOnlyIfAsked() {
        Log log = lead(logs.open(P0));
        placeholders(log, 20);
        append(log, BatchCompactor.empty(RecordBatch.at(TestLogs.batch("gone"), 0)));
        append(log, TestLogs.batch("a"));
        placeholders(log, 1);

        fetch(0, MAX_BYTES, P0);
        assertThat(baseOffsets()).containsExactly(List.of(21L, 22L));

        broker.fetchHandler()
                .fetch(new ConsumerFetch.Request(0, 1, MAX_BYTES, entries(0, MAX_BYTES, P0)), responses::add);
        assertThat(baseOffsets().get(0)).startsWith(0L, 1L).doesNotContain(21L);
    }

    @Test
    void shouldKeepToTheLimitButReturnOneBatch() {
        Log log = lead(logs.open(P0));
        placeholders(log, 2);
        int sizeBytes = TestLogs.batch("a").remaining();
        for (int i = 0; i < 3; i++) {
            append(log, TestLogs.batch("a"));
        }

        fetch(0, 1, P0);
        assertThat(baseOffsets()).containsExactly(List.of(2L));
        fetch(0, 2 * sizeBytes, P0);
        assertThat(baseOffsets()).containsExactly(List.of(2L, 3L));
    }

    @Test
    void shouldSkipAThinnedBatchOnceItsRecordsAreRead() {
        // given: of offsets 0 to 3 only 1 is left
        Log log = lead(logs.open(P0));
        RecordBatch whole = RecordBatch.at(TestLogs.batch("a", "b", "c", "d"), 0);
        append(log, BatchCompactor.retain(whole, whole.select((key, offset) -> offset == 1), OptionalLong.empty()));
        append(log, TestLogs.batch("e"));

        fetch(1, 1, P0);
        assertThat(baseOffsets()).containsExactly(List.of(0L));
        fetch(2, 1, P0);
        assertThat(baseOffsets()).containsExactly(List.of(4L));
    }

    @Test
    void shouldSendTheLastEmptyBatchOnlyAfterTheWait() {
        placeholders(lead(logs.open(P0)), 20);

        fetch(0, MAX_BYTES, P0);
        scheduler.advance(Duration.ofMillis(WAIT_MS - 1));
        assertThat(responses).isEmpty();
        scheduler.advance(Duration.ofMillis(WAIT_MS));

        assertThat(baseOffsets()).containsExactly(List.of(19L));
    }

    @Test
    void shouldSkipWhenARecordEndsTheWait() {
        placeholders(lead(logs.open(P0)), 20);
        fetch(0, MAX_BYTES, P0);

        broker.produce(Acks.ALL, 0, P0, TestLogs.batch("a"));

        assertThat(baseOffsets()).containsExactly(List.of(20L));
    }

    @Test
    void shouldMoveAnIdlePartitionToItsEndBesideABusyOne() {
        placeholders(lead(logs.open(P0)), 3);
        append(lead(logs.open(P1)), TestLogs.batch("a"));

        fetch(0, MAX_BYTES, P0, P1);

        assertThat(baseOffsets()).containsExactly(List.of(2L), List.of(0L));
    }

    @Test
    void shouldSkipInAColdRead() {
        MemoryLog log = new MemoryLog(P0, TestLogs.TOPIC_ID);
        placeholders(lead(log), 3);
        append(log, TestLogs.batch("a"));
        log.moveAwayFromEnd(ColdReads.COLD_BYTES);

        fetch(0, 1, P0);
        assertThat(responses).isEmpty();
        loops.runAll();

        assertThat(baseOffsets()).containsExactly(List.of(3L));
    }

    @Test
    void shouldBoundTheReadsOfOneFetchAndStillAdvance() {
        // given: 300 segments without a record in each partition; 257 reads use up the budget
        for (TopicPartition partition : List.of(P0, P1)) {
            Log log = lead(logs.open(partition));
            placeholders(log, 8 * 300);
            append(log, TestLogs.batch("a"));
        }

        fetch(0, MAX_BYTES, P0, P1);
        assertThat(baseOffsets()).containsExactlyInAnyOrder(List.of(8L * 257 - 1), List.of());
        fetch(8 * 257, MAX_BYTES, P0, P1);
        assertThat(baseOffsets()).containsExactly(List.of(8L * 300), List.of(8L * 300));
    }

    private Log lead(Log log) {
        broker.add(log);
        broker.become(TestStates.led(log.partition(), 1, 1, 1, 1));
        return log;
    }

    private void placeholders(Log log, int count) {
        for (int i = 0; i < count; i++) {
            append(log, Placeholder.unassigned().bytes());
        }
    }

    private void append(Log log, ByteBuffer batch) {
        broker.partition(log.partition()).appendAsLeader(batch, -1, Acks.LEADER);
    }

    private void fetch(long offset, int maxBytes, TopicPartition... partitions) {
        List<ConsumerFetch.Entry> entries = entries(offset, maxBytes, partitions);
        broker.fetchHandler().fetch(new ConsumerFetch.Request(WAIT_MS, 1, MAX_BYTES, entries, true), responses::add);
    }

    private static List<ConsumerFetch.Entry> entries(long offset, int maxBytes, TopicPartition... partitions) {
        return Arrays.stream(partitions)
                .map(name -> new ConsumerFetch.Entry(name, -1, offset, -1, maxBytes))
                .toList();
    }

    /** Of the batches of each partition in the one response, which is consumed. */
    private List<List<Long>> baseOffsets() {
        assertThat(responses).hasSize(1);
        List<List<Long>> all = new ArrayList<>();
        for (ConsumerFetch.Result result : responses.remove(0)) {
            assertThat(result.error()).isEqualTo(ErrorCode.NONE);
            List<Long> offsets = new ArrayList<>();
            RecordBatches.of(result.batches()).forEach(batch -> offsets.add(batch.baseOffset()));
            all.add(offsets);
        }
        return all;
    }
}
