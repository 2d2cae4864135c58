package io.tidemark.bench.groups;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

final class GroupNamesTest {
    @Test
    void shouldGiveDistinctNamesOfOnePartition() {
        assertThat(GroupNames.in(7, "stored").limit(200))
                .doesNotHaveDuplicates()
                .anyMatch(name -> name.hashCode() < 0)
                .allMatch(name -> Math.abs(name.hashCode() % 50) == 7);
    }
}
