package io.tidemark.client.reassign;

import io.tidemark.client.reassign.Draft.Entry;
import io.tidemark.client.reassign.Draft.Load;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiPredicate;
import java.util.function.Predicate;

/** Evens out replicas and their weights, greedily from the fullest broker to the emptiest. Each step lowers a sum of squares, so it ends. */
final class ReplicaBalance {
    /** Brokers whose weights differ by less than this share of the mean are even. */
    private static final double TOLERANCE = 0.1;

    /** The smallest difference that is worth a move. */
    private static final long MIN_TOLERANCE_BYTES = 100_000_000;

    private static final long MIN_TOLERANCE_BYTES_PER_SECOND = 100_000;

    /** Replicas whose sizes differ by this share cost the same. */
    private static final double SAME_SIZE = 0.01;

    private final Draft draft;
    private final String reason;
    private final long tolerance;

    ReplicaBalance(Draft draft, Planner.Objective objective) {
        this.draft = draft;
        double mean =
                draft.ready().stream().mapToLong(load -> load.weight).average().orElse(0);
        this.tolerance = switch (objective) {
            case COUNT -> Long.MAX_VALUE;
            case BYTES -> Math.max(MIN_TOLERANCE_BYTES, (long) (mean * TOLERANCE));
            case LOAD -> Math.max(MIN_TOLERANCE_BYTES_PER_SECOND, (long) (mean * TOLERANCE));
        };
        this.reason = objective == Planner.Objective.LOAD ? "balance load" : "balance bytes";
    }

    /** Gives replicas to the receivers while another broker has two more than they. */
    void evenCounts(Predicate<Integer> receivers) {
        repeat(
                Comparator.<Load>comparingInt(load -> load.replicas.size()).thenComparingLong(load -> load.weight),
                (from, to) -> receivers.test(to.broker) && from.replicas.size() - to.replicas.size() > 1,
                this::give);
    }

    /** Exchanges large replicas for small ones, which keeps the counts; returns whether there was any to exchange. */
    boolean evenWeights() {
        return repeat(
                Comparator.comparingLong(load -> load.weight),
                (from, to) -> from.weight - to.weight > tolerance,
                this::exchange);
    }

    private boolean give(Load from, Load to) {
        long gap = from.weight - to.weight;
        // Moving replicas of this weight evens out weights and counts together. If weights are even, the smallest cost
        // least.
        long wanted = gap > tolerance ? gap / (from.replicas.size() - to.replicas.size()) : 0;
        Entry nearest =
                from.nearest(wanted, entry -> draft.mayShift(entry, from, to)).orElse(null);
        if (nearest == null) {
            return false;
        }
        // One of the same size whose position also suits the balance of leaders saves a reordering.
        boolean leader = from.leaders - to.leaders > 1;
        Entry given = from.nearest(
                        wanted,
                        entry -> (entry.target.getFirst() == from.broker) == leader && draft.mayShift(entry, from, to))
                .filter(entry -> Math.abs(entry.weight - nearest.weight) <= nearest.weight * SAME_SIZE)
                .orElse(nearest);
        draft.shift(given, from, to, "balance replicas");
        return true;
    }

    private boolean exchange(Load from, Load to) {
        long gap = from.weight - to.weight;
        Entry small = to.nearest(0, entry -> draft.mayShift(entry, to, from)).orElse(null);
        if (small == null) {
            return false;
        }
        Optional<Entry> large = from.nearest(
                small.weight + gap / 2,
                entry -> narrows((double) gap, (double) entry.weight, (double) small.weight)
                        && draft.mayShift(entry, from, to));
        large.ifPresent(entry -> {
            draft.shift(entry, from, to, reason);
            draft.shift(small, to, from, reason);
        });
        return large.isPresent();
    }

    /** Whether giving one weight and taking another back is worth it: much moving for a gap that hardly narrows is not. */
    static boolean narrows(double gap, double given, double taken) {
        double net = given - taken;
        return Math.min(net, gap - net) > given * TOLERANCE;
    }

    /**
     * Takes steps until none is left; a pair without one is not searched again before the next round. Returns whether
     * any was taken.
     */
    private boolean repeat(Comparator<Load> order, BiPredicate<Load, Load> uneven, BiPredicate<Load, Load> step) {
        Set<List<Load>> exhausted = new HashSet<>();
        int steps = 0;
        int stepsBefore;
        do {
            stepsBefore = steps;
            exhausted.clear();
            while (stepOnce(draft.ready().stream().sorted(order).toList(), uneven, step, exhausted)) {
                steps++;
            }
        } while (steps > stepsBefore);
        return steps > 0;
    }

    private static boolean stepOnce(
            List<Load> emptiestFirst,
            BiPredicate<Load, Load> uneven,
            BiPredicate<Load, Load> step,
            Set<List<Load>> exhausted) {
        for (Load to : emptiestFirst) {
            for (int i = emptiestFirst.size() - 1; uneven.test(emptiestFirst.get(i), to); i--) {
                Load from = emptiestFirst.get(i);
                if (!exhausted.contains(List.of(from, to)) && step.test(from, to)) {
                    return true;
                }
                exhausted.add(List.of(from, to));
            }
        }
        return false;
    }
}
