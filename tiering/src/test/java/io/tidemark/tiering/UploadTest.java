package io.tidemark.tiering;

import static io.tidemark.tiering.TierRig.KEYS;
import static io.tidemark.tiering.TierRig.state;
import static io.tidemark.tiering.TierRig.values;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.core.config.LogConfig;
import io.tidemark.core.config.TieringConfig;
import io.tidemark.model.ErrorCode;
import io.tidemark.model.Isolation;
import io.tidemark.replication.partition.ConsumerRead;
import io.tidemark.replication.partition.OffsetLookup.Which;
import io.tidemark.replication.space.DiskLevel;
import io.tidemark.tiering.TierRig.Broker;
import io.tidemark.tiering.TierStatus.State;
import io.tidemark.tiering.format.Extent;
import io.tidemark.tiering.format.Manifest;
import io.tidemark.tiering.format.MetaName;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** One leader: uploads, eviction, retention, trims and sweeps. */
final class UploadTest {
    private final TierRig rig = new TierRig();
    private final Broker one = rig.new Broker(1).become(state(1, 0, -1, 1));

    @AfterEach
    void close() {
        rig.close();
    }

    @Test
    void shouldUploadFullPartsAtOnceAndTheRestAfterTheInterval() {
        one.produce(7);
        rig.pass(TierRig.TICK.multipliedBy(3));
        assertThat(rig.head().endOffset()).isEqualTo(6);
        assertThat(one.status().lagBytes()).isPositive();

        rig.pass(TierRig.UPLOAD_INTERVAL);
        assertThat(rig.head().endOffset()).isEqualTo(7);
        assertThat(one.status().lagBytes()).isZero();
        assertThat(one.status().storedBytes()).isEqualTo(one.log().sizeBytes());
    }

    @Test
    void shouldServeEvictedRecordsThroughPagesAndLeaveNoOrphan() {
        one.produce(100);
        rig.settle();
        one.evict();

        assertThat(one.log().startOffset()).isEqualTo(100);
        assertThat(rig.head().extents()).anyMatch(Extent::isPage);
        assertThat(one.consume(0)).isEqualTo(values(0, 100));
        assertThat(Stream.of(Which.EARLIEST, Which.LOCAL_START, Which.LAST_TIERED, Which.TIER_END)
                        .map(one::lookup))
                .containsExactly(0L, 100L, 99L, 100L);
        assertThat(rig.storedData()).containsExactlyInAnyOrderElementsOf(rig.namedData());
        assertThat(rig.storedMeta())
                .containsExactly(
                        MetaName.claim(rig.head().name().writer()), rig.head().name());
    }

    @Test
    void shouldCallTheStoreNoMoreWhileIdle() {
        one.produce(10);
        rig.pass(TierRig.SWEEP_INTERVAL);
        one.calls.clear();
        rig.pass(TierRig.SWEEP_INTERVAL);

        assertThat(one.calls).containsExactly("list " + KEYS.metaPrefix(), "list " + KEYS.dataPrefix());
    }

    @Test
    void shouldEvictNothingWhileTheStoreIsDownAndCatchUpAfterwards() {
        one.failing = call -> true;
        one.produce(50);
        rig.settle();
        one.evict();
        assertThat(one.log().startOffset()).isZero();
        assertThat(one.status().state()).isEqualTo(State.OPEN);
        assertThat(one.status().reason()).contains("refused");
        assertThat(one.status().lag()).isGreaterThan(TierRig.UPLOAD_INTERVAL);

        one.failing = call -> false;
        rig.settle();
        assertThat(rig.head().endOffset()).isEqualTo(50);
        assertThat(one.status().reason()).isEmpty();
    }

    @Test
    void shouldNotReadTheLogForAnUploadThatWasPlannedInAnEarlierTerm() {
        one.produce(30);
        one.beforeLogCall.put("end", () -> one.partition.become(state(2, 1, -1, 2), rig.clock.monotonicNs()));
        one.beforeLogCall.put("read", () -> {});
        rig.settle();

        assertThat(one.beforeLogCall).containsOnlyKeys("read");
    }

