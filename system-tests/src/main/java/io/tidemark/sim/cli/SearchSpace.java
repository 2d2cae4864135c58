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
record SearchSpace(Plans plans, Predicate<SimPlan> condition) {
    static SearchSpace of(Mix mix) {
        return new SearchSpace(new Plans(mix, Optional.empty()), plan -> true);
    }

    static SearchSpace of(RareSequence sequence) {
        return new SearchSpace(new Plans(Mix.ORDINARY, Optional.of(sequence)), plan -> true);
    }

    static SearchSpace of(RestoreSequence sequence) {
        return of(RestoreSequence.MIX).where(plan -> plan.equals(sequence.plan(plan.seed(), plan.rules())));
    }

    /** Only plans whose text has a match for each of these regular expressions. */
    SearchSpace having(String... expressions) {
        List<Pattern> patterns = Stream.of(expressions).map(Pattern::compile).toList();
        return where(plan -> {
            String text = PlanText.write(plan);
            return patterns.stream().allMatch(pattern -> pattern.matcher(text).find());
        });
    }

    /** Only plans that have these words in this order. */
    SearchSpace inOrder(String... words) {
        return having("(?s)" + String.join(".*", words));
    }

    SearchSpace lacking(String words) {
        return where(plan -> !PlanText.write(plan).contains(words));
    }

    /** With faults of these families alone. */
    SearchSpace only(FaultFamily... families) {
        return drawing(new TreeSet<>(List.of(families)), plans.mix().steps());
    }

    SearchSpace steps(int steps) {
        return drawing(plans.mix().families(), steps);
    }

    private SearchSpace where(Predicate<SimPlan> further) {
        return new SearchSpace(plans, condition.and(further));
    }

    private SearchSpace drawing(SortedSet<FaultFamily> families, int steps) {
        Mix mix = plans.mix();
        Mix other = new Mix(
                families,
                steps,
                mix.rules(),
                mix.truncation(),
                mix.groupsOneIn(),
                mix.transactionsOneIn(),
                mix.tieredOneIn(),
                mix.mirroredOneIn(),
                mix.autopilotOneIn(),
                mix.queuesOneIn());
        return new SearchSpace(plans.with(other), condition);
    }
}
