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
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.params.ParameterizedTest;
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

    private final TierRig rig = new TierRig();
    private final Broker one = rig.new Broker(1);
    private final Broker two = rig.new Broker(2);

    @AfterEach
    void close() {
        rig.close();
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 2, 5})
    void shouldNotCountAFollowerWithOtherRecordsThatEndsInThatEpoch(int uploaded) {
        loseTrimmedBatches(uploaded);
        assertThat(two.fetchFrom(one)).isEqualTo(new FollowerCount.Refused(ErrorCode.OFFSET_NOT_AVAILABLE, 10));

        restoreStore();
        FollowerCount restartAtTierEnd = new FollowerCount.Refused(ErrorCode.OFFSET_OUT_OF_RANGE, 10, 10);
        FollowerCount restartAtLogStart = new FollowerCount.Diverging(new EpochEnd(0, 9));
        assertThat(two.fetchFrom(one)).isEqualTo(uploaded == 5 ? restartAtTierEnd : restartAtLogStart);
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

    private void restoreStore() {
        one.failing = call -> false;
        rig.pass(TierRig.CLAIM_LIFETIME);
    }

    /** Offsets 5 to 9 are uncommitted records of epoch 0 on broker 2, and were committed in epoch 1 on broker 1. */
    private void loseTrimmedBatches(int uploaded) {
        one.become(state(2, 0, -1, 2));
        two.become(state(2, 0, -1, 1, 2));
        two.produce(5);
        one.copy(two, 5);
        one.log().force();
        two.produce(5);

        one.become(state(1, 1, -1, 1));
        two.become(state(1, 1, -1, 1));
        one.produce(uploaded);
        rig.settle();
        assertThat(rig.head().endOffset()).isEqualTo(5 + uploaded);
        one.failing = call -> true;
        one.produce(5 - uploaded);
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
