package io.tidemark.replication.fetch;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.core.log.LeaderEpochs.EpochEnd;
import io.tidemark.core.testkit.ManualClock;
import io.tidemark.core.testkit.ManualEventLoops;
import io.tidemark.core.testkit.ManualScheduler;
import io.tidemark.model.Acks;
import io.tidemark.model.ErrorCode;
import io.tidemark.model.Isolation;
import io.tidemark.model.TopicPartition;
import io.tidemark.replication.fetch.internal.WatchedPartitions;
import io.tidemark.replication.internal.LeadershipChecks;
import io.tidemark.replication.internal.ManualLeaderStore;
import io.tidemark.replication.partition.Follower;
import io.tidemark.replication.partition.OffsetLookup;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** F2 at a leader that cannot know by itself whether it has a successor. It has offsets 0 to 2 of epoch 1, and leads in epoch 2. */
final class DeposedLeaderTest {
    private static final TopicPartition NAME = new TopicPartition("t", 0);
    private static final int WAIT_MS = 600;

    private final ManualScheduler scheduler = new ManualScheduler(new ManualClock(0, 0));
    private final TestLogs logs = new TestLogs(scheduler);
    private final TestBroker broker = new TestBroker(1, new ManualEventLoops(scheduler));
    private final ManualLeaderStore store = new ManualLeaderStore();
    private final List<ConsumerFetch.Result> results = new ArrayList<>();

    @BeforeEach
    void lead() {
        broker.add(logs.open(NAME))
                .consumerReads()
                .confirmLeadershipBy(
                        new LeadershipChecks(store, scheduler.clock(), broker.signals()::leadershipConfirmed));
        broker.become(TestStates.led(NAME, 1, 1, 1, 1));
        for (int i = 0; i < 3; i++) {
            broker.produce(Acks.LEADER, 0, NAME, TestLogs.batch("record"));
        }
        broker.become(TestStates.led(NAME, 1, 2, 2, 1, 2));
    }

    @AfterEach
    void shouldLeaveNothingBehind() {
        assertThat(broker.waiting()).isZero();
        broker.assertNothingFailed();
    }

    @ParameterizedTest
    @CsvSource({"9, -1", "9, 3", "2, 3", "9, 1"})
    void shouldSendTheConsumerAwayIfItsLeadershipIsNotConfirmed(long offset, int lastEpoch) {
        for (int i = 0; i < 2; i++) {
            fetch(offset, lastEpoch);
            store.confirm();
            assertThat(results).hasSize(i);
            scheduler.advance(Duration.ofMillis(WAIT_MS));
            store.confirm();
        }

        assertThat(results)
                .extracting(ConsumerFetch.Result::error)
                .containsExactly(ErrorCode.OFFSET_NOT_AVAILABLE, ErrorCode.LEADER_NOT_AVAILABLE);
        assertThat(results).extracting(ConsumerFetch.Result::diverging).containsOnlyNulls();
    }

    @Test
    void shouldNotSendTheConsumerAwayInAResponseWithRecords() {
        TopicPartition other = new TopicPartition("t", 1);
        broker.add(logs.open(other));
        broker.become(TestStates.led(other, 1, 1, 1, 1));
        broker.produce(Acks.LEADER, 0, other, TestLogs.batch("record"));
        fetch(9, -1);
        scheduler.advance(Duration.ofSeconds(2));
        results.clear();

        for (long offset : List.of(0L, 1L)) {
            List<ConsumerFetch.Entry> entries =
                    List.of(entry(9, -1), new ConsumerFetch.Entry(other, -1, offset, -1, 10_000));
            broker.fetchHandler().fetch(new ConsumerFetch.Request(0, 1, 10_000, entries), results::addAll);
        }

        assertThat(results)
                .extracting(ConsumerFetch.Result::error)
                .containsExactly(
                        ErrorCode.OFFSET_NOT_AVAILABLE, ErrorCode.NONE, ErrorCode.LEADER_NOT_AVAILABLE, ErrorCode.NONE);
        assertThat(results.get(1).sizeBytes()).isPositive();
    }

