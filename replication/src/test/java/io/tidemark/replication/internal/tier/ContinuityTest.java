package io.tidemark.replication.internal.tier;

import static io.tidemark.replication.internal.tier.Continuity.CONTINUES;
import static io.tidemark.replication.internal.tier.Continuity.DIFFERS;
import static io.tidemark.replication.internal.tier.Continuity.UNKNOWN;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.core.log.LeaderEpochs;
import io.tidemark.core.log.LeaderEpochs.EpochEnd;
import io.tidemark.core.log.LeaderEpochs.EpochStart;
import io.tidemark.core.log.LogEnd;
import io.tidemark.core.log.internal.RestartPoint;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** The tier ends at offset 100, in epoch 5. */
final class ContinuityTest {
    @Test
    void shouldCompareTheBatchBeforeTheTierEnd() {
        assertThat(of(0, 99, 5, new EpochStart(5, 0))).isEqualTo(DIFFERS);
        assertThat(of(0, 100, 5, new EpochStart(5, 0))).isEqualTo(CONTINUES);
        assertThat(of(0, 120, 6, new EpochStart(5, 0), new EpochStart(6, 100))).isEqualTo(CONTINUES);
        assertThat(of(0, 120, 6, new EpochStart(5, 0), new EpochStart(6, 99))).isEqualTo(DIFFERS);
        assertThat(of(0, 120, 4, new EpochStart(4, 0))).isEqualTo(DIFFERS);
    }

    @Test
    void shouldGoByTheRememberedEpochOfAnEmptyLog() {
        assertThat(List.of(of(100, 100, 5), of(100, 100, 4), of(100, 100, -1)))
                .containsExactly(CONTINUES, DIFFERS, UNKNOWN);
    }

    @Test
    void shouldNoticeAFallingEpochAboveTheTierEnd() {
        assertThat(of(100, 120, 4, new EpochStart(4, 100))).isEqualTo(DIFFERS);
        assertThat(of(110, 120, 7, new EpochStart(7, 110))).isEqualTo(CONTINUES);
        assertThat(of(110, 110, 4)).isEqualTo(DIFFERS);
    }

    private static Continuity of(long start, long end, int lastEpoch, EpochStart... epochs) {
        return Continuity.of(
                start,
                new LogEnd(end, 0, lastEpoch),
                new Listed(List.of(epochs)),
                RestartPoint.withoutProducers(100, 5));
    }

    private record Listed(List<EpochStart> entries) implements LeaderEpochs {
        @Override
        public Optional<EpochEnd> endOf(int epoch) {
            throw new UnsupportedOperationException();
        }

        @Override
        public int latest() {
            throw new UnsupportedOperationException();
        }
    }
}
