package io.tidemark.sim.cli;

import io.tidemark.core.config.TruncationMode;
import io.tidemark.model.SafetyRule;
import io.tidemark.model.SafetyRules;
import io.tidemark.sim.plan.FaultFamily;
import io.tidemark.sim.plan.Mix;
import io.tidemark.sim.plan.RareSequence;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** What seeds draw their plans from. */
final class MixOptions {
    private static final String ALL = "all";
    private static final String NONE = "none";

    @Spec(Spec.Target.MIXEE)
    private CommandSpec command = CommandSpec.create();

    @Option(
            names = "--steps",
            paramLabel = "N",
            description = "number of points at which a fault may occur, a few tenths of a second apart; default: 6")
    private int steps = Mix.ORDINARY.steps();

    @Option(
            names = "--faults",
            paramLabel = "FAMILY",
            split = ",",
            description =
                    "fault families: network, process, disk, zookeeper, restore, clock, operator, reassignment, store, source, damage, all or none; default: all")
    private List<String> families =
            Mix.ORDINARY.families().stream().map(FaultFamily::text).toList();

    @Option(
            names = "--without",
            paramLabel = "RULE",
            description = "plant a fault by disabling this safety rule; may be repeated")
    private List<SafetyRule> waived = List.of();

    @Option(
            names = "--truncation",
            paramLabel = "MODE",
            description = "leader-epoch, or high-watermark, which loses records; default: leader-epoch")
    private String truncation = word(TruncationMode.LEADER_EPOCH);

    @Option(
            names = "--groups-one-in",
            paramLabel = "N",
            description = "one run in N has consumer groups; 0 for none; default: 10")
    private int groupsOneIn = Mix.ORDINARY.groupsOneIn();

    @Option(
            names = "--transactions-one-in",
            paramLabel = "N",
            description = "one run in N has transactions; 0 for none; default: 10")
    private int transactionsOneIn = Mix.ORDINARY.transactionsOneIn();

    @Option(
            names = "--tiered-one-in",
            paramLabel = "N",
            description = "one run in N has tiered topics; 0 for none; default: 3")
    private int tieredOneIn = Mix.ORDINARY.tieredOneIn();

    @Option(
            names = "--mirrored-one-in",
            paramLabel = "N",
            description =
                    "in one run in N the topic is a mirror, unless every run has groups or transactions; 0 for none; default: 8")
    private int mirroredOneIn = Mix.ORDINARY.mirroredOneIn();

    @Option(
            names = "--autopilot-one-in",
            paramLabel = "N",
            description = "in one run in N the autopilot moves replicas; 0 for none; default: 40")
    private int autopilotOneIn = Mix.ORDINARY.autopilotOneIn();

    @Option(
            names = "--queues-one-in",
            paramLabel = "N",
            description =
                    "one run in N has a queue, of those without a mirror, deletions or the autopilot; 0 for none; default: 8")
    private int queuesOneIn = Mix.ORDINARY.queuesOneIn();

    @Option(
            names = "--sequence",
            paramLabel = "NAME",
            description = "play these faults instead of drawn ones: ${COMPLETION-CANDIDATES}")
    private @Nullable RareSequence sequence;

    /** Those that were asked for. */
    Plans plans() {
        Mix mix = mix();
        if (sequence != null && !mix.equals(Mix.ORDINARY.with(mix.rules()))) {
            throw new ParameterException(
                    command.commandLine(), "--sequence fixes the plan: only --without can change it");
        }
        return new Plans(mix, Optional.ofNullable(sequence));
    }

