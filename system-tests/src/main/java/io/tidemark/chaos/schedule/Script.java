package io.tidemark.chaos.schedule;

import io.tidemark.chaos.nemesis.Nemesis;
import io.tidemark.chaos.nemesis.Target;
import java.util.ArrayList;
import java.util.List;

/** Builds a round from steps that follow each other. What no step heals is healed at the end. */
final class Script {
    private static final long UNHEALED = Long.MAX_VALUE;

    private final List<Fault> faults = new ArrayList<>();
    private final List<Round.Wait> waits = new ArrayList<>();

    /** Each step takes a millisecond of the plan, which keeps their order. */
    private long nowMs;

    Script strike(Nemesis nemesis, Target target) {
        faults.add(new Fault(nemesis, target, nowMs++, UNHEALED));
        return this;
    }

    Script heal(Nemesis nemesis) {
        faults.replaceAll(fault -> fault.nemesis() == nemesis ? healed(fault) : fault);
        return rest(1);
    }

    Script await(Condition condition) {
        waits.add(new Round.Wait(nowMs++, condition));
        return this;
    }

    Script rest(long forMs) {
        nowMs += forMs;
        return this;
    }

    Round round(long atMs, long seed) {
        return new Round(atMs, true, seed, faults.stream().map(this::healed).toList(), waits);
    }

    private Fault healed(Fault fault) {
        return new Fault(fault.nemesis(), fault.target(), fault.fromMs(), Math.min(fault.untilMs(), nowMs));
    }
}
