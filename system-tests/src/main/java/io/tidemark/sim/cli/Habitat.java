package io.tidemark.sim.cli;

import io.tidemark.sim.plan.FaultFamily;
import io.tidemark.sim.plan.Mix;
import io.tidemark.sim.plan.PlanText;
import io.tidemark.sim.plan.RareSequence;
import io.tidemark.sim.plan.RestoreSequence;
import io.tidemark.sim.plan.SimPlan;
import java.util.List;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Where a planted fault is searched.
 *
 * @param plans without the fault
 * @param condition of those that are worth a run
 */
record Habitat(Plans plans, Predicate<SimPlan> condition) {
    static Habitat of(Mix mix) {
        return new Habitat(new Plans(mix, Optional.empty()), plan -> true);
    }

    static Habitat of(RareSequence sequence) {
        return new Habitat(new Plans(Mix.ORDINARY, Optional.of(sequence)), plan -> true);
    }

    static Habitat of(RestoreSequence sequence) {
        return of(RestoreSequence.MIX).where(plan -> plan.equals(sequence.plan(plan.seed(), plan.rules())));
    }

    /** Only plans whose text has a match for each of these regular expressions. */
    Habitat having(String... expressions) {
        List<Pattern> patterns = Stream.of(expressions).map(Pattern::compile).toList();
        return where(plan -> {
            String text = PlanText.write(plan);
            return patterns.stream().allMatch(pattern -> pattern.matcher(text).find());
        });
    }

    /** Only plans that have these words in this order. */
    Habitat inOrder(String... words) {
        return having("(?s)" + String.join(".*", words));
    }

    Habitat lacking(String words) {
        return where(plan -> !PlanText.write(plan).contains(words));
    }

    /** With faults of these families alone. */
    Habitat only(FaultFamily... families) {
        return drawing(new TreeSet<>(List.of(families)), plans.mix().steps());
    }

    Habitat steps(int steps) {
        return drawing(plans.mix().families(), steps);
    }

    private Habitat where(Predicate<SimPlan> further) {
        return new Habitat(plans, condition.and(further));
    }

    private Habitat drawing(SortedSet<FaultFamily> families, int steps) {
        Mix mix = plans.mix();
        Mix other = new Mix(
                families,
                steps,
                mix.rules(),
                mix.truncation(),
                mix.groupsOneIn(),
                mix.transactionsOneIn(),
                mix.tieredOneIn(),
                mix.mirroredOneIn());
        return new Habitat(plans.with(other), condition);
    }
}
