package io.tidemark.tiering;

import static io.tidemark.tiering.TierRig.state;
import static io.tidemark.tiering.TierRig.values;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.core.log.internal.RestartPoint;
import io.tidemark.model.ErrorCode;
import io.tidemark.model.Isolation;
import io.tidemark.record.ProducerStamp;
import io.tidemark.replication.partition.FollowerCount;
import io.tidemark.replication.partition.LeaderAppend;
import io.tidemark.replication.partition.OffsetLookup;
import io.tidemark.tiering.TierRig.Broker;
import io.tidemark.tiering.TierRig.Controller;
import io.tidemark.tiering.TierStatus.State;
import io.tidemark.tiering.format.TierObjects;
import io.tidemark.tiering.store.ObjectStore;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** R8: what goes on while the store fails. A batch has about 70 bytes. */
final class OutageTest {
    private static final long RETENTION_BYTES = 2_000;

    private final TierRig rig = new TierRig();
    private final Broker one = rig.new Broker(1).become(state(1, 0, -1, 1));
    private final Broker two = rig.new Broker(2).become(state(1, 0, -1, 1));

    @AfterEach
    void close() {
        rig.close();
    }

    // Fails if: retention goes by the parts alone; the start is not recorded
    @Test
    void shouldApplyRetentionBySizeAndUploadAgainAfterARestart() {
        outageAfter(10);
        retain(-1, RETENTION_BYTES);
        one.produce(100);
        rig.settle();
        one.evict();
        long start = one.log().startOffset();

        assertThat(one.log().sizeBytes()).isBetween(RETENTION_BYTES, RETENTION_BYTES + 1_024);
        assertThat(rig.recorded.startOffset()).isEqualTo(start);

        one.disk.processCrash();
        one.failing = call -> false;
        one.start();
        one.become(state(1, 1, -1, 1));
        rig.settle();

        assertThat(one.status().state()).isEqualTo(State.OPEN);
        assertThat(List.of(rig.head().startOffset(), rig.head().endOffset())).containsExactly(start, 110L);
    }

    // Fails if: the local log is shortened before the state has the start
    @Test
    void shouldDeleteNothingWhileNeitherTheStoreNorTheControllerResponds() {
        outageAfter(10);
        rig.controller = Controller.UNREACHABLE;
        retain(-1, RETENTION_BYTES);
        one.produce(100);
        rig.settle();
        one.evict();

        assertThat(one.log().startOffset()).isEqualTo(10);
    }

    @Test
    void shouldLeaveZooKeeperAloneWhileManifestsTakeTheStart() {
        one.produce(10);
        rig.settle();
        retain(-1, RETENTION_BYTES);

        for (int round = 0; round < 3; round++) {
            one.produce(50);
            rig.settle();
        }

        assertThat(rig.head().startOffset()).isGreaterThan(100);
        assertThat(rig.recorded.startOffset()).isZero();
    }

    // Fails if: old timestamps in the local log expire a tier that the leader has not read
    @Test
    void shouldExpireAnUnreadTierOnlyByWhenTheLocalRecordsArrived() {
        outageAfter(10);
        one.become(state(1, 1, -1, 1));
        retain(Duration.ofSeconds(5).toMillis(), -1);
        one.timestampShiftMs = -Duration.ofHours(1).toMillis();
        one.produce(30);

        rig.settle();
        assertThat(one.partition.tier().logStartOffset()).isZero();

        rig.settle();
        assertThat(one.partition.tier().logStartOffset()).isEqualTo(40);
        assertThat(one.log().startOffset()).isEqualTo(40);
    }

    // Fails if: a leader that has lost records opens the tier at the manifest's start
    @Test
    void shouldContinueAboveARecordedStartAfterAnElectionThatLosesRecords() {
        outageAfter(10);
        one.produce(30);
        one.partition.deleteRecords(35);
        rig.settle();
        one.tiers.close();

        two.become(state(2, 1, 1, 2));
        rig.settle();
        two.produce(1);

        assertThat(two.consume(35)).isEqualTo(values(35, 36));
    }

    @Test
    void shouldFollowTheTrimOfAMirrorsSource() {
        outageAfter(10);
        one.produce(30);

        one.partition.mirrorEvents().trim(0, 35);
        rig.settle();

        assertThat(one.log().startOffset()).isEqualTo(35);
    }

    // Fails if: a follower is sent to the tier end however often it comes back
    @Test
    void shouldServeAFollowerThatComesBackFromTheTierEnd() {
        one.produce(30);
        rig.settle();
        for (int i = 0; i <= Shortcuts.PATIENCE_FETCHES; i++) {
            assertThat(two.fetchFrom(one)).isEqualTo(new FollowerCount.Refused(ErrorCode.OFFSET_OUT_OF_RANGE, 0, 30));
        }

        rig.pass(TierRig.TICK.multipliedBy(Shortcuts.PATIENCE_TICKS + 1));
        two.copy(one, 30);

        assertThat(two.log().end().offset()).isEqualTo(30);
    }

    // Fails if: only an open tier can confirm a follower's last batch
    @Test
    void shouldTakeBackAFollowerThatHasAllWhileTheTierCannotBeOpened() {
        one.produce(10);
        two.copy(one, 10);
        outageAfter(0);
        one.become(state(1, 1, -1, 1));
        two.become(state(1, 1, -1, 1));

        assertThat(one.log().startOffset()).isEqualTo(10);
        assertThat(two.fetchFrom(one)).isInstanceOf(FollowerCount.Counted.class);
    }