    private Mix mix() {
        if (steps < 0) {
            throw new ParameterException(command.commandLine(), "--steps must not be negative");
        }
        if (groupsOneIn < 0) {
            throw new ParameterException(command.commandLine(), "--groups-one-in must not be negative");
        }
        if (transactionsOneIn < 0) {
            throw new ParameterException(command.commandLine(), "--transactions-one-in must not be negative");
        }
        if (tieredOneIn < 0) {
            throw new ParameterException(command.commandLine(), "--tiered-one-in must not be negative");
        }
        if (mirroredOneIn < 0) {
            throw new ParameterException(command.commandLine(), "--mirrored-one-in must not be negative");
        }
        if (autopilotOneIn < 0) {
            throw new ParameterException(command.commandLine(), "--autopilot-one-in must not be negative");
        }
        if (queuesOneIn < 0) {
            throw new ParameterException(command.commandLine(), "--queues-one-in must not be negative");
        }
        return new Mix(
                families(),
                steps,
                SafetyRules.without(waived.toArray(new SafetyRule[0])),
                truncation(),
                groupsOneIn,
                transactionsOneIn,
                tieredOneIn,
                mirroredOneIn,
                autopilotOneIn,
                queuesOneIn);
    }

    /** True if nobody asked for anything else than the ordinary mix. */
    boolean isOrdinary() {
        return sequence == null && mix().equals(Mix.ORDINARY);
    }

    /** The options that ask for this mix again; empty for the ordinary one. */
    String words() {
        return plans().words();
    }

    /** The same for any mix. */
    static String words(Mix mix) {
        List<String> words = new ArrayList<>();
        if (mix.steps() != Mix.ORDINARY.steps()) {
            words.add("--steps " + mix.steps());
        }
        if (!mix.families().equals(Mix.ORDINARY.families())) {
            words.add("--faults " + (mix.families().isEmpty() ? NONE : familyWords(mix)));
        }
        if (mix.groupsOneIn() != Mix.ORDINARY.groupsOneIn()) {
            words.add("--groups-one-in " + mix.groupsOneIn());
        }
        if (mix.transactionsOneIn() != Mix.ORDINARY.transactionsOneIn()) {
            words.add("--transactions-one-in " + mix.transactionsOneIn());
        }
        if (mix.tieredOneIn() != Mix.ORDINARY.tieredOneIn()) {
            words.add("--tiered-one-in " + mix.tieredOneIn());
        }
        if (mix.mirroredOneIn() != Mix.ORDINARY.mirroredOneIn()) {
            words.add("--mirrored-one-in " + mix.mirroredOneIn());
        }
        if (mix.autopilotOneIn() != Mix.ORDINARY.autopilotOneIn()) {
            words.add("--autopilot-one-in " + mix.autopilotOneIn());
        }
        if (mix.queuesOneIn() != Mix.ORDINARY.queuesOneIn()) {
            words.add("--queues-one-in " + mix.queuesOneIn());
        }
        mix.rules().waived().forEach(rule -> words.add("--without " + rule.name()));
        if (mix.truncation() != TruncationMode.LEADER_EPOCH) {
            words.add("--truncation high-watermark");
        }
        return String.join(" ", words);
    }

    private static String familyWords(Mix mix) {
        return mix.families().stream().map(FaultFamily::text).collect(Collectors.joining(","));
    }

    private SortedSet<FaultFamily> families() {
        SortedSet<FaultFamily> asked = new TreeSet<>();
        for (String name : families) {
            if (name.equals(ALL)) {
                asked.addAll(List.of(FaultFamily.values()));
            } else if (!name.equals(NONE)) {
                asked.add(family(name));
            }
        }
        return asked;
    }

    private FaultFamily family(String name) {
        for (FaultFamily family : FaultFamily.values()) {
            if (family.text().equals(name)) {
                return family;
            }
        }
        throw new ParameterException(command.commandLine(), "unknown value for --faults: \"" + name + "\"");
    }

    private TruncationMode truncation() {
        for (TruncationMode mode : TruncationMode.values()) {
            if (word(mode).equals(truncation)) {
                return mode;
            }
        }
        throw new ParameterException(command.commandLine(), "unknown value for --truncation: \"" + truncation + "\"");
    }

    private static String word(TruncationMode mode) {
        return mode.name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
}
