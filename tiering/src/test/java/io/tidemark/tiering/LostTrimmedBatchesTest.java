package io.tidemark.tiering;

import static io.tidemark.tiering.TierRig.state;
import static io.tidemark.tiering.TierRig.values;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.core.log.LeaderEpochs.EpochEnd;
import io.tidemark.core.log.LogEnd;
import io.tidemark.model.ErrorCode;
import io.tidemark.replication.partition.FollowerCount;
import io.tidemark.runtime.Randomness;
import io.tidemark.tiering.TierRig.Broker;
import io.tidemark.tiering.TierStatus.State;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * A power loss takes a leader's last batches after a trim has passed them, and before a manifest or ZooKeeper has that trim. The log then
 * ends at its start, in the epoch of an earlier batch.
 */
final class LostTrimmedBatchesTest {
    private static final Randomness KEEPS_NO_UNFORCED_BYTE = new Randomness() {
        @Override
        public int nextInt(int boundExclusive) {
            return 0;
        }

        @Override
        public long nextLong() {
            return 0;
        }
    };

    private static final FollowerCount WAIT_FOR_TIER = new FollowerCount.Refused(ErrorCode.OFFSET_NOT_AVAILABLE, 10);
    private static final FollowerCount RESTART_AT_LOG_START = new FollowerCount.Diverging(new EpochEnd(0, 9));

    private final TierRig rig = new TierRig();
    private final Broker one = rig.new Broker(1);
    private final Broker two = rig.new Broker(2);
    private final Broker three = rig.new Broker(3);

    @AfterEach
    void close() {
        rig.close();
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 2, 5})
    void shouldNotCountAFollowerWithOtherRecordsThatEndsInThatEpoch(int uploaded) {
        loseTrimmedBatches(uploaded);
        assertThat(two.fetchFrom(one)).isEqualTo(WAIT_FOR_TIER);

        restoreStore();
        FollowerCount restartAtTierEnd = new FollowerCount.Refused(ErrorCode.OFFSET_OUT_OF_RANGE, 10, 10);
        assertThat(two.fetchFrom(one)).isEqualTo(uploaded == 5 ? restartAtTierEnd : RESTART_AT_LOG_START);
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 2, 5})
    void shouldGoOnUploading(int uploaded) {
        loseTrimmedBatches(uploaded);

        one.produce(3);
        restoreStore();

        assertThat(one.status().state()).as(one.status().reason()).isEqualTo(State.OPEN);
        assertThat(rig.head().endOffset()).isEqualTo(13);
        assertThat(one.consume(10)).isEqualTo(values(10, 13));
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 2, 5})
    void shouldNotCountThatFollowerAfterAnotherElection(int uploaded) {
        loseTrimmedBatches(uploaded);
        restoreStore();

        one.failing = call -> true;
        one.become(state(1, 3, -1, 1));
        two.become(state(1, 3, -1, 1));

        assertThat(two.fetchFrom(one)).isEqualTo(uploaded == 5 ? WAIT_FOR_TIER : RESTART_AT_LOG_START);
    }

    @Test
    void shouldCountAFollowerWithTheLostBatchesOnceTheTierIsOpen() {
        loseTrimmedBatches(5);
        restoreStore();

        three.become(state(1, 2, -1, 1));

        assertThat(three.fetchFrom(one)).isInstanceOf(FollowerCount.Counted.class);
    }

    @Test
    void shouldDistrustThatEpochAfterFollowingALeaderThatHasNotSeenTheTrim() {
        loseTrimmedBatches(5);
        three.become(state(3, 3, -1, 3));
        one.become(state(3, 3, -1, 3));
        rig.settle();
        three.evict();
        assertThat(three.log().startOffset()).isEqualTo(10);
        one.copy(three, 10);

        Stream.of(one, two, three).forEach(each -> each.become(state(1, 4, -1, 1)));
        assertThat(two.fetchFrom(one)).isEqualTo(WAIT_FOR_TIER);

        restoreStore();
        assertThat(one.status().state()).as(one.status().reason()).isEqualTo(State.OPEN);
    }

    @ParameterizedTest
    @CsvSource({"0, false", "2, false", "5, false", "5, true"})
    void shouldGoOnUploadingAfterAnotherElection(int uploaded, boolean restarts) {
        loseTrimmedBatches(uploaded);
        restoreStore();
        if (restarts) {
            one.log().recordStartOffset();
            one.disk.processCrash();
            one.start();
        }

        one.become(state(1, 3, -1, 1));
        one.produce(3);
        restoreStore();

        assertThat(one.status().state()).as(one.status().reason()).isEqualTo(State.OPEN);
        assertThat(rig.head().endOffset()).isEqualTo(13);
        assertThat(one.consume(10)).isEqualTo(values(10, 13));
    }

    private void restoreStore() {
        one.failing = call -> false;
        rig.pass(TierRig.CLAIM_LIFETIME);
    }

    /**
     * Offsets 5 to 9 are uncommitted records of epoch 0 on broker 2, and were committed in epoch 1 on broker 1. Broker 3 has copied those
     * of broker 1, and misses the trim.
     */
    private void loseTrimmedBatches(int uploaded) {
        one.become(state(2, 0, -1, 2));
        three.become(state(2, 0, -1, 2));
        two.become(state(2, 0, -1, 1, 2, 3));
        two.produce(5);
        one.copy(two, 5);
        three.copy(two, 5);
        one.log().force();
        two.produce(5);

        one.become(state(1, 1, -1, 1));
        two.become(state(1, 1, -1, 1));
        three.become(state(1, 1, -1, 1));
        one.produce(uploaded);
        three.copy(one, 5 + uploaded);
        rig.settle();
        assertThat(rig.head().endOffset()).isEqualTo(5 + uploaded);
        one.failing = call -> true;
        one.produce(5 - uploaded);
        three.copy(one, 10);
        one.partition.deleteRecords(10);
        one.log().recordStartOffset();

        one.disk.powerLoss(KEEPS_NO_UNFORCED_BYTE);
        one.start();
        one.become(state(1, 2, -1, 1));
        two.become(state(1, 2, -1, 1));
        assertThat(one.log().end())
                .extracting(LogEnd::offset, LogEnd::lastEpoch)
                .containsExactly(10L, 0);
        assertThat(two.log().end())
                .extracting(LogEnd::offset, LogEnd::lastEpoch)
                .containsExactly(10L, 0);
    }
}
