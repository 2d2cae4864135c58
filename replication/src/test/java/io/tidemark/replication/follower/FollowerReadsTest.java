package io.tidemark.replication.follower;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.core.log.LeaderEpochs.EpochEnd;
import io.tidemark.core.log.LeaderEpochs.EpochStart;
import io.tidemark.model.Acks;
import io.tidemark.model.ErrorCode;
import io.tidemark.model.Isolation;
import io.tidemark.model.TierState;
import io.tidemark.model.TopicPartition;
import io.tidemark.record.RecordBatches;
import io.tidemark.replication.fetch.ConsumerFetch;
import io.tidemark.replication.fetch.FetchSettings;
import io.tidemark.replication.fetch.TestLogs;
import io.tidemark.replication.fetch.internal.WatchedPartitions;
import io.tidemark.replication.internal.tier.TierRange;
import io.tidemark.replication.partition.OffsetLookup;
import io.tidemark.replication.partition.Partition;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Consumers' reads at followers (KIP-392). Broker 1 leads; broker N is in rack "rN". No time passes unless a test says so. */
final class FollowerReadsTest {
    private static final TopicPartition P0 = new TopicPartition("t", 0);
    private static final int BATCH_BYTES = TestLogs.batch("value").limit();
    private static final int LONG_WAIT_MS = 300_000;

    private final TestCluster cluster = new TestCluster(FollowerFlush.NONE);

    @AfterEach
    void shouldHaveFailedNowhere() {
        cluster.assertNothingFailed();
    }

    /** KAFKA-13767, KAFKA-13778. */
    @Test
    void shouldRedirectAtOnceToAFollowerThatThenHasAllCommittedRecords() {
        start();
        write(3);

        ConsumerFetch.Result redirect = read(1, entry(0, "r2"));
        cluster.settle();
        ConsumerFetch.Result served = read(2, entry(0, "r2"));

        assertThat(redirect.preferredReplica()).isEqualTo(2);
        assertThat(redirect.sizeBytes()).isZero();
        assertThat(redirect.highWatermark()).isEqualTo(3);
        assertThat(offsets(served)).containsExactly(0L, 1L, 2L);
        assertThat(served.preferredReplica()).isEqualTo(-1);
        assertThat(read(1, entry(3, "r3")).preferredReplica()).as("at the end").isEqualTo(3);
    }

    @Test
    void shouldServeAtTheLeaderUnlessAFollowerInTheRackIsWanted() {
        start();
        write(1);

        for (ConsumerFetch.Entry entry : List.of(
                entry(0, ""), entry(0, "r1"), entry(0, "r9"), entry(0, "").inRack("r2", false))) {
            assertThat(offsets(read(1, entry))).as(entry.toString()).containsExactly(0L);
        }
    }

    /** A broker of an earlier release names no rack in its fetches. */
    @Test
    void shouldNotRedirectToAFollowerThatNamesNoRack() {
        cluster.configure(id -> FetchSettings.DEFAULTS.withRack(id == 2 ? "" : "r" + id, true));
        startConfigured();
        write(1);

        assertThat(offsets(read(1, entry(0, "r2")))).containsExactly(0L);
    }

    @Test
    void shouldNotRedirectWithTheLeaderSelector() {
        cluster.configure(id -> FetchSettings.DEFAULTS.withRack("r" + id, id != 1));
        startConfigured();
        write(1);

        assertThat(offsets(read(1, entry(0, "r2")))).containsExactly(0L);
    }

    /** KAFKA-14372. */
    @Test
    void shouldNeitherChooseNorReadAFollowerOutsideTheInSyncSet() {
        start();
        write(1);

        cluster.setIsr(P0, 1, 3);

        assertThat(offsets(read(1, entry(0, "r2")))).containsExactly(0L);
        assertThat(read(2, entry(0, "r2")).error()).isEqualTo(ErrorCode.NOT_LEADER_OR_FOLLOWER);
    }

