package io.tidemark.sim.run;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.model.SafetyRule;
import io.tidemark.sim.Trace;
import io.tidemark.sim.plan.PlanText;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.LongStream;

/** Runs a plan that a test has written, without its line for the seed. */
final class WrittenPlans {
    private static final int SEEDS = 60;

    private WrittenPlans() {}

    /** Some seed must violate that check with the planted fault, and be clean without it. */
    static void assertFound(SafetyRule waived, String check, String plan, Predicate<RunResult> hasCause) {
        long seed = LongStream.rangeClosed(1, SEEDS)
                .filter(each -> {
                    RunResult result = run(each, plan + "without " + waived);
                    System.out.println(waived + ", seed " + each + ": " + result.violated());
                    return result.violated().equals(Optional.of(check)) && hasCause.test(result);
                })
                .findFirst()
                .orElseThrow(() -> new AssertionError("no " + check + " in " + SEEDS + " seeds"));

        assertThat(run(seed, plan)).as("seed %d without the fault", seed).isInstanceOf(RunResult.Clean.class);
    }

    static RunResult run(long seed, String plan) {
        PlanText.Parsed parsed = PlanText.parse("seed " + seed + "\n" + plan);
        assertThat(parsed).isInstanceOf(PlanText.Parsed.Plan.class);
        return new SimRun(((PlanText.Parsed.Plan) parsed).plan(), Trace.OFF).run();
    }
}
