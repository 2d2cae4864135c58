package io.tidemark.sim.plan;

import io.tidemark.core.testkit.SeededRandomness;
import io.tidemark.sim.plan.OperatorRequest.Deletions.Finale;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.IntStream;

/**
 * Keeps a broker away for longer than {@code delete.retention.ms} while keys are deleted. In half of the plans the others wait for it, and
 * in the rest it stays away for too long. Meanwhile the others may restart, or a second broker may be away too.
 */
final class AbsenceMix {
    private static final int PLANS_ONE_IN = 4;
    private static final int LONG_WAIT_MS = 600_000;

    private AbsenceMix() {}

    static SimPlan over(SimPlan plan, Mix mix, SeededRandomness chance) {
        // The first fault of a plan with monitoring may have to be alone.
        if (!mix.families().containsAll(List.of(FaultFamily.PROCESS, FaultFamily.OPERATOR))
                || mix.steps() == 0
                || plan.shape().times().unresponsiveMs() > 0
                || !chance.oneIn(PLANS_ONE_IN)) {
            return plan;
        }
        Draw draw = new Draw(chance, plan.shape());
        int away = draw.between(1, plan.shape().brokers());
        int leavesMs = draw.between(200, 700);
        int returnsMs = leavesMs + plan.shape().times().sessionMs() + draw.between(1_200, 2_000);
        int waitMs = chance.oneIn(2) ? LONG_WAIT_MS : draw.between(0, 300);
        List<TimedFault> all = new ArrayList<>(plan.faults());
        int keptMs = draw.between(20, 200);
        int untilMs = leavesMs + draw.between(100, 900);
        Finale finale = finale(waitMs, chance.fork("finale"));
        all.add(new TimedFault(0, new OperatorRequest.Deletions(keptMs, waitMs, untilMs, finale)));
        all.add(new TimedFault(leavesMs, absence(away, returnsMs - leavesMs, chance)));
        List<Integer> others = IntStream.rangeClosed(1, plan.shape().brokers())
                .filter(id -> id != away)
                .boxed()
                .toList();
        switch (chance.nextInt(4)) {
            case 0, 1 ->
                others.forEach(id -> all.add(new TimedFault(
                        returnsMs - draw.between(100, 400),
                        new ProcessFault.Crash(new Target.Host(id), draw.between(20, 80)))));
            case 2 ->
                all.add(new TimedFault(
                        leavesMs + draw.between(0, 600), absence(chance.pick(others), returnsMs - leavesMs, chance)));
            default -> {}
        }
        all.sort(Comparator.comparingLong(TimedFault::atMs));
        return plan.withFaults(all).withLengthMs(Math.max(plan.lengthMs(), returnsMs + 300L));
    }

    /** No replica becomes outdated while the others wait for it. A stalled copy sets a wait of its own. */
    private static Finale finale(int waitMs, SeededRandomness chance) {
        return waitMs == LONG_WAIT_MS
                ? chance.pick(List.of(Finale.STALLED_COPY, Finale.SMALL_HEAP))
                : chance.pick(List.of(Finale.ALL_OUTDATED, Finale.CORRUPT_LEADER, Finale.RESTORE));
    }

    private static SimFault absence(int broker, int lastsMs, SeededRandomness chance) {
        Target who = new Target.Host(broker);
        return switch (chance.nextInt(4)) {
            case 0 -> new ProcessFault.StopCleanly(who, lastsMs);
            case 1 -> new NetworkFault.Isolate(who, lastsMs);
            default -> new ProcessFault.Crash(who, lastsMs);
        };
    }
}
