package io.tidemark.sim.run;

import io.tidemark.sim.autopilot.AutopilotCoverage;
import io.tidemark.sim.excuse.Judged;
import io.tidemark.sim.groups.Coverage;
import io.tidemark.sim.mirror.MirrorCoverage;
import io.tidemark.sim.queue.QueueCoverage;
import io.tidemark.sim.quota.QuotaCounts;
import io.tidemark.sim.tier.TierCoverage;
import io.tidemark.sim.txn.TxnCoverage;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * What happened in a run, or in many.
 *
 * @param events that were run
 * @param sent records that clients sent
 * @param acknowledged records
 * @param crashes processes that ended, also with their machines
 * @param cuts of links between brokers, or between a broker and ZooKeeper
 * @param otherFaults that struck somebody
 * @param leaderChanges after the topic's first leader
 * @param excused committed batches that disasters took and nobody had promised to keep
 * @param unjudged runs in which no history was judged
 * @param judged which rules were judged, and which excuses used
 * @param groups what happened to consumer groups; what never did is left out
 * @param transactions the same for transactions
 * @param fromFollowers records that followers gave to consumers
 * @param quotas runs with them, and those in which they held a request back
 * @param tiers what happened to tiered topics
 * @param mirrors the same for mirrors
 * @param autopilot the same for the autopilot's moves
 * @param queues the same for queues
 */
public record RunCounts(
        long events,
        long sent,
        long acknowledged,
        long crashes,
        long cuts,
        long otherFaults,
        long leaderChanges,
        long excused,
        long unjudged,
        Judged judged,
        SortedMap<Coverage, Long> groups,
        SortedMap<TxnCoverage, Long> transactions,
        long fromFollowers,
        QuotaCounts quotas,
        SortedMap<TierCoverage, Long> tiers,
        SortedMap<MirrorCoverage, Long> mirrors,
        SortedMap<AutopilotCoverage, Long> autopilot,
        SortedMap<QueueCoverage, Long> queues) {
    /** Nothing happened yet. */
    public static final RunCounts NONE = new RunCounts(
            0,
            0,
            0,
            0,
            0,
            0,
            0,
            0,
            0,
            Judged.NONE,
            new TreeMap<>(),
            new TreeMap<>(),
            0,
            QuotaCounts.NONE,
            new TreeMap<>(),
            new TreeMap<>(),
            new TreeMap<>(),
            new TreeMap<>());

    /** Both together. */
    public RunCounts plus(RunCounts other) {
        return new RunCounts(
                events + other.events,
                sent + other.sent,
                acknowledged + other.acknowledged,
                crashes + other.crashes,
                cuts + other.cuts,
                otherFaults + other.otherFaults,
                leaderChanges + other.leaderChanges,
                excused + other.excused,
                unjudged + other.unjudged,
                judged.plus(other.judged),
                sum(groups, other.groups),
                sum(transactions, other.transactions),
                fromFollowers + other.fromFollowers,
                quotas.plus(other.quotas),
                sum(tiers, other.tiers),
                sum(mirrors, other.mirrors),
                sum(autopilot, other.autopilot),
                sum(queues, other.queues));
    }

    private static <K> SortedMap<K, Long> sum(SortedMap<K, Long> one, SortedMap<K, Long> other) {
        SortedMap<K, Long> both = new TreeMap<>(one);
        other.forEach((what, count) -> both.merge(what, count, Long::sum));
        return both;
    }
}
