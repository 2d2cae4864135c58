package io.tidemark.sim.plan;

import io.tidemark.core.testkit.SeededRandomness;
import java.util.ArrayList;
import java.util.List;

/** Flips a bit in one replica, or in two. A search by time may meet the damage before a reader does. */
final class DamageMix {
    private static final int PLANS_ONE_IN = 6;
    private static final int TWICE_ONE_IN = 4;

    private DamageMix() {}

    /** Only small segments are sealed within a run. A mix without other faults of disks has damage wherever they are. */
    static SimPlan over(SimPlan plan, Mix mix, SeededRandomness chance) {
        if (!mix.families().contains(FaultFamily.DAMAGE)
                || mix.steps() == 0
                || plan.shape().logs().equals(ClusterShape.Logs.DEFAULT)
                || (mix.families().contains(FaultFamily.DISK) && !chance.oneIn(PLANS_ONE_IN))) {
            return plan;
        }
        Draw draw = new Draw(chance, plan.shape());
        List<TimedFault> added = new ArrayList<>();
        for (int flips = chance.oneIn(TWICE_ONE_IN) ? 2 : 1; flips > 0; flips--) {
            int atMs = draw.between((int) plan.lengthMs() / 4, (int) plan.lengthMs() - 2);
            added.add(new TimedFault(atMs, new DiskFault.FlipBits(draw.target())));
            if (mix.families().contains(FaultFamily.OPERATOR) && chance.oneIn(3)) {
                added.add(new TimedFault(atMs + 1L, OperatorRequest.Plain.SEARCH_BY_TIME));
            }
        }
        return plan.withMoreFaults(added);
    }
}
