package io.tidemark.sim.run;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.sim.Trace;
import io.tidemark.sim.plan.PlanText;
import io.tidemark.sim.plan.SimPlan;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Silent brokers, with the default timeouts. {@link SilenceCheck} judges each run. */
final class SilentBrokerSimTest {
    private static final String REPAIR = "repair settle 600s silence 1500ms";
    private static final String ISOLATED = "length 5s; at 100ms isolate leader for 4s";

    // Fails if: SilentBrokers.shouldReplace() is never true; HealthMonitor announces impairments only in its own rounds
    @ParameterizedTest
    @ValueSource(strings = {"isolate X", "pause X", "hang X disk"})
    void shouldReplaceASilentBrokerInTime(String fault) {
        for (String who : List.of("1", "2", "3")) {
            List<String> trace = runClean(REPAIR, "length 5s; at 100ms " + fault.replace("X", who) + " for 5s");

            assertThat(demotions(trace)).containsOnly(who);
        }
    }

    /** restate#5156: an observer that had been paused declared its peers dead. */
    // Fails if: SilenceVerdict takes a pause for confirming rounds
    @Test
    void shouldDemoteNoOtherBrokerForTheControllersPause() {
        List<String> found = new ArrayList<>();
        for (int stalled = 1; stalled <= 3; stalled++) {
            String faults =
                    "length 5s; at 100ms hang " + stalled + " disk for 2s; at 1850ms pause controller for 1250ms";
            runClean(REPAIR, faults);
            violation(REPAIR, "without OWN_PAUSE_IS_NO_SILENCE; " + faults).ifPresent(found::add);
        }

        assertThat(found).containsOnly("A8");
    }

    @Test
    void shouldDemoteNobodyWhenAllStall() {
        String faults =
                "length 5s; at 100ms hang 1 disk for 2500ms; at 300ms hang 2 disk for 2500ms; at 600ms hang 3 disk for 2500ms";

        assertThat(demotions(runClean(REPAIR, faults))).isEmpty();
        assertThat(violation(REPAIR, "without SILENT_ONLY_IF_ALONE; " + faults)).contains("A8");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"cut 1 -> 2 for 5s", "pause 2 for 1400ms", "hang 2 disk for 1400ms", "hang 2 commands for 5s"})
    void shouldDemoteNobodyFor(String fault) {
        assertThat(demotions(runClean(REPAIR, "length 5s; at 100ms " + fault))).isEmpty();
    }

    // Fails if: SilentBrokers reports its own broker as silent at half the limit
    @Test
    void shouldNotDemoteForAShortStallWhoseEndIsReportedLate() {
        String faults = "length 5s; at 100ms hang 1 disk for 1200ms; at 1200ms hang 1 controller for 3s";

        assertThat(demotions(runClean(REPAIR, faults))).isEmpty();
    }

    @Test
    void shouldDemoteAProcessOnce() {
        String faults = "length 9s; at 100ms pause 2 for 2500ms; at 5s pause 2 for 2500ms";

        assertThat(demotions(runClean(REPAIR, faults))).containsExactly("2");
        assertThat(violation(REPAIR, "without ONE_FAST_DEMOTION; " + faults)).contains("A9");
    }

    @Test
    void shouldOnlyAdvise() {
        String advise = "advise silence 1500ms";

        assertThat(demotions(runClean(advise, ISOLATED))).isEmpty();
        assertThat(violation(advise, "without ADVICE_DEMOTES_NO_SILENT; " + ISOLATED))
                .contains("A1");
    }

    @Test
    void shouldEndADemotionWithItsMode() {
        String faults = "length 5s; at 100ms hang 2 disk for 5s; at 2500ms autopilot-mode ";

        assertThat(demotions(runClean(REPAIR, faults + "off"))).containsOnly("2");
        assertThat(demotions(runClean(REPAIR, faults + "advise"))).containsOnly("2");
        assertThat(violation(REPAIR, "without ADVICE_DEMOTES_NO_SILENT; " + faults + "advise"))
                .contains("A1");
    }

    @Test
    void shouldFindASilentLeaderThatStays() {
        assertThat(violation(REPAIR, "without UNRESPONSIVE_LEADER_REPLACED; " + ISOLATED))
                .contains("A8");
    }

    private static List<String> demotions(List<String> trace) {
        return trace.stream()
                .filter(line -> line.endsWith(" is demoted for silence"))
                .map(line -> line.replaceAll(".*broker (\\d) is.*", "$1"))
                .toList();
    }

    private static List<String> runClean(String autopilot, String faults) {
        Trace trace = Trace.recording();
        assertThat(new SimRun(plan(autopilot, faults), trace).run().violated())
                .as(faults)
                .isEmpty();
        return trace.lines();
    }

    private static Optional<String> violation(String autopilot, String faults) {
        return new SimRun(plan(autopilot, faults), Trace.OFF).run().violated();
    }

    private static SimPlan plan(String autopilot, String faults) {
        String text = """
                seed 27
                brokers 3 min.insync.replicas 2 flush sync session 6s lag 30s unresponsive 6s
                client 100 acks all idempotence on partition 0 rate 2
                client 101 acks all idempotence on partition 1 rate 2
                client 102 acks all idempotence on partition 2 rate 2
                """ + "autopilot " + autopilot + "\n" + faults;
        return ((PlanText.Parsed.Plan) PlanText.parse(text)).plan();
    }
}
