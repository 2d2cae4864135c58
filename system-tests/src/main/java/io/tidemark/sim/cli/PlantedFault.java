package io.tidemark.sim.cli;

import io.tidemark.core.config.TruncationMode;
import io.tidemark.model.SafetyRule;
import io.tidemark.model.SafetyRules;
import io.tidemark.sim.plan.Mix;
import io.tidemark.sim.plan.RestoreSequence;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;

/**
 * A fault that brokers can be made to have.
 *
 * @param name by which the command line knows it
 * @param text what it is
 * @param rule that it breaks, as documents name it
 * @param waived what is switched off for it
 * @param mix that runs are drawn from
 */
record PlantedFault(String name, String text, String rule, String waived, Mix mix) {
    /** All of them. */
    static List<PlantedFault> all() {
        List<PlantedFault> all = new ArrayList<>();
        all.add(new PlantedFault(
                "truncation",
                "truncation to the high watermark",
                "I1",
                "--truncation high-watermark",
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
        String words = waived.stream().map(one -> "--without " + one.name()).collect(Collectors.joining(" "));
        SafetyRules rules = SafetyRules.without(waived.toArray(new SafetyRule[0]));
        Mix mix = Mix.ORDINARY.with(rules);
        if (rule.rule().startsWith("T")
                || rule == SafetyRule.PART_LISTS_LATER_ABORTS
                || rule == SafetyRule.FOLLOWER_SERVES_STABLE
                || rule == SafetyRule.ONLY_LEADER_REJECTS_OFFSET) {
            // A run without transactions cannot show it: it has neither READ_COMMITTED nor a model of Kafka's consumer.
            words += " --transactions-one-in 1";
            mix = mix.withTransactionsOneIn(1);
        }
        if (rule.rule().equals("I23")) {
            words += " --faults restore";
            mix = RestoreSequence.MIX.with(rules);
        }
        if (rule == SafetyRule.LATE_HEARTBEAT_RELEASES_NOTHING) {
            words += " --groups-one-in 1 --transactions-one-in 0 --tiered-one-in 0 --mirrored-one-in 0";
            mix = new Mix(mix.families(), mix.steps(), rules, mix.truncation(), 1, 0, 0, 0);
        }
        if (rule.rule().startsWith("R")) {
            words += " --tiered-one-in 1";
            mix = mix.withTieredOneIn(1);
        }
        if (rule.rule().startsWith("M")) {
            words += " --mirrored-one-in 1";
            mix = mix.withMirroredOneIn(1);
        }
        if (rule == SafetyRule.ENDED_WAIT_IS_TOLD || rule == SafetyRule.INTERRUPTED_COPY_RESTARTS) {
            // A run with any of these plays no finale of an absence.
            words += " --transactions-one-in 0 --tiered-one-in 0 --mirrored-one-in 0";
            mix = mix.withTransactionsOneIn(0).withTieredOneIn(0).withMirroredOneIn(0);
        }
        if (rule == SafetyRule.DAMAGED_LEADER_HOLDS_READERS || rule == SafetyRule.SEARCH_REMEMBERS_DAMAGE) {
            // Few plans of the ordinary mix flip a bit.
            words += " --faults network,process,operator,damage"
                    + " --groups-one-in 0 --transactions-one-in 0 --tiered-one-in 0 --mirrored-one-in 0";
            mix = Mix.DAMAGE.with(rules);
        }
        return new PlantedFault(rule.name(), rule.fault(), rule.rule(), words, mix);
    }
}
