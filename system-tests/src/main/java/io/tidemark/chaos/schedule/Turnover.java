package io.tidemark.chaos.schedule;

import io.tidemark.chaos.cluster.ClusterPlan;
import io.tidemark.chaos.nemesis.Nemesis;
import io.tidemark.chaos.nemesis.Target;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;

/** Adds to a mix the rounds in which a broker is lost for good, and those in which a new one joins. Pure. */
final class Turnover {
    private static final long CYCLE_MS = 150_000;
    private static final List<Target> VICTIMS = List.of(Target.CONTROLLER, Target.LEADER, Target.FOLLOWER);

    private Turnover() {}

    /** How many brokers a run of that length replaces. */
    static int cycles(long durationMs) {
        return (int) Math.max(1, Math.min(ClusterPlan.MAX_SPARES, durationMs / CYCLE_MS));
    }

    /**
     * A cycle begins with a loss, and the mix goes on during the repair. In every second one, the first included, the new broker waits for
     * the rebuild, and so must be filled. In the others it comes a round after the loss.
     */
    static List<Round> addTo(List<Round> mix, int cycles, long seed) {
        if (mix.size() < 2 * cycles) {
            throw new IllegalArgumentException("--autopilot needs a longer --duration");
        }
        Random random = new Random(seed);
        List<Round> all = new ArrayList<>();
        for (int cycle = 0; cycle < cycles; cycle++) {
            List<Round> part =
                    new ArrayList<>(mix.subList(cycle * mix.size() / cycles, (cycle + 1) * mix.size() / cycles));
            boolean isLate = cycle % 2 == 0;
            insert(
                    part,
                    isLate ? part.size() / 2 : 1,
                    new Fault(Nemesis.BROKER_JOIN, Target.NOBODY, 0, 1),
                    isLate,
                    random);
            insert(part, 0, new Fault(Nemesis.BROKER_LOSS, VICTIMS.get(cycle % VICTIMS.size()), 0, 1), true, random);
            all.addAll(part);
        }
        return all;
    }

    private static void insert(List<Round> rounds, int index, Fault fault, boolean fromHealth, Random random) {
        rounds.add(
                index, new Round(rounds.get(index).atMs(), fromHealth, random.nextLong(), List.of(fault), List.of()));
    }
}
