package io.tidemark.server.autopilot;

import static org.assertj.core.api.Assertions.assertThat;

import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.tidemark.model.AutopilotStatus.Decision;
import io.tidemark.model.AutopilotStatus.Verdict;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

final class HistoryTest {
    @Test
    void shouldKeepAVerdictAsOneDecisionWhileItsFiguresChange() {
        History history = History.EMPTY
                .with(List.of(slow(false, "a")), 1)
                .with(List.of(slow(false, "b")), 2)
                .with(List.of(slow(true, "c")), 5);
        Decision move = new Decision(3, 4, "disk", "id", "", "");

        assertThat(history.merged(List.of(move)))
                .containsExactly(
                        new Decision(5, 0, "slow", "2", "c", "demoted"),
                        move,
                        new Decision(1, 5, "slow", "2", "a", "only advised"));
    }

    @Test
    void shouldForgetOnlyTheOldestEndedVerdicts() {
        Verdict lasting = new Verdict(1, Verdict.Kind.SILENT, true, "");
        History history = History.EMPTY;
        for (int i = 1; i <= 60; i++) {
            history = history.with(List.of(lasting, slow(true, "")), i).with(List.of(lasting), i);
        }

        assertThat(history.entries())
                .hasSize(51)
                .extracting(History.Entry::atMs)
                .startsWith(1L, 11L);
        assertThat(history.inForce()).containsExactly(lasting);
    }

    @Test
    void shouldAuditADemotionAndItsEndButNoAdvice() {
        List<String> lines = new ArrayList<>();
        Journal journal = new Journal(
                (event, details) -> lines.add(event.action() + " " + event.resource()), new SimpleMeterRegistry());

        journal.onVerdicts(List.of(), List.of(slow(false, "a")));
        journal.onVerdicts(List.of(slow(false, "a")), List.of(slow(true, "a")));
        journal.onVerdicts(List.of(slow(true, "a")), List.of(slow(true, "b")));
        journal.onVerdicts(List.of(slow(true, "b")), List.of());

        assertThat(lines).containsExactly("DemoteBroker broker:2", "EndDemotion broker:2");
    }

    private static Verdict slow(boolean demoted, String reason) {
        return new Verdict(2, Verdict.Kind.SLOW, demoted, reason);
    }
}
