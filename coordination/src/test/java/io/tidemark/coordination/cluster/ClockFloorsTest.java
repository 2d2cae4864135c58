package io.tidemark.coordination.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Instant;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class ClockFloorsTest {
    /** The floor is 86,400, and a period 1,048,576. */
    private static final long NOW_MS = Instant.parse("2026-01-02T00:00:00Z").toEpochMilli();

    @ParameterizedTest
    @CsvSource({
        "0, 86400",
        "86440, 86440",
        "86441, 1134976",
        "1134976, 1134976",
        "1135016, 1135016",
        "1135017, 2183552",
        "1999900000, 1999900000"
    })
    void shouldAddWholePeriodsToTheFloorUnlessItCoversTheEpochOrNoneAreLeft(int atLeast, int expected) {
        assertThat(ClockFloors.epochFrom(atLeast, NOW_MS)).isEqualTo(expected);
    }

    @Test
    void shouldAddNothingByAClockThatGivesNoFloor() {
        assertThat(ClockFloors.epochFrom(5_000, 0)).isEqualTo(5_000);
    }
}
