package io.tidemark.sim.run;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.sim.Trace;
import io.tidemark.sim.plan.PlanText;
import io.tidemark.sim.plan.SimPlan;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Brokers that are registered but cannot serve, with the default timeouts. {@link ServingCheck} judges each run. */
final class UnresponsiveBrokerSimTest {
    private static final String CLUSTER = """
            seed 27
            brokers 3 min.insync.replicas 2 session 6s lag 30s unresponsive 6s
            client 100 acks all idempotence on partition 0 rate 2
            client 101 acks all idempotence on partition 1 rate 2
            client 102 acks all idempotence on partition 2 rate 2
            """;

    // Fails if: Demotion.apply() returns the placement as it is
    @ParameterizedTest
    @ValueSource(
            strings = {
                "unreachable X all",
                "unreachable X peer",
                "unreachable X client",
                "isolate X",
                "hang X disk",
                "hang X commands",
                "hang X controller"
            })
    void shouldReplaceTheBrokerAndAcknowledgeWritesAgain(String fault) {
        for (String who : List.of("leader", "controller")) {
            List<String> trace = runClean(
                    CLUSTER + "length 26s; at 3s " + fault.replace("X", who) + " for 30s; at 20s elect-preferred");

            for (String partition : List.of("sim-0", "sim-1", "sim-2")) {
                assertThat(trace.stream()
                                .dropWhile(line -> !line.contains("fault: elect-preferred"))
                                .takeWhile(line -> !line.contains("heal the network")))
                        .as("%s, %s", who, partition)
                        .anyMatch(line -> line.contains(" acknowledges ") && line.endsWith(partition));
            }
        }
    }

    // Fails if: HealthVerdict is content with half of the other brokers
    @Test
    void shouldMoveNothingForAOneWayCut() {
        assertThat(run(CLUSTER + "length 60s; at 1s cut follower -> leader for 60s; at 40s elect-preferred")
                        .counts()
                        .leaderChanges())
                .isEqualTo(run(CLUSTER + "length 1s").counts().leaderChanges());
    }

    // Fails if: PingHistory never reports RECOVERING
    @Test
    void shouldNotGiveLeadershipBackToABrokerThatKeepsRelapsing() {
        StringBuilder plan = new StringBuilder(CLUSTER + "length 130s\n");
        for (int second = 1; second < 120; second += 30) {
            plan.append("at " + second + "s unreachable 1 all for 12s; at " + (second + 28) + "s elect-preferred\n");
        }

        assertThat(run(plan.toString()).counts().leaderChanges())
                .isEqualTo(run(CLUSTER + "length 1s").counts().leaderChanges() + 1);
    }

    // Fails if: HealthVerdict demotes without confirming rounds
    @Test
    void shouldDemoteNobodyWhenAllDisksHangAtOnce() {
        RunResult result = run(CLUSTER
                + "length 40s; at 1s hang 1 disk for 20s; at 1500ms hang 2 disk for 20s; at 2s hang 3 disk for 20s");

        assertThat(result.counts().leaderChanges())
                .isEqualTo(run(CLUSTER + "length 1s").counts().leaderChanges());
    }

    // Fails if: ServingCheck checks nothing
    @Test
    void shouldFindALeaderThatStays() {
        SimPlan plan = plan(
                CLUSTER + "without UNRESPONSIVE_LEADER_REPLACED; length 20s; at 1s unreachable leader all for 30s");

        assertThat(new SimRun(plan, Trace.OFF).run().violated()).contains("LeaderServes");
    }

    private static RunResult run(String text) {
        RunResult result = new SimRun(plan(text), Trace.lastLines(40)).run();
        assertThat(result).as(text).isInstanceOf(RunResult.Clean.class);
        return result;
    }

    private static List<String> runClean(String text) {
        Trace trace = Trace.recording();
        assertThat(new SimRun(plan(text), trace).run().violated()).as(text).isEmpty();
        return trace.lines();
    }

    private static SimPlan plan(String text) {
        return ((PlanText.Parsed.Plan) PlanText.parse(text)).plan();
    }
}
