package io.tidemark.server.metrics;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.model.TopicPartition;
import java.util.Map;
import org.junit.jupiter.api.Test;

final class StableOffsetStallsTest {
    private static final TopicPartition A = new TopicPartition("t", 0);
    private static final TopicPartition B = new TopicPartition("t", 1);

    private final StableOffsetStalls stalls = new StableOffsetStalls();

    @Test
    void shouldReportTheLongestStall() {
        assertThat(stalls.observe(Map.of(A, 500L), 10)).isZero();
        assertThat(stalls.observe(Map.of(A, 500L, B, 7L), 30)).hasNanos(20);
        assertThat(stalls.observe(Map.of(A, 500L, B, 7L), 35)).hasNanos(25);
        assertThat(stalls.observe(Map.of(B, 7L), 40)).hasNanos(10);
    }

    @Test
    void shouldNotCountASeriesOfTransactionsAsOneStall() {
        stalls.observe(Map.of(A, 5L), 10);

        assertThat(stalls.observe(Map.of(A, 9L), 30)).isZero();
    }

    @Test
    void shouldForgetAPartitionThatIsNoLongerHeldBack() {
        stalls.observe(Map.of(A, 5L), 10);

        assertThat(stalls.observe(Map.of(), 20)).isZero();
        assertThat(stalls.observe(Map.of(A, 5L), 30)).isZero();
    }
}
