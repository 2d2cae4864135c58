package io.tidemark.sim.mirror;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.model.SafetyRule;
import io.tidemark.model.SafetyRules;
import io.tidemark.sim.Trace;
import io.tidemark.sim.plan.RareSequence;
import io.tidemark.sim.run.RunResult;
import io.tidemark.sim.run.SimRun;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** Planted faults in whole runs with a mirror, which only one check can find. */
final class MirrorRunTest {
    private static final int SEEDS = 40;

    // Fails if: StopCause accepts any stop after a damaged response
    @Test
    void shouldFindAStopForOneDamagedBatch() {
        String plan = plan("kafka-4", "at 500ms source damage-batches\n");

        assertFound(SafetyRule.STOP_IS_CONFIRMED, "is stopped without a cause", plan);
    }

    // Fails if: Link does not judge the clients' history. The mirror equals its source, so the comparison passes.
    @Test
    void shouldFindADuplicateThatTheMirrorHasCopied() {
        String plan = plan("tidemark", """
                at 200ms source crash for 200ms
                at 600ms source crash for 200ms
                """);

        assertFound(SafetyRule.RETRY_IS_RECOGNIZED, "history_duplicate", plan);
    }

    /** Some seed must have a violation with those words, and be clean without the planted fault. */
    private static void assertFound(SafetyRule waived, String words, String plan) {
        long seed = LongStream.rangeClosed(1, SEEDS)
                .filter(each -> run(plan, each, SafetyRules.without(waived)) instanceof RunResult.Violated violated
                        && violated.text().contains(words))
                .findFirst()
                .orElseThrow(() -> new AssertionError("none of " + SEEDS + " seeds has: " + words));

        assertThat(run(plan, seed, SafetyRules.ALL))
                .as("seed %d without the fault", seed)
                .isInstanceOf(RunResult.Clean.class);
    }

    private static RunResult run(String plan, long seed, SafetyRules rules) {
        return new SimRun(RareSequence.planOf(plan, seed, rules), Trace.OFF).run();
    }

    private static String plan(String origin, String faults) {
        return """
                brokers 3 session 600ms lag 300ms
                mirror-of %s first-epoch 0 backlog 300ms lane 800 uncommitted 500 retention 0ms
                length 1s
                """.formatted(origin) + faults;
    }
}
