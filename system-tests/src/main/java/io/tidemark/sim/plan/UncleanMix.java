package io.tidemark.sim.plan;

import io.tidemark.core.testkit.SeededRandomness;
import java.util.ArrayList;
import java.util.List;

/**
 * Leaves the main topic with only a replica that has fallen behind, and has it elected: by the topic's setting, or by an operator. The
 * others die or lose only ZooKeeper, in which case their leader may go on committing.
 */
final class UncleanMix {
    private static final int PLANS_ONE_IN = 16;
    private static final int AFTERMATH_MS = 700;
    private static final List<FaultFamily> FAMILIES =
            List.of(FaultFamily.PROCESS, FaultFamily.ZOOKEEPER, FaultFamily.OPERATOR);

    private UncleanMix() {}

    static SimPlan over(SimPlan plan, Mix mix, SeededRandomness chance) {
        // The first fault of a plan with monitoring may have to be alone.
        if (!mix.families().containsAll(FAMILIES)
                || mix.steps() == 0
                || plan.shape().times().unresponsiveMs() > 0
                || !chance.oneIn(PLANS_ONE_IN)) {
            return plan;
        }
        Draw draw = new Draw(chance, plan.shape());
        int sessionMs = plan.shape().times().sessionMs();
        int laggard = draw.between(1, plan.shape().brokers());
        int leavesMs = draw.between(100, 600);
        int aloneMs = leavesMs + sessionMs + draw.between(200, 500);
        int electedMs = aloneMs + sessionMs + draw.between(200, 400);
        int othersAwayMs = electedMs - aloneMs + draw.between(50, 500);
        List<TimedFault> added = new ArrayList<>();
        added.add(new TimedFault(leavesMs, new ProcessFault.Crash(new Target.Host(laggard), aloneMs - leavesMs)));
        boolean othersDie = chance.oneIn(2);
        for (int id = 1; id <= plan.shape().brokers(); id++) {
            Target other = new Target.Host(id);
            if (id != laggard) {
                added.add(new TimedFault(
                        aloneMs - 1L,
                        othersDie
                                ? new ProcessFault.Crash(other, othersAwayMs)
                                : new ZooKeeperFault.Cut(other, othersAwayMs)));
            }
        }
        added.add(
                chance.oneIn(2)
                        ? new TimedFault(0, OperatorRequest.Plain.ALLOW_UNCLEAN)
                        : new TimedFault(electedMs, OperatorRequest.Plain.ELECT_UNCLEAN));
        return plan.withMoreFaults(added)
                .withLengthMs(Math.max(plan.lengthMs(), (long) aloneMs + othersAwayMs + AFTERMATH_MS));
    }
}
