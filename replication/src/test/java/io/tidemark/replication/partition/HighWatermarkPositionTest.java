package io.tidemark.replication.partition;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

final class HighWatermarkPositionTest {
    @Test
    void shouldKeepItsPositionWhileItPassesThroughACorruptRange() {
        HighWatermark highWatermark = HighWatermark.loaded(83, 0, 90);
        highWatermark.locate(3_397);

        assertThat(highWatermark.raiseTo(new LogOffset(86, 2_900))).isTrue();
        assertThat(highWatermark.offset()).isEqualTo(86);
        assertThat(highWatermark.position()).isEqualTo(3_397);

        assertThat(highWatermark.raiseTo(new LogOffset(90, 3_800))).isTrue();
        assertThat(highWatermark.position()).isEqualTo(3_800);
    }
}
