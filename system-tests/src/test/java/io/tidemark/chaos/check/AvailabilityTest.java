package io.tidemark.chaos.check;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.chaos.check.TimedHistory.Write;
import io.tidemark.chaos.model.FaultSpan;
import io.tidemark.history.Phase;
import io.tidemark.history.SendMode.Acks;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

final class AvailabilityTest {
    private static final long MS = 1_000_000;

    @Test
    void shouldWaitForTheLastPartitionToCommitWhatWasSentAfterTheFault() {
        Availability availability = new Availability(List.of(
                write(0, Acks.ALL, Phase.OK, 110, 120),
                write(1, Acks.ALL, Phase.OK, 99, 101),
                write(1, Acks.LEADER, Phase.OK, 130, 140),
                write(1, Acks.ALL, Phase.INFO, 150, 160),
                write(1, Acks.ALL, Phase.OK, 170, 400)));

        assertThat(availability.nextAckMs(100 * MS)).isEqualTo(300);
        assertThat(availability.nextAckMs(150 * MS)).isEqualTo(Outage.NEVER);
    }

    @Test
    void shouldSeeALaterGapAndOverlappingFaults() {
        Availability availability = new Availability(List.of(
                write(0, Acks.ALL, Phase.OK, 1, 10),
                write(0, Acks.ALL, Phase.OK, 20, 510),
                write(0, Acks.ALL, Phase.OK, 1_900, 2_000)));

        assertThat(availability.outages(List.of(fault(0, 100), fault(1_000, 1_200), fault(1_100, 3_000))))
                .containsExactly(
                        new Outage("kill", 10, 500, true),
                        new Outage("kill", 1_000, 1_000, false),
                        new Outage("kill", 900, Outage.NEVER, false));
    }

    @Test
    void shouldTabulateSeveralRuns() {
        RunVerdict first = verdict(new Outage("pause", 7_000, 7_000, false), new Outage("kill", 100, 900, true));
        RunVerdict second = verdict(new Outage("kill", Outage.NEVER, 0, false), new Outage("kill", 300, 0, false));

        assertThat(UnavailabilityTable.markdown(List.of(first, second)).lines().skip(2))
                .containsExactly(
                        "| kill | 3 | 0.30 s | never | 1 | 0.10 s | 0.10 s | 0.90 s |",
                        "| pause | 1 | 7.00 s | 7.00 s | 0 | - | - | - |");
    }

    // Fails if: the kill of one broker and that of several share a row.
    @Test
    void shouldTellFaultsApartByTheNumberOfHosts() {
        FaultSpan both =
                new FaultSpan("kill", List.of(ScriptedRun.ONE, ScriptedRun.TWO), "", 0, 1, FaultSpan.Harm.NONE);

        assertThat(new Availability(List.of()).outages(List.of(fault(0, 1), both)))
                .extracting(Outage::nemesis)
                .containsExactly("kill", "kill of 2");
    }

    private static Write write(int key, Acks acks, Phase outcome, long beganMs, long endedMs) {
        return new Write(key, acks, outcome, 1, beganMs * MS, endedMs * MS);
    }

    private static FaultSpan fault(long beganMs, long healedMs) {
        return new FaultSpan("kill", List.of(), "", beganMs * MS, healedMs * MS, FaultSpan.Harm.NONE);
    }

    private static RunVerdict verdict(Outage... outages) {
        return new RunVerdict(
                RunVerdict.Outcome.PASSED,
                List.of(),
                new RunVerdict.Totals(0, 0, 0, 0, 0, 0),
                List.of(),
                List.of(outages),
                List.of(),
                Map.of(),
                List.of(),
                Map.of(),
                Map.of(),
                Map.of(),
                Map.of(),
                Map.of(),
                Map.of(),
                Map.of(),
                Map.of());
    }
}
