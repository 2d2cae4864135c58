package io.tidemark.sim.run;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.model.TopicPartition;
import io.tidemark.sim.Trace;
import io.tidemark.sim.plan.ClientPlan;
import io.tidemark.sim.plan.FaultMix;
import io.tidemark.sim.plan.Mix;
import io.tidemark.sim.plan.PlanText;
import io.tidemark.sim.plan.SimPlan;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Whole clusters in which broker 3 is slow. It is demoted after about four seconds. */
final class SlowBrokerRunTest {
    private static final String SLOW = """
            seed 31
            brokers 3 min.insync.replicas 2 session 6s lag 30s detection fast unresponsive 840ms
            autopilot repair slow 10ms
            client 100 acks all idempotence on partition 0 rate 130
            client 101 acks all idempotence on partition 0 rate 130
            client 102 acks all idempotence on partition 0 rate 130
            client 103 acks all idempotence on partition 1 rate 130
            client 104 acks all idempotence on partition 1 rate 130
            client 105 acks all idempotence on partition 1 rate 130
            client 106 acks all idempotence on partition 2 rate 10
            at 0ms slow 3 -> 1 delay 35ms for 20s; at 0ms slow 3 -> 2 delay 35ms for 20s
            """;

    // Fails if: ReplicaManager.apply() ignores the pushed id
    @Test
    void shouldExcludeItAndCallItBackForAdviceAndForABrokerThatDies() {
        assertThat(inSyncSets("length 6700ms; at 5500ms autopilot-mode advise; at 5800ms autopilot-mode repair;"
                        + " at 6200ms crash 2 down 1s"))
                .startsWith("123", "12", "123", "12", "1", "13");
    }

    // Fails if: SlowDemotion.excluded() does not ask whether the others respond
    @Test
    @Tag("slow")
    void shouldCallItBackForABrokerThatDoesNotRespond() {
        assertThat(inSyncSets("length 8s; at 5500ms isolate 2 for 10s")).startsWith("123", "12", "123", "13");
    }

    // A10. Fails if: SlowBrokerCheck checks nothing
    @Test
    void shouldFindALeaderThatRemovesItBelowMinIsr() {
        SimPlan plan = plan("without SLOW_KEEPS_TWO_COPIES; length 6s; at 0ms min-isr 3");

        assertThat(new SimRun(plan, Trace.OFF).run().violated()).contains("A10");
    }

    // These plans are so rare that a short range of seeds has none.
    @Test
    void shouldDrawPlansWhoseClientsFitThoseOfGroups() {
        assertThat(IntStream.range(0, 20_000)
                        .mapToObj(seed -> FaultMix.draw(seed, Mix.ORDINARY))
                        .filter(plan -> plan.autopilot()
                                .filter(autopilot -> autopilot.slowMs() > 0)
                                .isPresent())
                        .filter(plan -> !plan.members().isEmpty())
                        .findFirst()
                        .orElseThrow()
                        .clients())
                .extracting(ClientPlan::id)
                .doesNotHaveDuplicates();
    }

    /** The members of each set that ZooKeeper has held for the partition that broker 3 leads at first. */
    private static List<String> inSyncSets(String statements) {
        SimRun run = new SimRun(plan(statements), Trace.OFF);
        List<String> sets = new ArrayList<>();
        run.cluster()
                .world()
                .afterEach(() -> Optional.ofNullable(run.cluster().checks().recorded(new TopicPartition("sim", 2)))
                        .map(state -> state.isrIds().stream()
                                .sorted()
                                .map(String::valueOf)
                                .collect(Collectors.joining()))
                        .filter(set -> sets.isEmpty() || !set.equals(sets.get(sets.size() - 1)))
                        .ifPresent(sets::add));
        assertThat(run.run()).isInstanceOf(RunResult.Clean.class);
        return sets;
    }

    private static SimPlan plan(String statements) {
        return ((PlanText.Parsed.Plan) PlanText.parse(SLOW + statements)).plan();
    }
}
