package io.tidemark.cli.console.sample;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

final class HistoryTest {
    private static final long STEP_MS = 2_000;

    private final History history = new History();

    @Test
    void shouldKeepADayInBoundedMemoryWithItsSumAndItsLastMinute() {
        int samples = 43_200;
        double sum = 0;
        for (int i = 0; i <= samples; i++) {
            history.add(i * STEP_MS, i % 1_000);
            sum += i % 1_000;
        }

        List<History.Point> points = history.points();
        double kept = IntStream.range(1, points.size())
                .mapToDouble(i -> points.get(i).value()
                        * (points.get(i).atMs() - points.get(i - 1).atMs())
                        / STEP_MS)
                .sum();
        assertThat(points).hasSize(History.MAX_POINTS).startsWith(new History.Point(0, 0));
        assertThat(points).extracting(History.Point::atMs).isSorted().doesNotHaveDuplicates();
        assertThat(kept).isCloseTo(sum, within(sum / 1_000));
        assertThat(points)
                .filteredOn(point -> point.atMs() > samples * STEP_MS - 60_000)
                .hasSizeGreaterThan(15);
    }

    @Test
    void shouldMarkATimeWithoutSamples() {
        history.add(0, 1);
        history.add(Pace.MAX_PAUSE.toMillis(), 2);
        history.add(120_000, 3);

        assertThat(history.points()).extracting(History.Point::value).containsExactly(1.0, 2.0, Double.NaN, 3.0);
    }

    @Test
    void shouldStayInOrderWhenTheClockIsSetBack() {
        history.add(1_000, 1);
        history.add(5_000, 2);
        history.add(3_000, 3);

        assertThat(history.points()).containsExactly(new History.Point(1_000, 1), new History.Point(3_000, 3));
    }

    @Test
    void shouldHaveRoomForAnotherThingOnlyWhenOneIsGone() {
        Histories<Integer> histories = new Histories<>();
        IntStream.rangeClosed(0, Histories.MAX_KEYS).forEach(key -> histories.add(key, 0, 1));
        assertThat(histories.points(Histories.MAX_KEYS)).isEmpty();

        histories.retain(key -> key != 0);
        histories.add(Histories.MAX_KEYS, 0, 1);

        assertThat(histories.points(0)).isEmpty();
        assertThat(histories.points(Histories.MAX_KEYS)).hasSize(1);
    }
}
