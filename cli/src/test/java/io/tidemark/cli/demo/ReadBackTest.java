package io.tidemark.cli.demo;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.BitSet;
import java.util.List;
import org.junit.jupiter.api.Test;

final class ReadBackTest {
    @Test
    void shouldCountLossesDuplicatesAndDisorderWithinAPartition() {
        ReadBack read = new ReadBack(2);
        BitSet acked = new BitSet();
        acked.set(0, 9);

        List.of(1, 5, 3, 1, 5).forEach(index -> read.count(1, index));
        List.of(0, 2, 4, 10).forEach(index -> read.count(0, index));

        assertThat(read.consumed()).isEqualTo(9);
        assertThat(read.lostOf(acked)).isEqualTo(3);
        assertThat(read.duplicated()).isEqualTo(2);
        assertThat(read.outOfOrder()).isOne();
    }
}