    @Test
    void shouldServeOnlyBatchesAndOnlyInItsOwnRack() {
        start();

        assertThat(read(2, entry(0, "r3")).error()).isEqualTo(ErrorCode.NOT_LEADER_OR_FOLLOWER);
        assertThat(read(2, entry(0, "")).error()).isEqualTo(ErrorCode.NOT_LEADER_OR_FOLLOWER);
        assertThat(cluster.broker(2).partition(P0).consumerReads().lookup(OffsetLookup.Which.LATEST, -1))
                .isInstanceOf(OffsetLookup.Refused.class);
    }

    @Test
    void shouldServeNothingUncommittedAndWaitAboveItsHighWatermark() {
        // F1. Fails if: FollowerServing.bounds returns the log end
        start();
        write(1);
        cluster.advance(Duration.ofMillis(600));
        read(2, entry(0, "r2"));
        cluster.kill(3);
        write(2);

        assertThat(cluster.log(2, P0).end().offset()).isEqualTo(3);
        assertThat(offsets(read(2, entry(0, "r2")))).containsExactly(0L);
        List<ConsumerFetch.Result> waiting = fetch(2, 1, entry(2, "r2"));
        assertThat(waiting).isEmpty();

        cluster.setIsr(P0, 1, 2);
        cluster.settle();
        assertThat(offsets(waiting.get(0))).containsExactly(2L);
    }

    @Test
    void shouldLeaveTheJudgementOfAPositionToTheLeader() {
        // F2. Fails if: FollowerServing.mayGive returns true
        start();
        write(3);
        cluster.advance(Duration.ofMillis(600));
        cluster.log(2, P0).advanceStartOffset(2);
        ConsumerFetch.Entry ofLaterEpoch = new ConsumerFetch.Entry(P0, -1, 2, 7, 10_000).inRack("r2", true);

        for (ConsumerFetch.Entry entry : List.of(entry(1, "r2"), entry(4, "r2"), ofLaterEpoch)) {
            assertThat(read(2, entry).error()).as(entry.toString()).isEqualTo(ErrorCode.NOT_LEADER_OR_FOLLOWER);
        }
        assertThat(read(1, entry(4, "r2")).error()).isEqualTo(ErrorCode.OFFSET_OUT_OF_RANGE);
        assertThat(read(1, new ConsumerFetch.Entry(P0, -1, 2, 0, 10_000).inRack("r2", true))
                        .diverging())
                .isNotNull();
    }

    @Test
    void shouldServeAPositionFromBeforeALossInATieredLogOnlyAtTheLeader() {
        int lostEpoch = evictAnEpochThatLostRecords();
        openTier(lostEpoch);

        assertThat(read(2, after(lostEpoch, 4)).error()).isEqualTo(ErrorCode.NOT_LEADER_OR_FOLLOWER);
        assertThat(awaitInSession(2, after(lostEpoch, 4))).hasSize(1);
        assertThat(read(1, after(lostEpoch, 4)).diverging()).isEqualTo(new EpochEnd(lostEpoch, 2));
        assertThat(cluster.broker(1).sessions().preferredReplica(leader(), after(lostEpoch, 4)))
                .isEqualTo(-1);
        assertThat(read(1, after(lostEpoch + 1, 4)).preferredReplica()).isEqualTo(2);
        assertThat(offsets(read(2, after(lostEpoch + 1, 4)))).containsExactly(4L);
    }

    @Test
    void shouldHoldAFetchJustUntilTheTierShowsItsTruncation() {
        int lostEpoch = evictAnEpochThatLostRecords();
        List<ConsumerFetch.Result> plain = fetch(1, 1, after(lostEpoch, 4));
        List<Integer> inSession = awaitInSession(1, after(lostEpoch, 4));
        assertThat(plain).isEmpty();
        assertThat(inSession).isEmpty();

        openTier(lostEpoch);

        assertThat(plain).extracting(ConsumerFetch.Result::diverging).containsExactly(new EpochEnd(lostEpoch, 2));
        assertThat(inSession).hasSize(1);
    }

