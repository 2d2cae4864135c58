package io.tidemark.sim.cli;

import io.tidemark.runtime.Clock;
import io.tidemark.sim.plan.SimPlan;
import io.tidemark.sim.run.RunResult;
import io.tidemark.sim.run.SeedResult;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/**
 * Runs seeds until three show a planted fault, and are clean without it.
 *
 * @param mostRuns with the fault
 * @param budget after which no further seed begins
 */
record FaultSearch(Function<SimPlan, RunResult> runner, Clock clock, long firstSeed, int mostRuns, Duration budget) {
    private static final int SEEDS_NEEDED = 3;

    /**
     * What became of one planted fault.
     *
     * @param shown the runs that count
     * @param ignored violated in another way, or not judged without the fault
     * @param real the runs that were violated without the fault
     * @param runs with the fault
     */
    record Outcome(
            PlantedFault fault,
            List<SeedResult> shown,
            List<SeedResult> ignored,
            List<SeedResult> real,
            int runs,
            Duration elapsed) {
        boolean isFound() {
            return shown.size() >= SEEDS_NEEDED;
        }

        /** With the fault and without it. */
        int allRuns() {
            return runs + shown.size() + ignored.size() + real.size();
        }
    }

    Outcome find(PlantedFault fault) {
        long startNs = clock.monotonicNs();
        List<SeedResult> shown = new ArrayList<>();
        List<SeedResult> ignored = new ArrayList<>();
        List<SeedResult> real = new ArrayList<>();
        int runs = 0;
        long next = firstSeed;
        while (shown.size() < SEEDS_NEEDED && runs < mostRuns && since(startNs).compareTo(budget) < 0) {
            Optional<SimPlan> plan = fault.planFrom(next);
            if (plan.isEmpty()) {
                break;
            }
            long seed = plan.get().seed();
            next = seed + 1;
            runs++;
            if (runner.apply(plan.get()) instanceof RunResult.Violated violated) {
                RunResult control = runner.apply(fault.space().plans().of(seed));
                if (control instanceof RunResult.Violated) {
                    real.add(new SeedResult(seed, control));
                } else {
                    boolean counts = control instanceof RunResult.Clean && fault.isShownBy(violated);
                    (counts ? shown : ignored).add(new SeedResult(seed, violated));
                }
            }
        }
        return new Outcome(fault, shown, ignored, real, runs, since(startNs));
    }

    private Duration since(long startNs) {
        return Duration.ofNanos(clock.monotonicNs() - startNs);
    }
}