    // Fails if: a leader forgets with its first append where its log had ended
    @Test
    void shouldTakeBackAFollowerThatLacksOnlyWhatTheNewLeaderHasWritten() {
        one.produce(10);
        two.copy(one, 10);
        outageAfter(0);
        one.become(state(1, 1, -1, 1));
        two.become(state(1, 1, -1, 1));

        one.produce(2);
        two.copy(one, 12);

        assertThat(one.log().startOffset()).isEqualTo(10);
        assertThat(two.log().end().offset()).isEqualTo(12);
    }

    // R7. Fails if: the leader's point lacks the producer states
    @Test
    void shouldRestartAFollowerWithTheLeadersPoint() {
        ProducerStamp stamp = new ProducerStamp(9, (short) 0, 0);
        one.send(stamp);
        outageAfter(29);
        two.failing = call -> true;
        RestartPoint sent = sentPoint().orElseThrow();

        assertThat(two.partition.tier().takeRestartPoint(30, sent)).isEmpty();
        two.partition.restartFromTier(
                0, two.partition.tier().takeRestartPoint(30, sent).orElseThrow());
        one.produce(2);
        two.copy(one, 32);
        two.become(state(2, 1, -1, 2));

        assertThat(((LeaderAppend.Appended) two.send(stamp)).firstOffset()).isZero();
    }

    @Test
    void shouldTakeTheLeadersPointIfTheStoreHangs() {
        ObjectStore hung = (ObjectStore) Proxy.newProxyInstance(
                ObjectStore.class.getClassLoader(),
                new Class<?>[] {ObjectStore.class},
                (proxy, method, arguments) -> new CompletableFuture<>());
        RestartPoints points = new RestartPoints(
                TierRig.NAME, new TierObjects(hung, TierRig.KEYS), (runner, failure) -> {}, Duration.ofNanos(1));
        RestartPoint sent = RestartPoint.withoutProducers(30, 0);

        assertThat(points.take(30, sent, 0)).isEmpty();
        assertThat(points.take(30, sent, RestartPoints.PATIENCE_TICKS)).isEmpty();
        assertThat(points.take(30, sent, RestartPoints.PATIENCE_TICKS + 1)).contains(sent);
    }

    @Test
    void shouldNotTakeTheLeadersPointIfTheBucketLacksTheTier() {
        outageAfter(30);
        RestartPoint sent = sentPoint().orElseThrow();
        rig.bucket.objects().clear();

        for (int fetch = 0; fetch < 3; fetch++) {
            assertThat(two.partition.tier().takeRestartPoint(30, sent)).isEmpty();
            rig.pass(TierRig.TICK.multipliedBy(RestartPoints.PATIENCE_TICKS + 1));
        }
    }

    @Test
    void shouldSendNoPointToAFollowerThatCanCopyNorWhileTheBucketMayBeLost() {
        one.produce(30);
        rig.settle();
        assertThat(sentPoint()).isEmpty();
        outageAfter(0);
        assertThat(sentPoint()).isPresent();

        rig.isWrongBucket = true;
        rig.settle();

        assertThat(sentPoint()).isEmpty();
    }

    @Test
    void shouldSayThatAFollowerWaitsUntilTheTierIsOpen() {
        outageAfter(30);
        one.become(state(1, 1, -1, 1));
        two.become(state(1, 1, -1, 1));
        assertThat(one.partition.tier().holdsUpFollower()).isFalse();

        assertThat(two.fetchFrom(one)).isEqualTo(new FollowerCount.Refused(ErrorCode.OFFSET_NOT_AVAILABLE, 30));
        assertThat(one.partition.tier().holdsUpFollower()).isTrue();

        one.failing = call -> false;
        rig.settle();
        assertThat(one.partition.tier().holdsUpFollower()).isFalse();
    }

    // Fails if: a consumer that has fallen behind retention waits for the store; a start is given that a manifest may
    // have passed
    @Test
    void shouldTellTheStartOfAnUnreadTierOnceAllOlderRecordsAreDeleted() {
        outageAfter(10);
        one.produce(10);
        one.become(state(1, 1, -1, 1));
        one.partition.deleteRecords(15);
        assertThat(one.lookup(OffsetLookup.Which.EARLIEST)).isEqualTo(ErrorCode.OFFSET_NOT_AVAILABLE);

        retain(-1, RETENTION_BYTES);
        one.produce(100);
        rig.settle();

        long start = rig.recorded.startOffset();
        assertThat(one.status().state()).isEqualTo(State.OPENING);
        assertThat(one.lookup(OffsetLookup.Which.EARLIEST)).isEqualTo(start);
        assertThat(one.partition.consumerReads().lookupTime(0, -1, Isolation.READ_UNCOMMITTED, () -> true))
                .isInstanceOfSatisfying(
                        OffsetLookup.Found.class,
                        found -> assertThat(found.offset()).isEqualTo(start));
    }

    @Test
    void shouldTellTheStartOfALogThatBeganDuringTheOutage() {
        outageAfter(0);
        one.become(state(1, 1, -1, 1));
        one.produce(5);

        assertThat(one.status().state()).isEqualTo(State.OPENING);
        assertThat(one.lookup(OffsetLookup.Which.EARLIEST)).isEqualTo(0L);
    }

    private Optional<RestartPoint> sentPoint() {
        return one.partition.tier().restartPointFor(two.entry(), 30);
    }

    private void outageAfter(int count) {
        one.produce(count);
        rig.settle();
        one.evict();
        one.failing = call -> true;
    }

    private void retain(long ms, long bytes) {
        one.log().reconfigure(TierRig.CONFIG.with(TierRig.CONFIG.retention().withLimits(ms, bytes)));
    }
}