    @Test
    void shouldNotRedirectBelowTheFollowersLogStart() {
        start();
        write(3);
        cluster.advance(Duration.ofMillis(600));
        cluster.log(2, P0).advanceStartOffset(2);
        write(1);

        assertThat(offsets(read(1, entry(1, "r2")))).containsExactly(1L, 2L, 3L);
        assertThat(read(1, entry(2, "r2")).preferredReplica()).isEqualTo(2);
    }

    @Test
    void shouldWakeAReaderWhenItsMinimumIsCommitted() {
        start();
        List<ConsumerFetch.Result> waiting = fetch(2, 2 * BATCH_BYTES, entry(0, "r2"));
        cluster.advance(Duration.ofSeconds(30));

        write(1);
        assertThat(waiting).isEmpty();
        write(1);

        assertThat(offsets(waiting.get(0))).containsExactly(0L, 1L);
    }

    @Test
    void shouldCountWhatAReaderIsGivenOnceAndWhereItWasServed() {
        start();
        fetch(2, 1, entry(0, "r2"));
        write(1);
        fetch(2, 2 * BATCH_BYTES, entry(0, "r2"));
        assertThat(cluster.broker(2).partition(P0).servedBytes()).isEqualTo(BATCH_BYTES);

        write(1);

        assertThat(cluster.broker(2).partition(P0).servedBytes()).isEqualTo(3L * BATCH_BYTES);
        assertThat(cluster.broker(1).partition(P0).servedBytes()).isZero();
    }

    /** KAFKA-9731. */
    @Test
    void shouldSpendAnExchangeOnACommitOnlyWhileThereAreReaders() {
        start();
        assertThat(exchangesOfAWrite()).isEqualTo(2);

        fetch(2, 1, entry(1, "r2"));
        assertThat(exchangesOfAWrite()).isEqualTo(3);
        write(1);

        cluster.advance(Duration.ofSeconds(11));
        assertThat(exchangesOfAWrite()).isEqualTo(2);
    }

    @Test
    void shouldEndTheWaitsOfFetchesAndSessionsWhenTheLeaderFallsSilent() {
        start();
        List<ConsumerFetch.Result> waiting = fetch(2, 1, entry(0, "r2"));
        List<Integer> session = awaitInSession(2, entry(0, "r2"));
        cluster.advance(Duration.ofSeconds(5));
        assertThat(waiting).isEmpty();
        assertThat(session).isEmpty();

        cluster.kill(1);
        cluster.advance(Duration.ofSeconds(3));

        assertThat(waiting.get(0).error()).isEqualTo(ErrorCode.NOT_LEADER_OR_FOLLOWER);
        assertThat(session).hasSize(1);
    }

    @Test
    void shouldEndASessionsWaitForARedirectAndForACommit() {
        start();
        read(1, entry(0, "r2"));
        fetch(2, 1, entry(0, "r2"));

        assertThat(awaitInSession(1, entry(0, "r2"))).hasSize(1);
        List<Integer> atFollower = awaitInSession(2, entry(0, "r2"));
        assertThat(atFollower).isEmpty();
        write(1);
        assertThat(atFollower).hasSize(1);
    }

    /** After an unclean election even records below its high watermark may be gone. */
    @Test
    void shouldServeInANewEpochOnlyOnceItsLogIsCompared() {
        start();
        cluster.kill(3);
        cluster.setIsr(P0, 1, 2);
        write(2);
        cluster.advance(Duration.ofMillis(600));
        assertThat(offsets(read(2, entry(0, "r2")))).hasSize(2);

        cluster.elect(P0, 3, 3, 2);

        assertThat(read(2, entry(0, "r2")).error()).isEqualTo(ErrorCode.NOT_LEADER_OR_FOLLOWER);
    }

