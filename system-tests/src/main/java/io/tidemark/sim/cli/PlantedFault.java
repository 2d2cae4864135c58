package io.tidemark.sim.cli;

import io.tidemark.core.config.TruncationMode;
import io.tidemark.model.SafetyRule;
import io.tidemark.model.SafetyRules;
import io.tidemark.sim.plan.Mix;
import io.tidemark.sim.plan.SimPlan;
import io.tidemark.sim.run.RunResult;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import java.util.stream.LongStream;

/**
 * A fault that brokers can be made to have.
 *
 * @param name by which the command line knows it
 * @param text what it is
 * @param rule that it breaks, as documents name it
 * @param planting gives a mix the fault
 * @param symptom how the message of a violation begins that shows it
 */
record PlantedFault(
        String name, String text, String rule, SearchSpace space, UnaryOperator<Mix> planting, Pattern symptom) {
    /** Ends the search if a change of the mixes has left a condition that no plan meets. */
    private static final int MOST_SKIPPED = 100_000;

    /** All of them. */
    static List<PlantedFault> all() {
        List<PlantedFault> all = new ArrayList<>();
        all.add(new PlantedFault(
                "truncation",
                "truncation to the high watermark",
                "I1",
                SearchSpaces.PLAIN,
                mix -> mix.with(TruncationMode.HIGH_WATERMARK),
                Pattern.compile("I\\d")));
        for (SafetyRule rule : SafetyRule.values()) {
            all.add(of(rule));
        }
        return all;
    }

    /** A rule behind another one is never the only thing between a fault and a loss: both are waived. */
    static PlantedFault of(SafetyRule rule) {
        List<SafetyRule> waived = new ArrayList<>();
        waived.add(rule);
        rule.shieldedBy().ifPresent(waived::add);
        SafetyRules rules = SafetyRules.without(waived.toArray(new SafetyRule[0]));
        return new PlantedFault(
                rule.name(),
                rule.fault(),
                rule.rule(),
                SearchSpaces.of(rule),
                mix -> mix.with(rules),
                Pattern.compile(symptomOf(rule)));
    }

    /** Any rule of the same subject, unless the check for this harm belongs to another. */
    private static String symptomOf(SafetyRule rule) {
        return switch (rule) {
            case RETRY_IS_RECOGNIZED -> "history_duplicate";
            case CLEANER_KEEPS_QUIET_KEYS -> "I\\d|history_acked_record_lost";
            // ZooKeeper refuses the writes of a controller with stale versions, so the harm is that nothing moves.
            case DOUBT_ENDS_TERM -> "I\\d|waited in vain for: all replicas are sound";
            case MIRROR_REFUSES_WRITES -> "M2";
            case UNRESPONSIVE_LEADER_REPLACED -> "LeaderServes";
            case FAILOVER_KEEPS_PRODUCERS, SWITCH_NEEDS_ITS_PROOF, FENCE_HOLDS_AT_APPEND, PROOF_NEEDS_LOG_END ->
                "M\\d|history_";
            case FOLLOWER_SERVES_STABLE, PART_LISTS_LATER_ABORTS -> "T1|" + rule.rule();
            default -> rule.rule().equals("T8") ? "[IT]\\d" : rule.rule().charAt(0) + "\\d";
        };
    }

    /** With the fault. */
    Plans plans() {
        return space.plans().with(planting.apply(space.plans().mix()));
    }

    /** The first one from that seed on that is worth a run. */
    Optional<SimPlan> planFrom(long seed) {
        return LongStream.range(seed, seed + MOST_SKIPPED)
                .mapToObj(plans()::of)
                .filter(space.condition())
                .findFirst();
    }

    /** An exception, a timeout or another subject's check does not prove that this subject's checks work. */
    boolean isShownBy(RunResult.Violated violated) {
        return symptom.matcher(violated.message()).lookingAt();
    }
}
