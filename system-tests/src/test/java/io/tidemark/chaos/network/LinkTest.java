package io.tidemark.chaos.network;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class LinkTest {
    private static final long MS = 1_000_000;

    private final Link link = new Link(new Random(1));

    @Test
    void shouldQueuePacketsAtItsRateUntilHealed() {
        link.degrade(new Degradation(Duration.ofMillis(7), Duration.ZERO, 0, 1000));

        assertThat(link.arrivalNs(100, 0)).isEqualTo(107 * MS);
        assertThat(link.arrivalNs(100, 0)).isEqualTo(207 * MS);
        assertThat(link.arrivalNs(100, 900 * MS)).as("idle time earns nothing").isEqualTo(1007 * MS);
        link.heal();
        assertThat(link.arrivalNs(100, 900 * MS)).isEqualTo(900 * MS);
    }

    @Test
    void shouldAddJitterToTheDelay() {
        link.degrade(new Degradation(Duration.ofMillis(7), Duration.ofMillis(3), 0, 0));

        assertThat(arrivalsMs()).containsOnly(7L, 8L, 9L);
    }

    @Test
    void shouldRetransmitLostPacketsWithBackoff() {
        link.degrade(new Degradation(Duration.ZERO, Duration.ZERO, 0.2, 0));

        assertThat(arrivalsMs())
                .filteredOn(ms -> ms > 0)
                .hasSizeBetween(160, 240)
                .contains(200L, 600L, 1400L);
    }

    private List<Long> arrivalsMs() {
        return Stream.generate(() -> link.arrivalNs(1, 0) / MS).limit(1000).toList();
    }
}
