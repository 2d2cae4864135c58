package io.tidemark.tiering;

import static io.tidemark.tiering.TierRig.KEYS;
import static io.tidemark.tiering.TierRig.state;
import static io.tidemark.tiering.TierRig.values;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.core.log.LeaderEpochs.EpochEnd;
import io.tidemark.core.log.LogEnd;
import io.tidemark.core.log.ReadRequest;
import io.tidemark.core.log.ReadResult;
import io.tidemark.core.testkit.SeededRandomness;
import io.tidemark.model.ErrorCode;
import io.tidemark.model.Isolation;
import io.tidemark.model.Movement;
import io.tidemark.model.PartitionState;
import io.tidemark.model.TierState;
import io.tidemark.model.TopicId;
import io.tidemark.record.MarkerBatch;
import io.tidemark.record.ProducerStamp;
import io.tidemark.record.RecordBatches;
import io.tidemark.replication.partition.ConsumerRead;
import io.tidemark.replication.partition.FollowerCount;
import io.tidemark.replication.partition.LeaderAppend;
import io.tidemark.replication.partition.OffsetLookup;
import io.tidemark.replication.partition.OffsetLookup.Which;
import io.tidemark.tiering.TierRig.Broker;
import io.tidemark.tiering.TierStatus.State;
import io.tidemark.tiering.format.DataName;
import io.tidemark.tiering.format.Extent;
import io.tidemark.tiering.format.Manifest;
import io.tidemark.tiering.format.MetaName;
import io.tidemark.tiering.format.TierKeys;
import io.tidemark.tiering.format.Writer;
import io.tidemark.tiering.store.Content;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Changes of the leader: fencing, elections that lose records, followers that restart from the tier, and purges. */
final class FailoverTest {
    private final TierRig rig = new TierRig();
    private final Broker one = rig.new Broker(1);
    private final Broker two = rig.new Broker(2);

    @AfterEach
    void close() {
        rig.close();
    }

    @BeforeEach
    void start() {
        one.become(state(1, 0, -1, 1));
        two.become(state(1, 0, -1, 1));
    }

    @Test
    void shouldFenceADeposedLeaderAndSweepItsParts() {
        replicate(30);
        two.become(state(2, 1, -1, 2));
        one.produce(30);
        // The controller has refused broker 2's entry into the in-sync set, so the deposed leader commits alone.
        one.partition.become(bumped(one.partition.state().orElseThrow()), rig.clock.monotonicNs());
        rig.settle();

        assertThat(one.status().state()).isEqualTo(State.FENCED);
        assertThat(one.partition.tier().endOffset()).isEqualTo(30);
        rig.pass(TierRig.CLAIM_LIFETIME.plus(TierRig.SWEEP_INTERVAL));
        assertThat(rig.storedData()).containsExactlyInAnyOrderElementsOf(rig.namedData());
        assertThat(rig.storedMeta()).allMatch(name -> name.writer().leaderEpoch() == 1);
    }

    @Test
    void shouldKeepASupersededClaimForItsLifetime() {
        replicate(3);
        two.become(state(2, 1, -1, 2));
        rig.pass(TierRig.CLAIM_LIFETIME.minusSeconds(1));

        assertThat(rig.storedMeta().stream().filter(MetaName::isClaim)).hasSize(2);
    }

    @Test
    void shouldServeItsTailButNoLogStartUntilTheTierIsOpen() {
        replicate(30);
        two.evict();
        two.failing = call -> true;
        two.become(state(2, 1, -1, 2));
        two.produce(5);

        assertThat(two.status().state()).isEqualTo(State.OPENING);
        assertThat(two.consume(30)).isEqualTo(values(30, 35));
        assertThat(two.lookup(Which.EARLIEST)).isEqualTo(ErrorCode.OFFSET_NOT_AVAILABLE);
        assertThat(((ConsumerRead.Data) two.read(0, Isolation.READ_UNCOMMITTED))
                        .batches()
                        .remaining())
                .isZero();

        two.failing = call -> false;
        rig.settle();
        assertThat(two.consume(0)).isEqualTo(values(0, 35));
        assertThat(two.partition.consumerReads().endOfEpoch(0, -1)).isEqualTo(new OffsetLookup.Found(30, 1, -1, 0));
    }

