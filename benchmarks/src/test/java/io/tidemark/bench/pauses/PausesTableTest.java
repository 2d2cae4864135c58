package io.tidemark.bench.pauses;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import java.util.List;
import org.junit.jupiter.api.Test;

final class PausesTableTest {
    private static final long MS = 1_000_000;

    private static Latencies of(int ordinary, long ordinaryMs, int slow, long slowMs) {
        Latencies latencies = new Latencies();
        for (int i = 0; i < ordinary; i++) {
            latencies.record(0, (ordinaryMs - 1) * MS, ordinaryMs * MS);
        }
        for (int i = 0; i < slow; i++) {
            latencies.record(0, (slowMs - 1) * MS, slowMs * MS);
        }
        return latencies;
    }

    private static PausesTable.Line line(Latencies idle, Latencies beside) {
        return new PausesTable.Line("it is deleted", idle, beside);
    }

    // S49: the slowest thousandth of appends beside a deletion is held against that of the idle log
    // Fails if: PausesTable.Line.ratio compares the medians
    @Test
    void shouldCompareTheSlowestThousandth() {
        // given
        PausesTable.Line fine = line(of(9_980, 1, 20, 10), of(9_980, 1, 20, 19));
        PausesTable.Line slow = line(of(9_980, 1, 20, 10), of(9_980, 1, 20, 25));

        // when / then
        assertThat(fine.ratio()).isCloseTo(1.9, within(0.01));
        assertThat(slow.ratio()).isCloseTo(2.5, within(0.01));
        assertThat(new PausesTable(List.of(slow)).columns().text())
                .contains("(idle)", "it is deleted", "10,000", "2.50x");
    }

    // Fails if: Latencies.record takes an append's start, or its due time alone, for when its call could begin
    @Test
    void shouldCountWaitingBehindACallAsQueuedButNotALateWakeUp() {
        // given: due every 2 ms; the thread wakes 20 ms late for a call of 10 ms, and two of 1 ms follow
        Latencies latencies = new Latencies();

        // when
        latencies.record(0, 20 * MS, 30 * MS);
        latencies.record(2 * MS, 30 * MS, 31 * MS);
        latencies.record(4 * MS, 31 * MS, 32 * MS);

        // then they take 10, 9 and 8 ms
        assertThat(latencies.queuedMs(100)).isCloseTo(10, within(0.01));
        assertThat(latencies.queuedMs(50)).isCloseTo(9, within(0.01));
        assertThat(latencies.fromDueMs(50)).isCloseTo(29, within(0.1));
    }

    @Test
    void shouldNotCountFewerThanAThousandth() {
        assertThat(line(of(10_000, 1, 0, 0), of(9_995, 1, 5, 500)).ratio()).isCloseTo(1, within(0.01));
    }

    @Test
    void shouldSayWhenThereAreTooFew() {
        // given
        PausesTable table = new PausesTable(List.of(line(of(10_000, 1, 0, 0), of(900, 1, 0, 0))));

        // when / then
        assertThat(table.columns().text()).contains("too few appends");
    }
}
