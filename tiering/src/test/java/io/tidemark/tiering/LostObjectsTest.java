package io.tidemark.tiering;

import static io.tidemark.tiering.TierRig.KEYS;
import static io.tidemark.tiering.TierRig.state;
import static io.tidemark.tiering.TierRig.values;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.model.ErrorCode;
import io.tidemark.model.Isolation;
import io.tidemark.replication.partition.FollowerCount;
import io.tidemark.replication.partition.OffsetLookup;
import io.tidemark.replication.partition.OffsetLookup.Which;
import io.tidemark.tiering.TierRig.Broker;
import io.tidemark.tiering.TierRig.Controller;
import io.tidemark.tiering.TierStatus.State;
import io.tidemark.tiering.format.Extent;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** R5: what the bucket lacks is not taken for deleted. */
final class LostObjectsTest {
    private final TierRig rig = new TierRig();
    private final Broker one = rig.new Broker(1).become(state(1, 0, -1, 1));
    private final Broker two = rig.new Broker(2).become(state(1, 0, -1, 1));

    @AfterEach
    void close() {
        rig.close();
    }

    // Fails if: a bucket without a manifest is always taken for a new tier
    @Test
    void shouldKeepTheLogStartAndWriteNoManifestUntilATrimAfterTheBucketIsLost() {
        evicted(30);
        one.produce(3);
        rig.bucket.objects().clear();

        restart();

        assertThat(one.status().state()).isEqualTo(State.STUCK);
        assertThat(one.status().reason()).endsWith("trim the partition to offset 30");
        assertThat(one.partition.tier().logStartOffset()).isZero();
        assertThat(one.lookup(Which.EARLIEST)).isEqualTo(ErrorCode.OFFSET_NOT_AVAILABLE);
        assertThat(rig.storedMeta()).allMatch(name -> name.isClaim());
        assertThat(one.consume(30)).isEqualTo(values(30, 33));

        one.partition.deleteRecords(30);
        rig.settle();

        assertThat(one.status().state()).isEqualTo(State.OPEN);
        assertThat(List.of(rig.head().startOffset(), rig.head().endOffset())).containsExactly(30L, 33L);
    }

    @Test
    void shouldOpenByItselfWhenTheObjectsArePutBack() {
        evicted(30);
        Map<String, byte[]> copy = new TreeMap<>(rig.bucket.objects());
        rig.bucket.objects().clear();
        restart();

        rig.bucket.objects().putAll(copy);
        rig.settle();

        assertThat(one.status().state()).isEqualTo(State.OPEN);
        assertThat(one.consume(0)).isEqualTo(values(0, 30));
    }

    @Test
    void shouldUploadAllAgainIfANewLeaderHasEvictedNothing() {
        one.produce(30);
        rig.settle();
        rig.bucket.objects().clear();

        restart();
        one.evict();

        assertThat(one.log().startOffset()).isEqualTo(30);
        assertThat(one.consume(0)).isEqualTo(values(0, 30));
    }

    // Fails if: the earlier term's tier end allows eviction until the tier is open
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldEvictNothingWhileItOpensALostOrShorterTier(boolean isRolledBack) {
        Map<String, byte[]> left = isRolledBack ? new TreeMap<>(rig.bucket.objects()) : Map.of();
        one.produce(30);
        rig.settle();
        rig.bucket.objects().clear();
        rig.bucket.objects().putAll(left);
        // Only the claim is put.
        one.failing = call -> call.startsWith("put") && rig.bucket.objects().size() > left.size();
        one.become(state(1, 1, -1, 1));
        rig.settle();

        one.evict();

        assertThat(one.status().state()).isEqualTo(State.OPENING);
        assertThat(one.log().startOffset()).isZero();

        one.failing = call -> false;
        rig.settle();
        one.evict();

        assertThat(one.log().startOffset()).isEqualTo(30);
        assertThat(one.consume(0)).isEqualTo(values(0, 30));
    }