    // Fails if: the local log's start is given as the end of an evicted epoch
    @Test
    void shouldTellAConsumerOfAnEvictedTruncationOnlyFromTheTier() {
        replicate(5);
        two.become(state(2, 1, 1, 2));
        rig.settle();
        two.produce(40);
        rig.settle();
        two.evict();
        two.failing = call -> true;
        two.become(state(2, 2, 1, 2));
        two.produce(1);
        long position = two.log().startOffset();

        assertThat(position).isGreaterThan(5);
        assertThat(two.partition.consumerReads().endOfEpoch(0, -1))
                .isEqualTo(new OffsetLookup.Refused(ErrorCode.OFFSET_NOT_AVAILABLE, PartitionState.NO_LEADER, 2));
        assertThat(bytesAfterEpoch(0, position)).isZero();
        assertThat(bytesAfterEpoch(1, position)).isPositive();

        two.failing = call -> false;
        rig.settle();
        assertThat(two.partition.consumerReads().endOfEpoch(0, -1)).isEqualTo(new OffsetLookup.Found(5, 2, -1, 0));
        assertThat(two.read(position, 0, Isolation.READ_UNCOMMITTED))
                .isEqualTo(new ConsumerRead.Diverging(new EpochEnd(0, 5)));
    }

    private int bytesAfterEpoch(int epoch, long offset) {
        return ((ConsumerRead.Data) two.read(offset, epoch, Isolation.READ_UNCOMMITTED))
                .batches()
                .remaining();
    }

    @Test
    void shouldWaitForTheTierAfterALossAndContinueFromItsEnd() {
        one.send(new ProducerStamp(9, (short) 0, 0));
        one.produce(29);
        rig.settle();
        two.failing = call -> true;
        two.become(state(2, 1, 1, 2));
        rig.settle();
        assertThat(two.status().state()).isEqualTo(State.WAITING);
        assertThat(((LeaderAppend.Refused) two.send(ProducerStamp.NONE)).error())
                .isEqualTo(ErrorCode.NOT_LEADER_OR_FOLLOWER);

        two.failing = call -> false;
        rig.settle();
        two.produce(1);
        assertThat(((LeaderAppend.Appended) two.send(new ProducerStamp(9, (short) 0, 0))).firstOffset())
                .isZero();
        assertThat(two.consume(0)).isEqualTo(values(0, 31));
    }

    @Test
    void shouldKeepItsTailIfSegmentsAreEvictedDuringTheOpening() {
        // The tier ends where a segment does.
        replicate(28);
        one.failing = call -> true;
        one.produce(5);
        two.copy(one, 33);
        two.beforeLogCall.put("epochs", two::evict);
        two.become(state(2, 1, 1, 2));
        rig.settle();

        assertThat(two.log().startOffset()).isEqualTo(28);
        assertThat(two.consume(0)).isEqualTo(values(0, 33));
    }

    @Test
    void shouldEndTransactionsWhoseMarkersWereLostAsTheTierRecordedThem() {
        one.sendInTransaction(7, 0, 1);
        one.sendInTransaction(8, 0, 1);
        one.sendInTransaction(9, 0, 1);
        one.endTransaction(7, 1, true);
        one.endTransaction(8, 1, false);
        rig.settle();
        assertThat(rig.head().endOffset()).isEqualTo(2);

        two.become(state(2, 1, 1, 2));
        two.produce(1);
        assertThat(two.partition.view().lastStableOffset()).isEqualTo(5);
        assertThat(two.consume(0)).containsExactly("0=v0", "4=v4");
        assertThat(RecordBatches.of(
                        ((ReadResult.Data) two.log().read(new ReadRequest(2, 1 << 10, 4, ReadRequest.Minimum.NONE)))
                                .batches()))
                .extracting(batch -> MarkerBatch.in(batch).orElseThrow().commit())
                .containsExactly(true, false);
    }

