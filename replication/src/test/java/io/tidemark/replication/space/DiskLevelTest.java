package io.tidemark.replication.space;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class DiskLevelTest {
    @ParameterizedTest
    @CsvSource({
        "OK, 1000, OK",
        "OK, 999, LOW",
        "OK, 499, CRITICAL",
        "LOW, 500, LOW",
        "LOW, 499, CRITICAL",
        "LOW, 1099, LOW",
        "LOW, 1101, OK",
        "CRITICAL, 549, CRITICAL",
        "CRITICAL, 551, LOW",
        "CRITICAL, 1101, OK"
    })
    void shouldEnterAtAFloorAndLeaveATenthAboveIt(DiskLevel before, long freeBytes, DiskLevel after) {
        assertThat(before.next(freeBytes, 1_000)).isEqualTo(after);
    }

    @Test
    void shouldHaveNoFloorsAtZero() {
        assertThat(DiskLevel.OK.next(0, 0)).isEqualTo(DiskLevel.OK);
    }
}