    // R6. Fails if: a search goes from the tier end to a later local start
    @Test
    void shouldNotSearchPastLostRecordsUntilTheyAreTrimmed() {
        Map<String, byte[]> backup = new TreeMap<>(rig.bucket.objects());
        evicted(30);
        one.produce(3);
        rig.bucket.objects().clear();
        rig.bucket.objects().putAll(backup);
        restart();

        assertThat(firstByTime())
                .isInstanceOfSatisfying(
                        OffsetLookup.Refused.class,
                        refused -> assertThat(refused.error()).isEqualTo(ErrorCode.OFFSET_NOT_AVAILABLE));

        one.partition.deleteRecords(30);
        rig.settle();

        assertThat(firstByTime())
                .isInstanceOfSatisfying(
                        OffsetLookup.Found.class,
                        found -> assertThat(found.offset()).isEqualTo(30));
    }

    private OffsetLookup firstByTime() {
        return one.partition.consumerReads().lookupTime(0, -1, Isolation.READ_UNCOMMITTED, () -> true);
    }

    // Fails if: a leader that may have lost records begins a new tier
    @Test
    void shouldNotReuseOffsetsWhenTheDisksAndTheBucketAreLost() {
        evicted(30);
        one.tiers.close();
        rig.bucket.objects().clear();

        two.become(state(2, 1, 1, 2));
        rig.settle();

        assertThat(two.status().state()).isEqualTo(State.STUCK);
        assertThat(two.status().reason()).endsWith("disable tiering for the topic");
        assertThat(two.partition.view().leadsIn(1)).isFalse();
    }

    // Fails if: the log of a tier without parts always starts at the local start
    @Test
    void shouldBeStuckAtABucketThatWasRolledBackToAManifestWithoutParts() {
        Map<String, byte[]> backup = new TreeMap<>(rig.bucket.objects());
        evicted(30);
        rig.bucket.objects().clear();
        rig.bucket.objects().putAll(backup);

        restart();

        assertThat(one.status().state()).isEqualTo(State.STUCK);
        assertThat(one.lookup(Which.EARLIEST)).isEqualTo(0L);
    }

    // Fails if: the same
    @Test
    void shouldNotSkipAGapWhenThePartsBeforeItAreTrimmed() {
        evicted(10);
        Map<String, byte[]> backup = new TreeMap<>(rig.bucket.objects());
        evicted(20);
        rig.bucket.objects().clear();
        rig.bucket.objects().putAll(backup);
        restart();

        one.partition.deleteRecords(10);
        rig.settle();

        assertThat(one.lookup(Which.EARLIEST)).isEqualTo(10L);
        assertThat(one.status().reason()).endsWith("trim the partition to offset 30");
    }

    // Fails if: a sweep does not notice that its writer's claim is gone
    @Test
    void shouldBeStuckAndEvictNothingWhenTheBucketIsLostUnderAnOpenTier() {
        evicted(30);
        one.produce(30);
        rig.settle();
        rig.bucket.objects().clear();

        one.produce(3);
        rig.settle();
        one.evict();

        assertThat(one.status().state()).isEqualTo(State.STUCK);
        assertThat(one.status().reason()).endsWith("trim the partition to offset 30");
        assertThat(one.log().startOffset()).isEqualTo(30);

        one.partition.deleteRecords(30);
        rig.settle();
        one.evict();

        assertThat(one.status().state()).isEqualTo(State.OPEN);
        assertThat(one.log().startOffset()).isEqualTo(63);
        assertThat(one.consume(30)).isEqualTo(values(30, 63));
    }

    // Fails if: a follower's tier end never falls
    @Test
    void shouldStopAllEvictionWhileTheBucketLacksTheMarkerAndLookAtTheObjectsAfterwards() {
        one.produce(30);
        two.copy(one, 30);
        rig.settle();
        two.copy(one, 30);
        one.failing = call -> true;
        rig.isWrongBucket = true;
        rig.bucket.objects().clear();

        rig.settle();
        two.copy(one, 30);
        one.evict();
        two.evict();

        assertThat(List.of(one.log().startOffset(), two.log().startOffset())).containsOnly(0L);

        one.failing = call -> false;
        rig.isWrongBucket = false;
        rig.settle();
        one.evict();

        assertThat(one.log().startOffset()).isEqualTo(30);
        assertThat(one.consume(0)).isEqualTo(values(0, 30));
    }

