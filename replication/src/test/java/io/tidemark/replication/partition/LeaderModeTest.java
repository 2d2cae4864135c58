package io.tidemark.replication.partition;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.model.MirrorState;
import java.util.UUID;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

final class LeaderModeTest {
    // Fails if: LeaderMode.of takes a stopped mirror for a partition that takes writes
    @ParameterizedTest
    @EnumSource
    void shouldHaveAModeForEachMirrorState(MirrorState.Mode stored) {
        LeaderMode expected = switch (stored) {
            case NONE -> LeaderMode.OWN;
            case COPYING, STOPPED, RESETTING -> LeaderMode.MIRROR;
            case PROMOTED, FAILED_OVER -> LeaderMode.SWITCHED;
        };

        assertThat(LeaderMode.of(new MirrorState(stored, "", new UUID(0, 0), 0, -1, -1, 0, -1, "")))
                .isEqualTo(expected);
    }

    // Fails if: LeaderMode.mayPrecedeLowerEpoch trusts an epoch without a committed batch
    @ParameterizedTest
    @CsvSource({
        "OWN, 9, false",
        "MIRROR, 9, true",
        "MIRROR, 10, true",
        "SWITCHED, 9, true",
        "SWITCHED, 10, true",
        "SWITCHED, 11, false"
    })
    void shouldKnowWhereCopiesMayBeWhenTheEpochStartsAtTen(LeaderMode mode, long offset, boolean expected) {
        assertThat(mode.mayPrecedeLowerEpoch(offset, 10)).isEqualTo(expected);
    }
}
