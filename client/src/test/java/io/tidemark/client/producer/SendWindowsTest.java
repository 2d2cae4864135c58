package io.tidemark.client.producer;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.model.TopicPartition;
import java.util.List;
import java.util.TreeSet;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

final class SendWindowsTest {
    private static final long SECOND_NS = 1_000_000_000;

    private final SendWindows windows = new SendWindows();

    @Test
    void shouldAllowASecondsWorthToALeaderThatThrottles() {
        windows.responded(1, 4_000, 2_000, 0);

        assertThat(windows.hasRoom(1, 1_999)).isTrue();
        assertThat(windows.hasRoom(1, 2_000)).isFalse();
        assertThat(windows.hasRoom(2, Long.MAX_VALUE)).isTrue();
    }

    @Test
    void shouldAlwaysAllowOneBatch() {
        windows.responded(1, 1, 10_000, 0);

        assertThat(windows.hasRoom(1, 0)).isTrue();
    }

    @Test
    void shouldEndAWindowWhenTheThrottlingHas() {
        windows.responded(1, 1 << 20, 1_000, 0);

        IntStream.range(0, 6).forEach(i -> windows.responded(1, 100, 0, 0));
        assertThat(windows.isEmpty()).isFalse();
        windows.responded(1, 100, 0, 0);

        assertThat(windows.isEmpty()).isTrue();
    }

    @Test
    void shouldNotCountTheThrottleTowardsATimeout() {
        windows.responded(1, 1, 10_000, 25 * SECOND_NS);

        assertThat(windows.waitedNs(1, 0, 36 * SECOND_NS)).isEqualTo(SECOND_NS);
        assertThat(windows.waitedNs(2, 0, 36 * SECOND_NS)).isEqualTo(36 * SECOND_NS);
    }

    @Test
    void shouldLetPartitionsTakeTurns() {
        List<TopicPartition> all =
                IntStream.range(0, 3).mapToObj(i -> new TopicPartition("t", i)).toList();
        windows.responded(1, 1, 1_000, 0);

        windows.sent(all.get(1));
        windows.sent(all.get(0));

        assertThat(windows.inTurn(new TreeSet<>(all))).containsExactly(all.get(2), all.get(1), all.get(0));
    }
}