    @Test
    void shouldRejectInTheSameFetchOnceItIsConfirmed() {
        fetch(9, -1);
        fetch(9, 1);
        assertThat(results).isEmpty();

        store.confirmAll();
        store.confirmAll();

        assertThat(results.get(0).error()).isEqualTo(ErrorCode.OFFSET_OUT_OF_RANGE);
        assertThat(results.get(1).diverging()).isEqualTo(new EpochEnd(1, 3));
    }

    @Test
    void shouldEndTheWaitWithTheLeadership() {
        fetch(9, -1);

        broker.become(TestStates.led(NAME, 2, 3, 3, 1, 2));

        assertThat(results.getFirst().error()).isEqualTo(ErrorCode.NOT_LEADER_OR_FOLLOWER);
        assertThat(results.getFirst().leader()).isEqualTo(2);
    }

    @Test
    void shouldRejectAtOnceWhatNoSuccessorCouldServe() {
        broker.partition(NAME).deleteRecords(2);
        fetch(1, -1);
        fetch(Long.MAX_VALUE, -1);
        broker.become(TestStates.withReplicas(TestStates.led(NAME, 1, 2, 3, 1), 1));
        fetch(9, -1);

        assertThat(results).hasSize(3).allMatch(result -> result.error() == ErrorCode.OFFSET_OUT_OF_RANGE);
        assertThat(store.outstanding()).isEmpty();
    }

    // Fails if: Backlog takes a held rejection for urgent, so that the session's consumer fetches in a loop
    @Test
    void shouldLetASessionWaitForTheConfirmation() {
        fetch(9, -1);
        List<Integer> ended = new ArrayList<>();
        WatchedPartitions<Integer> session = broker.watches().open();
        session.put(0, entry(9, -1));

        session.await(Isolation.READ_UNCOMMITTED, 1, WAIT_MS, ended::add);
        assertThat(ended).isEmpty();
        store.confirmAll();

        assertThat(ended).containsExactly(WAIT_MS);
        session.close();
    }

    @Test
    void shouldCallALaterEpochUnknownOnlyOnceItIsConfirmed() {
        assertThat(reachOf(3)).isEqualTo(new OffsetLookup.Refused(ErrorCode.OFFSET_NOT_AVAILABLE, -1, 2));

        store.confirmAll();

        assertThat(reachOf(3)).isEqualTo(new OffsetLookup.Found(-1, 2));
    }

    /** Broker 2 may have more of epoch 1, and would commit it if it were elected. Broker 3 is not in sync. */
    @Test
    void shouldEndAnEarlierEpochWithoutACheckOnceItsSuccessorsHaveFetched() {
        assertThat(reachOf(2)).isEqualTo(new OffsetLookup.Found(3, 2, -1, 2));
        assertThat(store.outstanding()).isEmpty();
        assertThat(reachOf(1)).isEqualTo(new OffsetLookup.Refused(ErrorCode.OFFSET_NOT_AVAILABLE, -1, 2));

        broker.partition(NAME)
                .countFollowerFetch(
                        new FetchEntry(TestLogs.TOPIC_ID, NAME, 2, 3, 1, 0, 1_000),
                        new Follower(2, TestBroker.epochOf(2)),
                        broker.nowNs());

        assertThat(reachOf(1)).isEqualTo(new OffsetLookup.Found(3, 2, -1, 1));
    }

    private OffsetLookup reachOf(int epoch) {
        return broker.partition(NAME).consumerReads().reachOfEpoch(epoch, -1);
    }

    private void fetch(long offset, int lastEpoch) {
        broker.fetchHandler()
                .fetch(
                        new ConsumerFetch.Request(WAIT_MS, 1, 10_000, List.of(entry(offset, lastEpoch))),
                        results::addAll);
    }

    private static ConsumerFetch.Entry entry(long offset, int lastEpoch) {
        return new ConsumerFetch.Entry(NAME, -1, offset, lastEpoch, 10_000);
    }
}