    @Test
    void shouldNotWaitForAppendsToConfirmAnUpload() {
        one.beforeLogCall.put("advanceStartOffset", () -> {});
        one.produce(30);
        rig.settle();

        assertThat(one.partition.tier().endOffset()).isEqualTo(30);
        assertThat(one.beforeLogCall).containsOnlyKeys("advanceStartOffset");
    }

    @Test
    void shouldForgetAFailureOnceThereIsNothingToUpload() {
        one.failing = call -> call.startsWith("put " + KEYS.dataPrefix());
        one.produce(10);
        rig.settle();
        assertThat(one.status().reason()).contains("refused");

        one.log().reconfigure(TierRig.CONFIG.with(new TieringConfig(true, -2, -2, true, TierRig.UPLOAD_INTERVAL)));
        rig.settle();
        assertThat(one.status().reason()).isEmpty();
    }

    @Test
    void shouldStopAtAnOpenTransaction() {
        one.produce(3);
        one.sendInTransaction(7, 0, 1);
        one.produce(30);
        rig.settle();
        assertThat(rig.head().endOffset()).isEqualTo(3);

        one.endTransaction(7, 1, false);
        rig.settle();
        one.evict();
        assertThat(one.log().startOffset()).isEqualTo(35);
        assertThat(one.consume(0))
                .isEqualTo(Stream.concat(values(0, 3).stream(), values(4, 34).stream())
                        .toList());
    }

    @Test
    void shouldApplyRetentionBySizeToPartsInPages() {
        one.produce(100);
        rig.settle();
        one.evict();
        one.log().reconfigure(TierRig.CONFIG.with(TierRig.CONFIG.retention().withLimits(-1, 1_000)));
        rig.settle();

        Manifest head = rig.head();
        assertThat(head.sizeBytes())
                .isBetween(1_000L, 1_000 + head.extents().get(0).sizeBytes() - 1);
        assertThat(one.lookup(Which.EARLIEST)).isEqualTo(head.startOffset());
        assertThat(((ConsumerRead.Refused) one.read(head.startOffset() - 1, Isolation.READ_UNCOMMITTED)).error())
                .isEqualTo(ErrorCode.OFFSET_OUT_OF_RANGE);
        assertThat(one.consume(head.startOffset())).isEqualTo(values((int) head.startOffset(), 100));
        assertThat(rig.storedData()).containsExactlyInAnyOrderElementsOf(rig.namedData());
    }

    @Test
    void shouldExpirePartsOnlyByACheckedClock() {
        one.produce(20);
        rig.settle();
        rig.clock.setChecked(false);
        one.log().reconfigure(TierRig.CONFIG.with(TierRig.CONFIG.retention().withLimits(1_000, -1)));
        rig.settle();
        assertThat(rig.head().startOffset()).isZero();

        rig.clock.setChecked(true);
        rig.settle();
        assertThat(rig.head().startOffset()).isEqualTo(20);
        assertThat(one.log().startOffset()).isEqualTo(20);
        assertThat(rig.storedData()).isEmpty();
    }

    @Test
    void shouldFreeTheDiskByATrimWhileTheStoreIsDownAndAcknowledgeItAfterACommit() {
        one.produce(10);
        rig.settle();
        one.failing = call -> true;
        one.produce(50);
        rig.settle();
        one.partition.deleteRecords(45);
        one.evict();
        assertThat(one.log().sizeBytes()).isLessThan(2_048);
        assertThat(one.partition.lowestLogStart(0, follower -> false)).hasValue(0);

        one.failing = call -> false;
        rig.settle();
        assertThat(one.partition.lowestLogStart(0, follower -> false)).hasValue(45);
        assertThat(rig.head().endOffset()).isEqualTo(60);
        one.evict();
        assertThat(one.consume(45)).isEqualTo(values(45, 60));
        assertThat(rig.storedData()).containsExactlyInAnyOrderElementsOf(rig.namedData());
    }

