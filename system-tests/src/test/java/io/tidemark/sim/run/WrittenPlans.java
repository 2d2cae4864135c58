package io.tidemark.sim.run;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.model.SafetyRule;
import io.tidemark.model.SafetyRules;
import io.tidemark.sim.Trace;
import io.tidemark.sim.excuse.Excuse;
import io.tidemark.sim.plan.RareSequence;
import io.tidemark.sim.plan.SimPlan;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.BiPredicate;
import java.util.function.Predicate;
import java.util.stream.LongStream;

/** Runs a plan that a test has written, without its line for the seed. */
final class WrittenPlans {
    private static final int SEEDS = 60;

    private WrittenPlans() {}

    /** Some seed must violate that check with the planted fault, and be clean without it. */
    static void assertFound(SafetyRule waived, String check, String plan, Predicate<RunResult> hasCause) {
        assertFound(waived, check, written(plan), (run, result) -> hasCause.test(result));
    }

    /** The same, in a run that has used the excuse before its violation. */
    static void assertFoundAfter(Excuse used, SafetyRule waived, String check, String plan) {
        assertFoundAfter(used, waived, check, plan, any -> true);
    }

    static void assertFoundAfter(
            Excuse used, SafetyRule waived, String check, String plan, Predicate<RunResult> isMeant) {
        BiPredicate<SimRun, RunResult> hasCause =
                (run, result) -> run.usedExcuses().contains(used) && isMeant.test(result);
        assertFound(waived, check, written(plan), hasCause);
    }

    /** For a fault that few seeds show: the search begins at the seed that last showed it. */
    static void assertFoundAfter(Excuse used, SafetyRule waived, String check, String plan, long recordedSeed) {
        assertFound(waived, check, written(plan), (run, _) -> run.usedExcuses().contains(used), recordedSeed);
    }

    /** Tells the violations of one check apart. */
    static Predicate<RunResult> says(String text) {
        return result -> result instanceof RunResult.Violated violated
                && violated.message().contains(text);
    }

    static void assertFound(
            SafetyRule waived,
            String check,
            BiFunction<Long, SafetyRules, SimPlan> plans,
            BiPredicate<SimRun, RunResult> hasCause) {
        assertFound(waived, check, plans, hasCause, 1);
    }

    private static void assertFound(
            SafetyRule waived,
            String check,
            BiFunction<Long, SafetyRules, SimPlan> plans,
            BiPredicate<SimRun, RunResult> hasCause,
            long firstSeed) {
        long seed = LongStream.range(firstSeed, firstSeed + SEEDS)
                .filter(each -> {
                    SimRun run = new SimRun(plans.apply(each, SafetyRules.without(waived)), Trace.OFF);
                    RunResult result = run.run();
                    System.out.println(waived + ", seed " + each + ": " + result.violated());
                    return result.violated().equals(Optional.of(check)) && hasCause.test(run, result);
                })
                .findFirst()
                .orElseThrow(() -> new AssertionError("no " + check + " in " + SEEDS + " seeds"));

        assertThat(new SimRun(plans.apply(seed, SafetyRules.ALL), Trace.OFF).run())
                .as("seed %d without the fault", seed)
                .isInstanceOf(RunResult.Clean.class);
    }

    static RunResult run(long seed, String plan) {
        return new SimRun(written(plan).apply(seed, SafetyRules.ALL), Trace.OFF).run();
    }

    private static BiFunction<Long, SafetyRules, SimPlan> written(String plan) {
        return (seed, rules) -> RareSequence.planOf(plan, seed, rules);
    }
}
