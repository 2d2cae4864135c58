package io.tidemark.replication.fetch.internal;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.core.testkit.ManualClock;
import io.tidemark.core.testkit.ManualEventLoops;
import io.tidemark.core.testkit.ManualScheduler;
import io.tidemark.model.Acks;
import io.tidemark.model.ErrorCode;
import io.tidemark.model.Isolation;
import io.tidemark.model.TopicId;
import io.tidemark.model.TopicPartition;
import io.tidemark.replication.fetch.ConsumerFetch;
import io.tidemark.replication.fetch.TestBroker;
import io.tidemark.replication.fetch.TestLogs;
import io.tidemark.replication.fetch.TestStates;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class WatchedPartitionsTest {
    private static final int PARTITIONS = 3;
    private static final int WAIT_MS = 500;
    private static final int BATCH_BYTES = TestLogs.batch("0123456789").limit();

    private final ManualScheduler scheduler = new ManualScheduler(new ManualClock(0, 0));
    private final TestLogs logs = new TestLogs(scheduler);
    private final TestBroker broker = new TestBroker(1, new ManualEventLoops(scheduler));
    private final WatchedPartitions<Integer> session = broker.watches().open();

    /** The milliseconds that were left when a wait ended. */
    private final List<Integer> ended = new ArrayList<>();

    @BeforeEach
    void watchIdlePartitions() {
        for (int index = 0; index < PARTITIONS; index++) {
            broker.add(logs.open(name(index)));
            broker.become(TestStates.led(name(index), 1, 1, 1, 1));
            session.put(index, entry(index, 0));
        }
        await(1);
        scheduler.advance(Duration.ofMillis(WAIT_MS));
        assertThat(ended).containsExactly(0);
        assertThat(session.takeMarked()).containsExactly(0, 1, 2);
        ended.clear();
    }

    @AfterEach
    void shouldLeaveNothingBehind() {
        session.close();
        assertThat(broker.watches().size()).isZero();
        assertThat(broker.waiting()).isZero();
        broker.assertNothingFailed();
    }

    @Test
    void shouldWaitUnderOneKeyAndMarkOnlyWhatGotRecords() {
        await(1);
        assertThat(broker.waiting()).isEqualTo(1);
        scheduler.advance(Duration.ofMillis(200));

        write(1, "0123456789");

        assertThat(ended).containsExactly(WAIT_MS - 200);
        assertThat(session.takeMarked()).containsExactly(1);
        assertThat(session.takeMarked()).isEmpty();
    }

    @Test
    void shouldNotLoseRecordsThatArriveBetweenTwoFetches() {
        write(2, "0123456789");

        await(1);

        assertThat(ended).containsExactly(WAIT_MS);
        assertThat(session.takeMarked()).containsExactly(2);
    }

    @Test
    void shouldSumTheBytesOfAllPartitionsOnce() {
        write(0, "0123456789");
        await(4 * BATCH_BYTES);

        write(0, "0123456789");
        write(1, "0123456789");
        assertThat(ended).isEmpty();
        write(2, "0123456789");

        assertThat(ended).containsExactly(WAIT_MS);
    }

    @Test
    void shouldCountExactlyFromWhereTheConsumerWasAtTheEnd() {
        for (int i = 0; i < 20; i++) {
            write(0, "0123456789");
        }
        session.put(0, entry(0, 20));
        await(5_000);

        write(0, "x".repeat(5_000));

        assertThat(ended).containsExactly(WAIT_MS);
    }

    @ParameterizedTest
    @CsvSource({"3, true", "4, false"})
    void shouldCountTheBytesOfAConsumerThatIsBehind(int minBatches, boolean isEnough) {
        for (int i = 0; i < 4; i++) {
            write(0, "0123456789");
        }
        session.put(0, entry(0, 1));

        await(minBatches * BATCH_BYTES);

        assertThat(ended).hasSize(isEnough ? 1 : 0);
    }

    // Fails if: Backlog estimates from the segment's average record size
    @Test
    void shouldNotWaitWithABacklogOfLargeRecordsBehindSmallOnes() {
        for (int i = 0; i < 100; i++) {
            write(0, "0123456789");
        }
        write(0, "x".repeat(5_000));
        session.put(0, entry(0, 100));

        await(5_000);

        assertThat(ended).containsExactly(WAIT_MS);
    }

    @Test
    void shouldNotWaitIfThePositionIsNoLongerInMemory() {
        for (int i = 0; i < 300; i++) {
            write(0, "0123456789");
        }
        session.put(0, entry(0, 1));

        await(1_000 * BATCH_BYTES);

        assertThat(ended).containsExactly(WAIT_MS);
    }

    @Test
    void shouldNotEndTheWaitForUncommittedRecords() {
        broker.become(TestStates.led(name(0), 1, 1, 2, 1, 2));
        await(1);

        write(0, "0123456789");
        session.put(0, entry(0, 1));
        broker.watches().changed(name(0));

        assertThat(ended).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"leader moves", "new epoch", "topic is deleted", "records are deleted"})
    void shouldEndTheWaitAtOnceForAnIdlePartitionThatFails(String cause) {
        write(1, "0123456789");
        await(1_000_000);
        session.takeMarked();

        switch (cause) {
            case "leader moves" -> broker.become(TestStates.led(name(1), 2, 2, 2, 1, 2));
            case "new epoch" -> broker.become(TestStates.led(name(1), 1, 2, 2, 1));
            case "topic is deleted" -> broker.stop(name(1), ErrorCode.UNKNOWN_TOPIC_OR_PARTITION);
            default -> {
                broker.partition(name(1)).deleteRecords(1, false);
                broker.signals().startMoved(name(1));
            }
        }

        assertThat(ended).containsExactly(WAIT_MS);
        assertThat(session.takeMarked()).containsExactly(1);
    }

    /** The prediction must agree with the read, or a consumer would spin, or hear of an error late. */
    @Test
    void shouldWaitExactlyIfTheReadWould() {
        write(0, "0123456789");
        broker.become(TestStates.led(name(0), 1, 3, 2, 1));
        write(0, "0123456789");
        for (int i = 0; i < 4 * 4 * 4 * 2; i++) {
            ConsumerFetch.Entry entry = new ConsumerFetch.Entry(
                    name(0),
                    List.of(-1, 2, 3, 4).get(i % 4),
                    i / 4 % 4,
                    List.of(-1, 1, 3, 4).get(i / 16 % 4),
                    1_000,
                    i < 64 ? TestLogs.TOPIC_ID : new TopicId(1, 2));
            List<List<ConsumerFetch.Result>> answers = new ArrayList<>();
            ended.clear();

            session.put(0, entry);
            await(1);
            broker.fetchHandler().fetch(new ConsumerFetch.Request(WAIT_MS, 1, 1_000, List.of(entry)), answers::add);

            assertThat(ended).as("%s", entry).hasSameSizeAs(answers);
            scheduler.advance(Duration.ofMillis(WAIT_MS));
        }
    }

    @Test
    void shouldIgnoreARemovedPartitionAndNotDisturbAnotherSession() {
        WatchedPartitions<String> other = broker.watches().open();
        other.put("same", entry(0, 0));
        other.takeMarked();
        session.remove(0);
        await(1);

        write(0, "0123456789");

        assertThat(ended).isEmpty();
        assertThat(session.takeMarked()).isEmpty();
        assertThat(other.takeMarked()).containsExactly("same");
        other.close();
    }

    @Test
    void shouldCancelTheWaitWhenItIsClosed() {
        await(1);

        session.close();
        write(0, "0123456789");
        scheduler.advance(Duration.ofMillis(WAIT_MS));

        assertThat(ended).isEmpty();
    }

    private void await(int minBytes) {
        session.await(Isolation.READ_UNCOMMITTED, minBytes, WAIT_MS, ended::add);
    }

    private void write(int index, String value) {
        broker.produce(Acks.LEADER, 0, name(index), TestLogs.batch(value));
    }

    private static TopicPartition name(int index) {
        return new TopicPartition("t", index);
    }

    private static ConsumerFetch.Entry entry(int index, long fetchOffset) {
        return new ConsumerFetch.Entry(name(index), 1, fetchOffset, -1, 1_000);
    }
}
