package io.tidemark.sim.plan;

import io.tidemark.core.testkit.SeededRandomness;
import io.tidemark.model.BrokerAction;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/**
 * Lays reassignments over the faults of a plan. Topics begin on all brokers, so the first one takes replicas away and later ones add
 * them again. A move is over within milliseconds unless it is throttled, so requests come just before faults.
 */
final class MoveMix {
    private static final int PLANS_ONE_IN = 5;
    private static final int OTHERS_ONE_IN = 10;
    private static final int LONGEST_PAUSE_MS = 500;
    private static final int SOON_MS = 12;
    private static final int LEAST_RATE = 2_000;
    private static final int RATE_SPREAD = 10_000;

    private MoveMix() {}

    /** The plan with reassignments; four of five stay as they are, for most faults need three replicas to show anything. */
    static SimPlan over(SimPlan plan, SeededRandomness chance) {
        if (!chance.oneIn(PLANS_ONE_IN)) {
            return plan;
        }
        List<TimedFault> all = new ArrayList<>(plan.faults());
        for (long atMs = 1; atMs < plan.lengthMs(); atMs += 1 + chance.nextInt(LONGEST_PAUSE_MS)) {
            add(all, atMs, plan, chance);
        }
        for (TimedFault fault : plan.faults()) {
            if (chance.oneIn(2)) {
                add(all, Math.max(0, fault.atMs() - chance.nextInt(SOON_MS)), plan, chance);
            }
        }
        if (chance.oneIn(2)) {
            widen(all, plan, chance);
        }
        all.sort(Comparator.comparingLong(TimedFault::atMs));
        return new SimPlan(plan.seed(), plan.shape(), plan.rules(), all, plan.clients(), plan.lengthMs());
    }

    /** Half of the reassignments take all partitions, and an operator's other requests come just before faults and moves. */
    private static void widen(List<TimedFault> all, SimPlan plan, SeededRandomness chance) {
        all.replaceAll(timed -> timed.fault() instanceof MoveRequest.Reassign one && chance.oneIn(2)
                ? new TimedFault(timed.atMs(), new MoveRequest.ReassignAll(one))
                : timed);
        for (TimedFault timed : List.copyOf(all)) {
            long atMs = Math.max(0, timed.atMs() - chance.nextInt(SOON_MS));
            if (chance.oneIn(OTHERS_ONE_IN)) {
                all.add(new TimedFault(atMs, chance.pick(List.of(MoveRequest.Plain.values()))));
            } else if (chance.oneIn(OTHERS_ONE_IN)) {
                int broker = 1 + chance.nextInt(plan.shape().brokers());
                long untilMs = Math.min(atMs + chance.nextInt(LONGEST_PAUSE_MS), plan.lengthMs());
                all.add(new TimedFault(atMs, new MoveRequest.AlterBroker(BrokerAction.DRAIN, broker)));
                all.add(new TimedFault(untilMs, new MoveRequest.AlterBroker(BrokerAction.UNDRAIN, broker)));
            }
        }
    }

    private static void add(List<TimedFault> all, long atMs, SimPlan plan, SeededRandomness chance) {
        int rate = chance.oneIn(3) ? 0 : LEAST_RATE + chance.nextInt(RATE_SPREAD);
        all.add(new TimedFault(
                atMs, new MoveRequest.Reassign(target(plan.shape().brokers(), chance), rate)));
        long laterMs = atMs + chance.nextInt(chance.oneIn(2) ? SOON_MS : LONGEST_PAUSE_MS);
        MoveRequest alter =
                chance.oneIn(4) ? MoveRequest.Alter.CANCEL : chance.pick(List.of(MoveRequest.Alter.values()));
        all.add(new TimedFault(Math.min(laterMs, plan.lengthMs()), alter));
    }

    private static List<Integer> target(int brokers, SeededRandomness chance) {
        List<Integer> shuffled = new ArrayList<>();
        for (int id = 1; id <= brokers; id++) {
            shuffled.add(chance.nextInt(id), id);
        }
        return shuffled.subList(0, 1 + chance.nextInt(brokers));
    }
}