    @Test
    void shouldDeleteFromAStoreThatHasNoRoomForParts() {
        one.produce(30);
        rig.settle();
        one.failing = call -> call.startsWith("put " + KEYS.dataPrefix());
        one.produce(30);
        rig.settle();
        one.partition.deleteRecords(30);
        rig.settle();
        assertThat(rig.storedData()).isEmpty();

        one.failing = call -> false;
        rig.settle();
        one.evict();
        assertThat(one.consume(30)).isEqualTo(values(30, 60));
    }

    @Test
    void shouldSweepThePartsOfAnUploadThatWasUnderWayWhenUploadsWereDisabled() {
        one.failing = call -> call.startsWith("put") && call.contains("/data/00000000000000000006");
        one.produce(13);
        rig.settle();
        assertThat(rig.storedData()).hasSize(2);
        assertThat(rig.namedData()).isEmpty();

        one.log().reconfigure(TierRig.CONFIG.with(new TieringConfig(true, -2, -2, true, TierRig.UPLOAD_INTERVAL)));
        rig.pass(TierRig.SWEEP_INTERVAL.multipliedBy(2));
        assertThat(rig.storedData()).isEmpty();
    }

    @Test
    void shouldUploadAndEvictAtOnceOnALowDisk() {
        one.log().reconfigure(TierRig.CONFIG.with(new TieringConfig(true, -1, -1, false, Duration.ofDays(1))));
        one.produce(31);
        rig.settle();
        one.evict();
        assertThat(one.log().startOffset()).isZero();

        one.disks.set(one.log().logDirectory(), DiskLevel.LOW);
        rig.pass(TierRig.TICK.multipliedBy(3));
        one.evict();
        assertThat(one.log().sizeBytes()).isZero();
        assertThat(one.consume(0)).isEqualTo(values(0, 31));
    }

    @Test
    void shouldReturnToLocalRetentionOnceThePartsOfATopicWithoutUploadsHaveExpired() {
        one.produce(20);
        rig.settle();
        LogConfig paused = TierRig.CONFIG.with(new TieringConfig(true, -2, -2, true, TierRig.UPLOAD_INTERVAL));
        one.log().reconfigure(paused);
        one.produce(80);
        rig.settle();
        one.evict();
        assertThat(List.of(rig.head().endOffset(), one.log().startOffset())).containsExactly(20L, 0L);

        one.log().reconfigure(paused.with(paused.retention().withLimits(-1, 1_500)));
        rig.settle();
        one.evict();
        rig.settle();
        assertThat(one.log().startOffset()).isGreaterThan(60);
        assertThat(one.lookup(Which.EARLIEST)).isEqualTo(one.log().startOffset());
        assertThat(one.status().state()).isEqualTo(State.OPEN);
    }

    @Test
    void shouldUploadNoBatchWithAWrongCrc() throws IOException {
        one.produce(3);
        one.disk.corrupt(Path.of("/logs/orders-0/00000000000000000000.log"), 66, 1);
        rig.settle();

        assertThat(rig.storedData()).isEmpty();
        assertThat(one.status().state()).isEqualTo(State.STUCK);
        assertThat(one.status().reason()).contains("the local log is");
    }

    @Test
    void shouldReportAMissingPartAsCorruptAndServeTheOthers() {
        one.produce(30);
        rig.settle();
        one.evict();
        Extent first = rig.head().extents().get(0);
        rig.bucket.objects().remove(KEYS.of(first.name()));
        for (int i = 0; i < 3; i++) {
            one.read(0, Isolation.READ_UNCOMMITTED);
            rig.pass(TierRig.TICK);
        }

        ConsumerRead.Refused refused = (ConsumerRead.Refused) one.read(0, Isolation.READ_UNCOMMITTED);
        assertThat(refused.error()).isEqualTo(ErrorCode.CORRUPT_MESSAGE);
        assertThat(refused.message()).contains(first.name() + " is missing");
        assertThat(one.consume(first.endOffset())).isEqualTo(values((int) first.endOffset(), 30));
    }
}
