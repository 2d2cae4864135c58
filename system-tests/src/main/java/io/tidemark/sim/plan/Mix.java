package io.tidemark.sim.plan;

import io.tidemark.core.config.TruncationMode;
import io.tidemark.model.SafetyRules;
import java.util.Collections;
import java.util.EnumSet;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * What plans are drawn from.
 *
 * @param families that faults may come of; none: nothing goes wrong
 * @param steps moments at which something may go wrong, some tenths of a second apart
 * @param rules that brokers keep
 * @param truncation how followers find what to cut
 * @param groupsOneIn one plan in so many has consumer groups; 0 for none
 * @param transactionsOneIn the same for transactions
 * @param tieredOneIn the same for tiered topics
 * @param mirroredOneIn the same for a topic that is a mirror
 * @param autopilotOneIn the same for a fleet in which the autopilot moves replicas
 * @param queuesOneIn the same for a queue, among the plans that can have one
 */
public record Mix(
        SortedSet<FaultFamily> families,
        int steps,
        SafetyRules rules,
        TruncationMode truncation,
        int groupsOneIn,
        int transactionsOneIn,
        int tieredOneIn,
        int mirroredOneIn,
        int autopilotOneIn,
        int queuesOneIn) {
    /** The ordinary mix: every family, for some three seconds, under all rules. */
    public static final Mix ORDINARY = new Mix(
            new TreeSet<>(EnumSet.allOf(FaultFamily.class)),
            6,
            SafetyRules.ALL,
            TruncationMode.LEADER_EPOCH,
            10,
            10,
            3,
            8,
            40,
            8);

    /** Flipped bits among faults that lose no data, so that a damaged replica has sound ones beside it. */
    public static final Mix DAMAGE = new Mix(
            new TreeSet<>(
                    EnumSet.of(FaultFamily.NETWORK, FaultFamily.PROCESS, FaultFamily.OPERATOR, FaultFamily.DAMAGE)),
            ORDINARY.steps(),
            SafetyRules.ALL,
            TruncationMode.LEADER_EPOCH);

    /** Without groups, transactions, tiered topics, mirrors, fleets and queues. */
    public Mix(SortedSet<FaultFamily> families, int steps, SafetyRules rules, TruncationMode truncation) {
        this(families, steps, rules, truncation, 0, 0, 0, 0, 0, 0);
    }

    public Mix {
        families = Collections.unmodifiableSortedSet(new TreeSet<>(families));
        if (steps < 0) {
            throw new IllegalArgumentException(steps + " steps");
        }
    }

    /** The same under other rules. */
    public Mix with(SafetyRules otherRules) {
        return new Mix(
                families,
                steps,
                otherRules,
                truncation,
                groupsOneIn,
                transactionsOneIn,
                tieredOneIn,
                mirroredOneIn,
                autopilotOneIn,
                queuesOneIn);
    }

    /** The same with transactions in one plan in so many. */
    public Mix withTransactionsOneIn(int plans) {
        return new Mix(
                families,
                steps,
                rules,
                truncation,
                groupsOneIn,
                plans,
                tieredOneIn,
                mirroredOneIn,
                autopilotOneIn,
                queuesOneIn);
    }

    /** The same with tiered topics in one plan in so many. */
    public Mix withTieredOneIn(int plans) {
        return new Mix(
                families,
                steps,
                rules,
                truncation,
                groupsOneIn,
                transactionsOneIn,
                plans,
                mirroredOneIn,
                autopilotOneIn,
                queuesOneIn);
    }

    /** The same with a mirror in one plan in so many. */
    public Mix withMirroredOneIn(int plans) {
        return new Mix(
                families,
                steps,
                rules,
                truncation,
                groupsOneIn,
                transactionsOneIn,
                tieredOneIn,
                plans,
                autopilotOneIn,
                queuesOneIn);
    }

    /** The same with a fleet in one plan in so many. */
    public Mix withAutopilotOneIn(int plans) {
        return new Mix(
                families,
                steps,
                rules,
                truncation,
                groupsOneIn,
                transactionsOneIn,
                tieredOneIn,
                mirroredOneIn,
                plans,
                queuesOneIn);
    }

    /** The same with a queue in one plan in so many. */
    public Mix withQueuesOneIn(int plans) {
        return new Mix(
                families,
                steps,
                rules,
                truncation,
                groupsOneIn,
                transactionsOneIn,
                tieredOneIn,
                mirroredOneIn,
                autopilotOneIn,
                plans);
    }

    /** The same with another way to truncate. */
    public Mix with(TruncationMode otherTruncation) {
        return new Mix(
                families,
                steps,
                rules,
                otherTruncation,
                groupsOneIn,
                transactionsOneIn,
                tieredOneIn,
                mirroredOneIn,
                autopilotOneIn,
                queuesOneIn);
    }
}