    @Test
    void shouldBeStuckIfACleanLeaderLacksTieredRecords() {
        one.produce(30);
        rig.settle();
        List<DataName> before = rig.storedData();
        two.become(state(2, 1, -1, 2));
        two.produce(60);
        rig.settle();

        assertThat(two.status().state()).isEqualTo(State.STUCK);
        assertThat(rig.storedData()).isEqualTo(before);
        assertThat(two.partition.tier().endOffset()).isZero();
    }

    @Test
    void shouldBeStuckAtPartsWithoutAManifestAndDeleteNone() {
        replicate(30);
        List<DataName> before = rig.storedData();
        rig.bucket.objects().remove(KEYS.of(rig.head().name()));
        two.become(state(2, 1, -1, 2));
        rig.pass(TierRig.SWEEP_INTERVAL.multipliedBy(2));

        assertThat(two.status().state()).isEqualTo(State.STUCK);
        assertThat(two.status().reason()).contains("no manifest");
        assertThat(rig.storedData()).isEqualTo(before);
    }

    @Test
    void shouldGoOnUploadingAfterADamagedTrailer() {
        replicate(30);
        byte[] last = rig.bucket
                .objects()
                .get(KEYS.of(
                        Extent.holding(rig.head().extents(), 29).orElseThrow().name()));
        last[last.length - 10] ^= 1;
        two.become(state(2, 1, -1, 2));
        two.produce(5);
        rig.settle();

        assertThat(rig.head().endOffset()).isEqualTo(35);
    }

    @Test
    void shouldBeginANewTierAtATrimThatPrecededItsOpening() {
        one.produce(5);
        rig.bucket.objects().clear();
        one.failing = call -> true;
        one.become(state(1, 1, -1, 1));
        one.produce(45);
        one.partition.deleteRecords(40);
        one.failing = call -> false;
        rig.settle();

        assertThat(one.status().state()).isEqualTo(State.OPEN);
        assertThat(List.of(rig.head().startOffset(), rig.head().endOffset())).containsExactly(40L, 50L);
    }

    @Test
    void shouldSendANewFollowerToTheTierEndWithStatesThatSurviveAPowerLoss() {
        one.send(new ProducerStamp(9, (short) 0, 0));
        one.produce(29);
        rig.settle();
        assertThat(two.fetchFrom(one)).isEqualTo(new FollowerCount.Refused(ErrorCode.OFFSET_OUT_OF_RANGE, 0, 30));
        assertThat(two.partition.tier().takeRestartPoint(30)).isEmpty();
        two.partition.restartFromTier(
                0, two.partition.tier().takeRestartPoint(30).orElseThrow());

        two.disk.powerLoss(new SeededRandomness(1));
        two.start();
        assertThat(two.log().end()).isEqualTo(new LogEnd(30, 0, 0));
        two.become(state(1, 0, -1, 1));
        one.produce(2);
        two.copy(one, 32);
        two.become(state(2, 1, -1, 2));
        assertThat(((LeaderAppend.Appended) two.send(new ProducerStamp(9, (short) 0, 0))).firstOffset())
                .isZero();
        assertThat(two.consume(0)).isEqualTo(values(0, 32));
    }

    @Test
    void shouldSendAFollowerWhoseRestartWasInterruptedAgain() {
        one.produce(30);
        rig.settle();
        two.partition.restartAsFollower(0, 30);

        assertThat(two.fetchFrom(one)).isEqualTo(new FollowerCount.Refused(ErrorCode.OFFSET_OUT_OF_RANGE, 0, 30));
    }