    @Test
    void shouldBeStuckAtAPartThatAReaderMissesUntilItIsPutBack() {
        evicted(30);
        Extent first = rig.head().extents().get(0);
        byte[] bytes = rig.bucket.objects().remove(KEYS.of(first.name()));

        for (int i = 0; i < 5; i++) {
            one.read(0, Isolation.READ_UNCOMMITTED);
            rig.pass(TierRig.TICK);
        }

        assertThat(one.status().state()).isEqualTo(State.STUCK);
        assertThat(one.status().reason()).endsWith("trim the partition to offset " + first.endOffset());

        rig.bucket.objects().put(KEYS.of(first.name()), bytes);
        rig.settle();

        assertThat(one.status().state()).isEqualTo(State.OPEN);
    }

    @Test
    void shouldUploadALostPartAgainThatTheLocalLogHasAndKeepTheOlderOnes() {
        evicted(30);
        one.produce(2);
        rig.settle();
        rig.bucket
                .objects()
                .remove(KEYS.of(
                        Extent.holding(rig.head().extents(), 31).orElseThrow().name()));

        rig.pass(TierRig.SWEEP_INTERVAL);
        rig.settle();
        one.evict();

        assertThat(one.log().startOffset()).isEqualTo(32);
        assertThat(one.consume(0)).isEqualTo(values(0, 32));
    }

    // Fails if: a follower below the local start is restarted, or one without records waits
    @Test
    void shouldKeepAFollowersLastCopyAndLetAnEmptyFollowerJoin() {
        one.produce(10);
        two.copy(one, 10);
        one.become(state(1, 1, -1, 1));
        evicted(20);
        rig.bucket.objects().clear();
        one.become(state(1, 2, -1, 1));
        rig.settle();
        Broker three = rig.new Broker(3).become(state(1, 2, -1, 1));
        two.become(state(1, 2, -1, 1));

        assertThat(two.fetchFrom(one)).isEqualTo(new FollowerCount.Refused(ErrorCode.OFFSET_NOT_AVAILABLE, 30));
        assertThat(three.fetchFrom(one)).isEqualTo(new FollowerCount.Refused(ErrorCode.OFFSET_OUT_OF_RANGE, 30));
        three.partition.restartAsFollower(2, 30);
        assertThat(three.fetchFrom(one)).isInstanceOf(FollowerCount.Counted.class);
    }

    // Fails if: a follower is sent to the tier end until the inventory has found the loss
    @Test
    void shouldKeepAFollowersLastCopyWhileTheObjectsAreInDoubt() {
        one.produce(10);
        two.copy(one, 10);
        one.become(state(1, 1, -1, 1));
        evicted(20);
        two.become(state(1, 1, -1, 1));
        one.failing = call -> true;
        rig.isWrongBucket = true;
        rig.settle();

        assertThat(two.fetchFrom(one)).isEqualTo(new FollowerCount.Refused(ErrorCode.OFFSET_NOT_AVAILABLE, 30));

        one.failing = call -> false;
        rig.isWrongBucket = false;
        rig.settle();
        assertThat(two.fetchFrom(one)).isEqualTo(new FollowerCount.Refused(ErrorCode.OFFSET_OUT_OF_RANGE, 30, 30));
    }

    // Fails if: eviction does not wait for the controller, or waits for an old one
    @Test
    void shouldEvictOnlyOnceThePartsAreRecordedUnlessTheControllerCannotDoThat() {
        rig.controller = Controller.UNREACHABLE;
        evicted(30);

        assertThat(rig.head().endOffset()).isEqualTo(30);
        assertThat(one.log().startOffset()).isZero();

        rig.controller = Controller.OLD;
        rig.settle();
        one.evict();

        assertThat(one.log().startOffset()).isEqualTo(30);
    }

    // Fails if: a leader that has lost records restarts at the tier end while only the bucket knows of parts
    @Test
    void shouldRestartAtTheTierEndOnlyOnceThePartsAreRecorded() {
        rig.controller = Controller.UNREACHABLE;
        evicted(30);
        one.tiers.close();
        two.become(state(2, 1, 1, 2));
        rig.settle();

        assertThat(two.status().state()).isEqualTo(State.WAITING);
        assertThat(two.log().startOffset()).isZero();

        rig.controller = Controller.RECORDS;
        rig.settle();
        two.produce(1);

        assertThat(two.log().startOffset()).isEqualTo(30);
        assertThat(two.consume(0)).isEqualTo(values(0, 31));
    }

    private void evicted(int count) {
        one.produce(count);
        rig.settle();
        one.evict();
    }

    private void restart() {
        one.disk.processCrash();
        one.start();
        one.become(state(1, 1, -1, 1));
        rig.settle();
    }
}
