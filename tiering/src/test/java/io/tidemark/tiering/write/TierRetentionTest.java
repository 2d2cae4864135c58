package io.tidemark.tiering.write;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.core.config.RetentionConfig;
import io.tidemark.core.log.segment.LogTime;
import io.tidemark.tiering.format.DataName;
import io.tidemark.tiering.format.Extent;
import io.tidemark.tiering.format.Extent.Times;
import io.tidemark.tiering.format.Manifest;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Parts of 10 offsets and 100 bytes each. */
final class TierRetentionTest {
    private static final long NOW_MS = 1_000_000_000;
    private static final long OLD_MS = NOW_MS - 1_001;
    private static final Times OLD = new Times(OLD_MS, false, NOW_MS);
    private static final Times NEW = new Times(OLD_MS + 1, false, NOW_MS);

    @Test
    void shouldStopAtTheFirstPartThatIsNotOld() {
        assertThat(byAge(OLD, NEW, OLD)).isEqualTo(10);
    }

    @Test
    void shouldAgeUndatedAndFarAheadRecordsByTheirUpload() {
        assertThat(byAge(new Times(OLD_MS, true, NOW_MS))).isZero();
        assertThat(byAge(new Times(-1, true, OLD_MS), new Times(Long.MAX_VALUE, false, OLD_MS)))
                .isEqualTo(20);
    }

    @Test
    void shouldGiveAPartWithoutAnyTimeThatOfTheNext() {
        Times unknown = new Times(-1, true, -1);

        assertThat(List.of(byAge(unknown), byAge(unknown, NEW), byAge(unknown, OLD)))
                .containsExactly(0L, 0L, 20L);
    }

    /** KAFKA-15479, KAFKA-17062. */
    @Test
    void shouldCountThePartsAndTheTailOnceEach() {
        RetentionConfig limits = RetentionConfig.DEFAULTS.withLimits(-1, 250);

        assertThat(TierRetention.startOffset(tier(NEW, NEW, NEW), 49, limits, LogTime.at(NOW_MS)))
                .isZero();
        assertThat(TierRetention.startOffset(tier(NEW, NEW, NEW), 50, limits, LogTime.at(NOW_MS)))
                .isEqualTo(10);
    }

    private static long byAge(Times... parts) {
        return TierRetention.startOffset(
                tier(parts), 0, RetentionConfig.DEFAULTS.withLimits(1_000, -1), LogTime.at(NOW_MS));
    }

    private static Manifest tier(Times... parts) {
        Manifest empty = Manifest.tombstone(1);
        ManifestDraft draft = new ManifestDraft(empty);
        for (int i = 0; i < parts.length; i++) {
            draft.add(
                    new Extent(
                            new DataName(10L * i, empty.name().writer(), i, false), 10L * i + 10, 100, 0, 0, parts[i]),
                    List.of());
        }
        return draft.build(empty.name(), empty.source());
    }
}
