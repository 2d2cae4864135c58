package io.tidemark.cli.group;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.cli.support.CommandFailure;
import io.tidemark.client.net.Wire.LogPosition;
import io.tidemark.runtime.SystemClock;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class SeekTargetTest {
    private static SeekTarget parse(String text) {
        return SeekTarget.parse(text, new SystemClock());
    }

    @Test
    void shouldDistinguishOffsetsShiftsAndTimes() {
        assertThat(parse("2026")).isEqualTo(new SeekTarget.Absolute(2026));
        assertThat(parse("-5")).isEqualTo(new SeekTarget.Shift(-5));
        assertThat(parse("+5")).isEqualTo(new SeekTarget.Shift(5));
        assertThat(parse("-99999d")).isEqualTo(new SeekTarget.Position(LogPosition.atTime(0)));
        assertThat(parse("1970-01-01T02:00+01:00")).isEqualTo(new SeekTarget.Position(LogPosition.atTime(3_600_000)));
        assertThat(parse("earliest"))
                .isEqualTo(parse("start"))
                .isEqualTo(new SeekTarget.Position(LogPosition.EARLIEST));
        assertThat(parse("latest")).isEqualTo(parse("end")).isEqualTo(new SeekTarget.Position(LogPosition.LATEST));
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "soon", "+5m", "2026-02-30", "1.5", "99999999999999999999"})
    void shouldRefuseAnythingElse(String text) {
        assertThatThrownBy(() -> parse(text)).isInstanceOf(CommandFailure.class).hasMessageContaining("--to must be");
    }
}
