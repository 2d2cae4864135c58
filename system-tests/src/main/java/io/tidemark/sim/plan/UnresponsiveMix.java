package io.tidemark.sim.plan;

import io.tidemark.core.testkit.SeededRandomness;
import io.tidemark.sim.HangingPart;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/**
 * Adds brokers that are registered but cannot serve to a plan. Only these plans have the brokers monitor each other, since pings
 * cost events.
 *
 * <p>In half of them the fault comes first and is alone for a while, so that the time bound can be checked. The other half has a
 * short timeout and the faults among all others, so that ordinary cuts and pauses demote brokers, too.
 */
final class UnresponsiveMix {
    /** The families of what it adds. */
    static final List<FaultFamily> FAMILIES =
            List.of(FaultFamily.NETWORK, FaultFamily.PROCESS, MoveRequest.Plain.ELECT_PREFERRED.family());

    private static final int PLANS_ONE_IN = 8;

    /** By then the brokers have reached each other's client addresses, without which those do not count. */
    private static final int FIRST_AT_MS = 150;

    private UnresponsiveMix() {}

    static SimPlan over(SimPlan plan, SeededRandomness chance) {
        if (!chance.oneIn(PLANS_ONE_IN)) {
            return plan;
        }
        Draw draw = new Draw(chance, plan.shape());
        return chance.oneIn(2) ? alone(plan, draw) : among(plan, draw);
    }

    private static SimPlan alone(SimPlan plan, Draw draw) {
        int timeoutMs = draw.between(200, 300);
        int aloneMs = 4 * timeoutMs;
        int lastsMs = aloneMs + draw.lastsMs();
        Target.Host who = (Target.Host) draw.broker();
        Target.Host other = new Target.Host(who.id() % plan.shape().brokers() + 1);
        SimFault fault = draw.chance().oneIn(5)
                ? new NetworkFault.Cut(new Link(other, who), lastsMs)
                : fault(draw, draw.target(), lastsMs);
        List<TimedFault> all = new ArrayList<>();
        all.add(new TimedFault(FIRST_AT_MS, fault));
        all.add(new TimedFault(FIRST_AT_MS + 3L * timeoutMs, MoveRequest.Plain.ELECT_PREFERRED));
        plan.faults().forEach(timed -> all.add(new TimedFault(timed.atMs() + FIRST_AT_MS + aloneMs, timed.fault())));
        return monitored(plan, timeoutMs, all, plan.lengthMs() + FIRST_AT_MS + aloneMs);
    }

    private static SimPlan among(SimPlan plan, Draw draw) {
        int timeoutMs = draw.between(200, 400);
        List<TimedFault> all = new ArrayList<>(plan.faults());
        for (int left = draw.between(1, 3); left > 0; left--) {
            int atMs = draw.chance().nextInt((int) plan.lengthMs());
            all.add(new TimedFault(atMs, fault(draw, draw.target(), draw.between(timeoutMs, 5 * timeoutMs))));
        }
        all.sort(Comparator.comparingLong(TimedFault::atMs));
        return monitored(plan, timeoutMs, all, plan.lengthMs());
    }

    private static SimFault fault(Draw draw, Target who, int lastsMs) {
        return switch (draw.chance().nextInt(5)) {
            case 0 -> new NetworkFault.Isolate(who, lastsMs);
            case 1, 2 ->
                new NetworkFault.Unreachable(
                        who, draw.chance().pick(List.of(NetworkFault.Listeners.values())), lastsMs);
            default -> new ProcessFault.Hang(who, draw.chance().pick(List.of(HangingPart.values())), lastsMs);
        };
    }

    private static SimPlan monitored(SimPlan plan, int timeoutMs, List<TimedFault> faults, long lengthMs) {
        return new SimPlan(
                plan.seed(),
                plan.shape().withUnresponsiveMs(timeoutMs),
                plan.rules(),
                faults,
                plan.clients(),
                lengthMs);
    }
}
