package io.tidemark.sim.plan;

import io.tidemark.core.config.FlushMode;
import io.tidemark.core.testkit.SeededRandomness;
import io.tidemark.model.AutopilotStatus.Mode;
import io.tidemark.sim.HangingPart;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;

/**
 * Turns the short limit for silent brokers on in some plans.
 *
 * <p>Half of them begin with faults whose outcome A8 or A9 prescribes, and have sessions and lag times that outlast those. The other half
 * has the shortest limit there is and keeps its times, so that fast demotions meet all other faults.
 */
final class SilenceMix {
    private static final int PLANS_ONE_IN = 14;
    private static final int SHORTEST_LIMIT_MS = 300;

    /** Leaves the messages of a failover a round of 80 ms. */
    private static final int LIMIT_MS = 480;

    private static final int ROUND_MS = LIMIT_MS / 6;
    private static final int LASTS_MS = 2 * LIMIT_MS;

    /** Not {@link UnresponsiveMix}'s time, so that searches can tell the two apart. */
    private static final int FIRST_AT_MS = 151;

    private SilenceMix() {}

    static SimPlan over(SimPlan plan, SeededRandomness chance) {
        if (plan.shape().times().unresponsiveMs() > 0 || !chance.oneIn(PLANS_ONE_IN)) {
            return plan;
        }
        Draw draw = new Draw(chance, plan.shape());
        AutopilotPlan autopilot = AutopilotPlan.of(chance.oneIn(6) ? Mode.ADVISE : Mode.REPAIR);
        return chance.oneIn(2)
                ? alone(plan, draw).withAutopilot(Optional.of(autopilot.withSilenceMs(LIMIT_MS)))
                : among(plan, draw).withAutopilot(Optional.of(autopilot.withSilenceMs(SHORTEST_LIMIT_MS)));
    }

    private static SimPlan among(SimPlan plan, Draw draw) {
        List<TimedFault> all = new ArrayList<>(plan.faults());
        for (int left = draw.between(1, 3); left > 0; left--) {
            SimFault fault = silence(draw, draw.between(SHORTEST_LIMIT_MS, 3 * SHORTEST_LIMIT_MS));
            all.add(new TimedFault(draw.chance().nextInt((int) plan.lengthMs()), fault));
        }
        all.sort(Comparator.comparingLong(TimedFault::atMs));
        return plan.withShape(plan.shape().withUnresponsiveMs(2 * SHORTEST_LIMIT_MS))
                .withFaults(all);
    }

    private static SimPlan alone(SimPlan plan, Draw draw) {
        ClusterShape shape = plan.shape();
        List<TimedFault> all = new ArrayList<>(opening(draw, shape.brokers()));
        boolean hangs = all.getFirst().fault() instanceof ProcessFault.Hang;
        long aloneMs = Math.max(FIRST_AT_MS + 3L * LIMIT_MS, all.getLast().atMs() + LASTS_MS);
        plan.faults().forEach(timed -> all.add(new TimedFault(timed.atMs() + aloneMs, timed.fault())));
        ClusterShape.Times times = new ClusterShape.Times(
                3 * LIMIT_MS,
                2 * LIMIT_MS,
                shape.times().checkpointMs(),
                shape.times().detection(),
                2 * LIMIT_MS);
        FlushMode flush = hangs ? FlushMode.SYNC : shape.flush();
        return plan.withLengthMs(plan.lengthMs() + aloneMs)
                .withShape(new ClusterShape(
                        shape.brokers(), shape.minInsyncReplicas(), flush, shape.truncation(), shape.logs(), times))
                .withFaults(all);
    }

    private static List<TimedFault> opening(Draw draw, int brokers) {
        Target.Host who = (Target.Host) draw.broker();
        Target.Host other = new Target.Host(who.id() % brokers + 1);
        SimFault isolation = new NetworkFault.Isolate(who, LASTS_MS);
        return switch (draw.chance().nextInt(8)) {
            case 0 -> List.of(inRound(0, new NetworkFault.Cut(new Link(other, who), LASTS_MS)));
            case 1 ->
                IntStream.rangeClosed(1, brokers)
                        .mapToObj(id -> inRound(id / brokers, hang(new Target.Host(id), LASTS_MS)))
                        .toList();
            // The controller reads a report, and sleeps through its withdrawal.
            case 2 ->
                List.of(
                        inRound(0, hang(who, 8 * ROUND_MS)),
                        inRound(7, new ProcessFault.Pause(Target.Role.CONTROLLER, 5 * ROUND_MS)));
            case 3 -> List.of(inRound(0, isolation), inRound(18, isolation));
            case 4 ->
                List.of(
                        inRound(0, silence(draw, 3 * LIMIT_MS)),
                        inRound(
                                10,
                                new OperatorRequest.AutopilotMode(draw.chance().oneIn(2) ? Mode.OFF : Mode.ADVISE)));
            default -> List.of(inRound(0, silence(draw, LASTS_MS)));
        };
    }

    private static SimFault silence(Draw draw, int lastsMs) {
        Target who = draw.target();
        return switch (draw.chance().nextInt(3)) {
            case 0 -> new NetworkFault.Isolate(who, lastsMs);
            case 1 -> new ProcessFault.Pause(who, lastsMs);
            default -> hang(who, lastsMs);
        };
    }

    private static SimFault hang(Target who, int lastsMs) {
        return new ProcessFault.Hang(who, HangingPart.DISK, lastsMs);
    }

    private static TimedFault inRound(long round, SimFault fault) {
        return new TimedFault(FIRST_AT_MS + round * ROUND_MS, fault);
    }
}
