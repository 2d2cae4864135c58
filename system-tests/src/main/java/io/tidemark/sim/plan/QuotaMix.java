package io.tidemark.sim.plan;

import io.tidemark.core.testkit.SeededRandomness;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/** Adds quotas to a plan. They are a few batches a second, since a client sends only some dozens in a run. */
final class QuotaMix {
    private static final int ONE_IN = 4;
    private static final int LATEST_FIRST_MS = 200;
    private static final int MOST_CHANGES = 2;
    private static final int REMOVED_ONE_IN = 3;
    private static final int PRODUCE_BYTES = 150;
    private static final int FETCH_BYTES = 250;

    /** From the healing on. The last reader is still throttled, but does not make the run much longer. */
    private static final int HEALED_FACTOR = 8;

    private QuotaMix() {}

    static SimPlan over(SimPlan plan, Mix mix, SeededRandomness random) {
        if (!mix.families().contains(FaultFamily.OPERATOR) || SlowBrokerMix.isIn(plan) || !random.oneIn(ONE_IN)) {
            return plan;
        }
        int lengthMs = (int) plan.lengthMs();
        List<QuotaStep> steps = new ArrayList<>();
        steps.add(step(random.nextInt(LATEST_FIRST_MS), 1, random));
        for (int left = random.nextInt(MOST_CHANGES + 1); left > 0; left--) {
            steps.add(step(random.nextInt(lengthMs), random.oneIn(REMOVED_ONE_IN) ? 0 : 1, random));
        }
        steps.add(step(lengthMs, random.oneIn(REMOVED_ONE_IN) ? 0 : HEALED_FACTOR, random));
        steps.sort(Comparator.comparingInt(QuotaStep::atMs));
        return plan.withQuotas(steps);
    }

    private static QuotaStep step(int atMs, int factor, SeededRandomness random) {
        return new QuotaStep(
                atMs,
                random.pick(List.of(QuotaStep.Scope.values())),
                factor * (PRODUCE_BYTES + random.nextInt(3 * PRODUCE_BYTES)),
                factor * (FETCH_BYTES + random.nextInt(3 * FETCH_BYTES)));
    }
}
