package io.tidemark.sim.run;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.model.SafetyRule;
import io.tidemark.model.SafetyRules;
import io.tidemark.sim.Trace;
import io.tidemark.sim.plan.FaultMix;
import io.tidemark.sim.plan.Mix;
import io.tidemark.sim.plan.PlanText;
import io.tidemark.sim.plan.RareSequence;
import io.tidemark.sim.plan.SimPlan;
import io.tidemark.sim.queue.QueueCoverage;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Runs with a queue. {@code ./tidemark-sim faults} searches all planted faults; here each check finds one. */
final class QueueRunTest {
    private static final String CALM = """
            brokers 3 session 600ms lag 400ms
            client 100 acks all idempotence on partition 0 rate 40
            queue lock 60ms deliveries 3 unfinished 6 backoff 0ms latest grow 250ms
            worker 400 kafka records 10 start 0ms
            worker 401 native records 10 start 0ms
            length 600ms
            """;

    // Fails if: QueueMix.over() adds no queue, or draws from the plan's own stream
    @Test
    void shouldGiveAboutOnePlanInTwelveAQueueAndLeaveTheOthers() {
        int queues = 0;
        for (long seed = 1; seed <= 1_200; seed++) {
            SimPlan plan = FaultMix.draw(seed, Mix.ORDINARY);
            if (plan.queue().isPresent()) {
                queues++;
                assertThat(PlanText.parse(PlanText.write(plan))).isEqualTo(new PlanText.Parsed.Plan(plan));
            } else {
                assertThat(plan).isEqualTo(FaultMix.draw(seed, Mix.ORDINARY.withQueuesOneIn(0)));
            }
        }
        assertThat(queues).isBetween(80, 120);
    }

    // Fails if: a worker draws from anything but the run's randomness
    @Test
    void shouldRepeatARunWithAndWithoutATrace() {
        SimPlan plan = RareSequence.QUEUE_CHANGES_LEADERS.plan(1, SafetyRules.ALL);

        RunResult result = new SimRun(plan, Trace.OFF).run();

        assertThat(result).isInstanceOf(RunResult.Clean.class).isEqualTo(new SimRun(plan, Trace.lastLines(1)).run());
        assertThat(result.counts().queues())
                .containsKeys(
                        QueueCoverage.NATIVE_DELIVERIES,
                        QueueCoverage.KAFKA_DELIVERIES,
                        QueueCoverage.DEAD_LETTERS,
                        QueueCoverage.WAKES);
    }

    // Fails if: the named check is removed. The added partition is that of KAFKA-20742.
    @ParameterizedTest
    @CsvSource({
        "ADDED_PARTITION_FROM_START, NothingSkipped",
        "LIMIT_CUTS_BATCH, DelaysAndLimits",
        "RELEASE_WAKES_FETCH, QueuesSettle"
    })
    void shouldFindAPlantedFaultInACalmCluster(SafetyRule waived, String check) {
        WrittenPlans.assertFound(waived, check, CALM, result -> true);
    }

    // Fails if: the named check is removed
    @ParameterizedTest
    @CsvSource({
        "SHARE_ACK_WHEN_SAVED, FinishedStays, LATE_SAVES",
        "DELIVERY_WHEN_SAVED, CountsRise, LATE_SAVES",
        "ACK_CHECKS_HOLDER, OneHolder, LOCKS_EXPIRE",
        "DEAD_UNTIL_COPIED, DeadLettersKept, QUEUE_CHANGES_LEADERS"
    })
    void shouldFindAPlantedFaultInASequence(SafetyRule waived, String check, RareSequence sequence) {
        WrittenPlans.assertFound(waived, check, sequence::plan, (run, result) -> true);
    }

    // Fails if: SourceLog.checkDelivered() accepts any committed batch
    @Test
    void shouldFindADeliveredMarker() {
        WrittenPlans.assertFound(
                SafetyRule.SHARE_SKIPS_ABORTED,
                "DeliveredIsCommitted",
                CALM + "txn-producer 300 v2 timeout 300ms\n",
                result -> true);
    }
}
