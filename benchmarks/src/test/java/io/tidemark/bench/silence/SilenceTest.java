package io.tidemark.bench.silence;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import org.junit.jupiter.api.Test;

final class SilenceTest {
    private static final long SECOND_NS = 1_000_000_000L;

    private final Ledger ledger = new Ledger();

    @Test
    void shouldEndAPauseOnlyWithARecordThatWasSentAfterTheFault() {
        int before = ledger.nextId();
        ledger.mark(10 * SECOND_NS);
        ledger.note("a", Ledger.Event.READ, 0, before, 11 * SECOND_NS);
        ledger.note("a", Ledger.Event.READ, 0, ledger.nextId(), 12 * SECOND_NS);
        ledger.note("a", Ledger.Event.READ, 0, ledger.nextId(), 13 * SECOND_NS);

        assertThat(ledger.pauseSeconds("a", Ledger.Event.READ, List.of(0))).isEqualTo(2);
        assertThat(ledger.pauseSeconds("a", Ledger.Event.READ, List.of(0, 1))).isInfinite();
        assertThat(ledger.pauseSeconds("b", Ledger.Event.READ, List.of(0))).isInfinite();
    }

    @Test
    void shouldFindLostAndRepeatedRecords() {
        ledger.note("a", Ledger.Event.ACKNOWLEDGED, 0, 1, 0);
        ledger.note("a", Ledger.Event.READ, 0, 2, 0);

        assertThat(ledger.verify(List.of(1, 2, 3))).isEqualTo(2);
        assertThatThrownBy(() -> ledger.verify(List.of(3))).hasMessage("records lost: 2; stored twice: 0");
        assertThatThrownBy(() -> ledger.verify(List.of(1, 2, 2))).hasMessage("records lost: 0; stored twice: 1");
    }

    @Test
    void shouldChooseAVictimAndNameAllItsRoles() {
        assertThat(Case.parse("shared:drop:leader:1").choose(1, 2)).isEqualTo(3);
        assertThat(Case.parse("shared:stop:controller:1:defaults").title(2, 2))
                .isEqualTo("shared stop leader+controller+zookeeper");
        assertThatThrownBy(() -> Case.parse("shared:drop:leader:0")).hasMessageContaining(Case.FORM);
        assertThatThrownBy(() -> Case.parse("kafka:drop:zookeeper:1")).hasMessageContaining("layout shared");
    }

    @Test
    void shouldGiveTheCostWithItsError() {
        assertThat(ModeCost.summary(1, 3))
                .isEqualTo("the mode on costs 2.0 % of throughput, with a standard error of 1.0");
    }
}
