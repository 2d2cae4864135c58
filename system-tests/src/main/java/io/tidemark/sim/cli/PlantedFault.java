package io.tidemark.sim.cli;

import io.tidemark.core.config.TruncationMode;
import io.tidemark.model.SafetyRule;
import io.tidemark.model.SafetyRules;
import io.tidemark.sim.plan.Mix;
import io.tidemark.sim.plan.RestoreSequence;
import java.util.ArrayList;
import java.util.List;

/**
 * A fault that brokers can be made to have.
 *
 * @param name by which the command line knows it
 * @param text what it is
 * @param rule that it breaks, as documents name it
 * @param mix that runs are drawn from
 */
record PlantedFault(String name, String text, String rule, Mix mix) {
    /** All of them. */
    static List<PlantedFault> all() {
        List<PlantedFault> all = new ArrayList<>();
        all.add(new PlantedFault(
                "truncation",
                "truncation to the high watermark",
                "I1",
                Mix.ORDINARY.with(TruncationMode.HIGH_WATERMARK)));
        for (SafetyRule rule : SafetyRule.values()) {
            all.add(of(rule));
        }
        return all;
    }

    /** A rule behind another one is never the only thing between a fault and a loss: both are waived. */
    private static PlantedFault of(SafetyRule rule) {
        List<SafetyRule> waived = new ArrayList<>();
        waived.add(rule);
        rule.shieldedBy().ifPresent(waived::add);
        SafetyRules rules = SafetyRules.without(waived.toArray(new SafetyRule[0]));
        return new PlantedFault(
                rule.name(), rule.fault(), rule.rule(), mixFor(rule).with(rules));
    }

    /** The options that plant it, and ask for its mix. */
    String waived() {
        return MixOptions.words(mix);
    }

    /** One in which most plans have what the fault needs. */
    private static Mix mixFor(SafetyRule rule) {
        Mix mix = Mix.ORDINARY;
        return switch (rule) {
            // Only a run with transactions has READ_COMMITTED, and a model of Kafka's consumer.
            case FOLLOWER_SERVES_STABLE, ONLY_LEADER_REJECTS_OFFSET -> mix.withTransactionsOneIn(1);
            case PART_LISTS_LATER_ABORTS -> mix.withTransactionsOneIn(1).withTieredOneIn(1);
            case LATE_HEARTBEAT_RELEASES_NOTHING ->
                new Mix(mix.families(), mix.steps(), mix.rules(), mix.truncation(), 1, 0, 0, 0);
            // A run with any of these plays no finale of an absence.
            case ENDED_WAIT_IS_TOLD, INTERRUPTED_COPY_RESTARTS ->
                mix.withTransactionsOneIn(0).withTieredOneIn(0).withMirroredOneIn(0);
            case DAMAGED_LEADER_HOLDS_READERS, SEARCH_REMEMBERS_DAMAGE -> Mix.DAMAGE;
            default -> mixForSubject(rule.rule());
        };
    }

    private static Mix mixForSubject(String rule) {
        return switch (rule.charAt(0)) {
            case 'T' -> Mix.ORDINARY.withTransactionsOneIn(1);
            case 'R' -> Mix.ORDINARY.withTieredOneIn(1);
            case 'M' -> Mix.ORDINARY.withMirroredOneIn(1);
            default -> rule.equals("I23") ? RestoreSequence.MIX : Mix.ORDINARY;
        };
    }
}