    private void start() {
        cluster.configure(id -> FetchSettings.DEFAULTS.withRack("r" + id, true));
        startConfigured();
    }

    private void startConfigured() {
        List.of(1, 2, 3).forEach(cluster::start);
        cluster.create(P0, 1, 2, 3);
        cluster.elect(P0, 1, 1, 2, 3);
        cluster.advance(Duration.ofMillis(600));
    }

    /** Returns that epoch. It has the offsets 0 and 1, the next one has 2 to 4, and only 4 is local. */
    private int evictAnEpochThatLostRecords() {
        start();
        write(2);
        int lostEpoch = leader().view().leaderEpoch();
        cluster.elect(P0, 1, 1, 2, 3);
        write(3);
        cluster.advance(Duration.ofMillis(600));
        cluster.tier(P0, new TierState(1, lostEpoch + 1, 0, true));
        cluster.advance(Duration.ofMillis(600));
        List.of(1, 2, 3).forEach(id -> cluster.log(id, P0).advanceStartOffset(4));
        return lostEpoch;
    }

    private void openTier(int lostEpoch) {
        List<EpochStart> epochs = List.of(new EpochStart(lostEpoch, 0), new EpochStart(lostEpoch + 1, 2));
        leader().tierEvents().onConfirmed(leader().tier().term().orElseThrow(), new TierRange(0, 4, 0, 0, epochs));
        cluster.broker(1).signals().startMoved(P0);
        cluster.settle();
    }

    private Partition leader() {
        return cluster.broker(1).partition(P0);
    }

    private static ConsumerFetch.Entry after(int lastEpoch, long offset) {
        return new ConsumerFetch.Entry(P0, -1, offset, lastEpoch, 10_000).inRack("r2", true);
    }

    private void write(int batches) {
        for (int i = 0; i < batches; i++) {
            cluster.broker(1).produce(Acks.LEADER, 0, P0, TestLogs.batch("value"));
            cluster.settle();
        }
    }

    private int exchangesOfAWrite() {
        int before = cluster.exchanges();
        write(1);
        return cluster.exchanges() - before;
    }

    private static ConsumerFetch.Entry entry(long offset, String rack) {
        return new ConsumerFetch.Entry(P0, -1, offset, -1, 10_000).inRack(rack, true);
    }

    /** The result of a fetch that must not wait. */
    private ConsumerFetch.Result read(int broker, ConsumerFetch.Entry entry) {
        List<ConsumerFetch.Result> results = fetch(broker, 1, entry);
        assertThat(results).hasSize(1);
        return results.get(0);
    }

    /** The list gets the result when the fetch completes. */
    private List<ConsumerFetch.Result> fetch(int broker, int minBytes, ConsumerFetch.Entry entry) {
        List<ConsumerFetch.Result> results = new ArrayList<>();
        cluster.broker(broker)
                .fetchHandler()
                .fetch(new ConsumerFetch.Request(LONG_WAIT_MS, minBytes, 10_000, List.of(entry)), results::addAll);
        return results;
    }

    /** The list gets an element when the wait ends. */
    private List<Integer> awaitInSession(int broker, ConsumerFetch.Entry entry) {
        List<Integer> ended = new ArrayList<>();
        WatchedPartitions<String> session = cluster.broker(broker).watches().open();
        session.put("handle", entry);
        session.await(Isolation.READ_UNCOMMITTED, 1, LONG_WAIT_MS, ended::add);
        return ended;
    }

    private static List<Long> offsets(ConsumerFetch.Result result) {
        assertThat(result.error()).isEqualTo(ErrorCode.NONE);
        List<Long> offsets = new ArrayList<>();
        RecordBatches.of(result.batches()).forEach(batch -> offsets.add(batch.baseOffset()));
        return offsets;
    }
}
