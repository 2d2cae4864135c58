package io.tidemark.core.log;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Random;
import org.junit.jupiter.api.Test;

final class EvictedProducersTest {
    @Test
    void shouldMissNoIdAndIncludeNoneAboveTheHighest() {
        long seed = Long.getLong("tidemark.seed", 1);
        System.out.println("-Dtidemark.seed=" + seed);
        long[] ids = new Random(seed).longs(2_000, 0, 1_000_000).toArray();
        EvictedProducers evicted = new EvictedProducers();

        Arrays.stream(ids).forEach(evicted::add);
        ByteBuffer stored = ByteBuffer.allocate(evicted.sizeBytes());
        evicted.writeTo(stored);
        EvictedProducers read = EvictedProducers.readFrom(stored.flip());

        assertThat(stored.limit()).isEqualTo(EvictedProducers.MAX_RANGES * 2 * Long.BYTES);
        assertThat(Arrays.stream(ids)).allMatch(read::contains);
        assertThat(read.contains(Arrays.stream(ids).max().orElseThrow() + 1)).isFalse();
    }

    @Test
    void shouldKeepTheUnusedRestOfABlockOutWhileCloserRangesCanMerge() {
        EvictedProducers evicted = new EvictedProducers();

        for (int i = 0; i < 100; i++) {
            evicted.add(2L * i);
            evicted.add(1_000 + 2L * i);
        }

        assertThat(evicted.contains(200)).isFalse();
    }
}