    @Test
    void shouldPurgeAllButTheTombstoneAlsoWhatADeposedLeaderPutsLater() {
        one.produce(30);
        rig.settle();
        CompletableFuture<Void> purged = two.tiers.purge(KEYS, 1);
        rig.pass(TierRig.TICK);
        assertThat(purged).isCompleted();
        assertThat(rig.storedData()).isEmpty();

        two.tiers.close();
        one.produce(30);
        rig.settle();
        assertThat(one.status().state()).isEqualTo(State.CLOSED);
        assertThat(rig.storedData()).isNotEmpty();
        // No process remembers the purge or the put.
        one.tiers.close();
        rig.new Broker(3).tiers.sweepPurged();
        rig.pass(TierRig.TICK);
        assertThat(rig.storedData()).isEmpty();
        assertThat(rig.storedMeta())
                .containsExactly(
                        MetaName.claim(Writer.purging(1)), Manifest.tombstone(1).name());
    }

    @Test
    void shouldSweepAllPurgedTiersAndNoOtherAlsoAfterAFailure() {
        one.produce(30);
        rig.settle();
        List<String> late = new ArrayList<>();
        for (int partition = 0; partition < 120; partition++) {
            TierKeys keys = new TierKeys(new TopicId(partition % 2 * 2, 1), partition);
            var unused = two.tiers.purge(keys, 1);
            if (partition % 59 < 2) {
                late.add(keys.of(new DataName(0, new Writer(1, 0, 0), 0, false)));
            }
        }
        rig.pass(TierRig.TICK);
        List<String> tidy = rig.bucket.list("", "", Integer.MAX_VALUE).join();
        late.forEach(
                key -> rig.bucket.put(key, Content.of(ByteBuffer.allocate(1))).join());

        two.failing = ("delete " + late.get(0))::equals;
        for (int pass = 0; pass < 2; pass++) {
            two.tiers.sweepPurged();
            rig.pass(TierRig.TICK);
        }
        assertThat(rig.bucket.list("", "", Integer.MAX_VALUE).join())
                .containsAll(tidy)
                .filteredOn(late::contains)
                .containsExactly(late.get(0));

        two.failing = call -> false;
        two.tiers.sweepPurged();
        rig.pass(TierRig.TICK);
        assertThat(rig.bucket.list("", "", Integer.MAX_VALUE).join()).isEqualTo(tidy);
    }

    /** After 49 other tiers, the late keys are the last of a listing. */
    @ParameterizedTest
    @ValueSource(ints = {0, 49})
    void shouldSweepWhatAnEarlierPurgePutsLate(int others) {
        for (int partition = 0; partition < others; partition++) {
            var unused = two.tiers.purge(new TierKeys(new TopicId(0, 1), partition), 1);
        }
        TierKeys keys = new TierKeys(new TopicId(0, 2), 0);
        var unused = two.tiers.purge(keys, 2);
        rig.pass(TierRig.TICK);
        List<String> tidy = rig.bucket.list("", "", Integer.MAX_VALUE).join();
        for (MetaName late :
                List.of(MetaName.claim(Writer.purging(1)), Manifest.tombstone(1).name())) {
            rig.bucket.put(keys.of(late), Content.of(ByteBuffer.allocate(1))).join();
        }

        two.tiers.sweepPurged();
        rig.pass(TierRig.TICK);

        assertThat(rig.bucket.list("", "", Integer.MAX_VALUE).join()).isEqualTo(tidy);
    }

    @Test
    void shouldPurgeNothingOfAHigherGeneration() {
        one.produce(30);
        rig.settle();
        two.become(state(2, 5, 5, 2).withTier(new TierState(2, 5)));
        CompletableFuture<Void> purged = one.tiers.purge(KEYS, 1);
        rig.settle();

        assertThat(purged).isCompleted();
        assertThat(two.consume(0)).isEqualTo(values(0, 30));
    }

    /** Both brokers have the records, and know that they are tiered. */
    private void replicate(int count) {
        one.produce(count);
        two.copy(one, count);
        rig.settle();
        two.copy(one, count);
    }

    private static PartitionState bumped(PartitionState state) {
        return new PartitionState(
                state.topicId(),
                state.partition(),
                state.leader(),
                state.leaderEpoch(),
                state.partitionEpoch() + 1,
                state.replicas(),
                state.isr(),
                state.eligible(),
                1,
                1,
                Movement.NONE,
                state.tier(),
                state.mirror());
    }
}
