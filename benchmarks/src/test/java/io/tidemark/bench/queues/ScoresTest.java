package io.tidemark.bench.queues;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class ScoresTest {
    @ParameterizedTest
    @CsvSource({
        "DRAIN_RATE, 100, 125, yes",
        "DRAIN_RATE, 100, 124, NO",
        "DRAIN_RATE, NaN, 124, -",
        "DRAIN_CPU, 100, 80, yes",
        "DRAIN_CPU, 100, 81, NO",
        "LATENCY_P50, 1, 4, yes",
        "LATENCY_P50, 100, 104, NO",
        "NATIVE_LEADER, NaN, 999, yes",
        "NATIVE_LEADER, NaN, 1000, NO",
        "LATENCY_P99, 1, 1, -"
    })
    void shouldJudgeEachRowByItsTarget(QueueRow row, double baseline, double measured, String verdict) {
        assertThat(row.verdict(baseline, measured)).isEqualTo(verdict);
    }

    @Test
    void shouldPairTheRoundsAndLeaveTheWarmUpOut() {
        Scores scores = new Scores(line -> {});
        scores.ofWarmUp().addPair(QueueRow.DRAIN_RATE, 1, 9_000);
        scores.addPair(QueueRow.DRAIN_RATE, 100, 300);
        scores.addPair(QueueRow.DRAIN_RATE, 400, 200);
        scores.addPair(QueueRow.DRAIN_RATE, 200, 400);

        assertThat(scores.table().markdown())
                .endsWith("| 300 (200-400) | Kafka | 200 (100-400) | 1.50x (0.50-3.00) | at least 1.25x | yes |\n");
    }

    @Test
    void shouldNotLetARepeatStandInForAMissingRecord() {
        Ledger ledger = new Ledger();
        ledger.add(List.of(Ledger.value(0, 1), Ledger.value(2, 1)), 5);
        ledger.add(List.of(Ledger.value(2, 1)), 9);

        assertThat(ledger.firstMissing()).isOne();
        assertThat(ledger.delivered()).isEqualTo(2);
        assertThat(ledger.repeats()).isOne();
        assertThat(ledger.lastNs()).isEqualTo(5);
    }

    @Test
    void shouldNotEndAFailoverWithACallFromBeforeTheKill() {
        Recovery recovery = new Recovery();
        recovery.mark(2_000_000);
        recovery.onSuccess(1_000_000, 3_000_000);
        recovery.onSuccess(3_000_000, 8_000_000);
        recovery.onSuccess(8_000_000, 9_000_000);

        assertThat(recovery.millisSince(1_000_000)).isEqualTo(7);
    }
}
