package io.tidemark.sim.tier;

import io.tidemark.core.runtime.KafkaStorageException;
import io.tidemark.model.PartitionState;
import io.tidemark.model.TierState;
import io.tidemark.model.TopicPartition;
import io.tidemark.replication.partition.Partition;
import io.tidemark.replication.partition.PartitionView;
import io.tidemark.sim.SimBucket;
import io.tidemark.sim.SimCluster;
import io.tidemark.sim.SimProcess;
import io.tidemark.sim.check.BatchMark;
import io.tidemark.sim.check.ReplicaMirror;
import io.tidemark.sim.excuse.Excuse;
import io.tidemark.sim.excuse.Excuses;
import io.tidemark.sim.plan.TierPlan;
import io.tidemark.tiering.format.Manifest;
import io.tidemark.tiering.format.TierKeys;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** One tiered partition: its replicas are checked against its objects after each event (R2, R4, R7). */
final class TieredLog {
    private static final int NEVER = Integer.MAX_VALUE;

    private final SimCluster cluster;
    private final TopicPartition partition;
    private final Counts counts;
    private final LogOracle oracle;
    private final StoredTier stored;
    private final Map<Integer, Seen> seen = new LinkedHashMap<>();
    private final CommittedBatches committed = new CommittedBatches();
    private final SortedSet<Integer> generationsWithParts = new TreeSet<>();
    private int committedBatches;

    /** The first leader epoch in which a leader has served without tiered records, until the tier prevails. */
    private int divergedEpoch = NEVER;

    private long highestRecordedStart;

    /** What was last seen of a replica. */
    private static final class Seen {
        private @Nullable PartitionView view;
        private int generation = -1;
        private int batches;
        private int committedBatches;
        private long start;
        private long end;
        private boolean hadMinIsr;
        private boolean areProducersChecked;
        private int waitedInEpoch = -1;
        private int ledIn = -1;
    }

    TieredLog(SimCluster cluster, SimBucket bucket, PartitionState first, TierPlan.Limit retention, Counts counts) {
        this.cluster = cluster;
        this.partition = first.partition();
        this.counts = counts;
        this.oracle = new LogOracle(retention);
        this.stored = new StoredTier(
                partition,
                new TierKeys(first.topicId(), partition.partition()),
                bucket,
                oracle,
                counts,
                cluster.checks().excuses());
        cluster.checks().tiered(partition, stored::coveredEnd);
    }

    TopicPartition partition() {
        return partition;
    }

    LogOracle oracle() {
        return oracle;
    }

    StoredTier stored() {
        return stored;
    }

    /** Null once the topic is deleted. */
    @Nullable
    PartitionState recorded() {
        return cluster.checks().recorded(partition);
    }

    /** The highest log start so far, of a manifest or in ZooKeeper. */
    long highestStart() {
        PartitionState state = recorded();
        return Math.max(
                Math.max(stored.highestStart(), highestRecordedStart),
                state == null ? 0 : state.tier().startOffset());
    }

    /** Whether ZooKeeper no longer has that generation, or has the settings that end it. */
    boolean isPurged(int generation) {
        PartitionState state = recorded();
        return state == null
                || (state.tier().generation() != generation && !stored.isReattached())
                || !TierSetup.isSet(cluster, partition.topic(), TierSetup.ENABLE);
    }

    Excuses excuses() {
        return cluster.checks().excuses();
    }

    /** Whether the topic is deleted, so that its replicas are no longer observed, for a check that is then skipped. */
    boolean excusesDeleted() {
        return excuses().useIf(Excuse.DELETED_TIER, recorded() == null);
    }

    /** Whether a leader that could not detect a restore of ZooKeeper may have served without tiered records. */
    boolean mayHaveDiverged(PartitionState state) {
        return cluster.checks().durability().unawareEpoch(partition)
                > state.tier().lossEpoch();
    }

    CommittedBatches committed() {
        List<BatchMark> added = cluster.checks().durability().committed(partition, committedBatches);
        added.forEach(committed::add);
        committedBatches += added.size();
        return committed;
    }

    /** The batch with that offset which a binding manifest has named. */
    Optional<BatchMark> tiered(long offset) {
        return Optional.ofNullable(stored.bound().floorEntry(offset))
                .map(Map.Entry::getValue)
                .filter(batch -> batch.lastOffset() >= offset);
    }

    void afterEvent() {
        PartitionState recorded = recorded();
        if (recorded == null) {
            stored.abandon();
            return;
        }
        if (stored.binding(recorded.tier().generation()) == null) {
            stored.ends()
                    .forEach((generation, end) ->
                            oracle.release(end > oracle.givenUp() && isPurged(generation) ? end : 0));
        }
        onRecorded(recorded.tier());
        highestRecordedStart = Math.max(highestRecordedStart, recorded.tier().startOffset());
        if (!oracle.mayStartAt(highestRecordedStart)) {
            throw TierRule.R5.violation("ZooKeeper starts " + partition + " at " + highestRecordedStart
                    + ", which neither retention nor a trim allows");
        }
        for (ReplicaMirror mirror : cluster.checks().mirrors().of(partition)) {
            PartitionView view = mirror.view();
            PartitionState state = mirror.state();
            if (view != null && state != null) {
                Seen last = seen.computeIfAbsent(mirror.brokerId(), unseen -> new Seen());
                follow(mirror, view, state, last);
                check(mirror, view, state, last);
            }
        }
    }

    private void onRecorded(TierState tier) {
        if (tier.hasHadParts()) {
            generationsWithParts.add(tier.generation());
        }
        if (tier.lossEpoch() > divergedEpoch) {
            cluster.checks()
                    .durability()
                    .tierPrevails(
                            partition,
                            divergedEpoch,
                            tier.lossEpoch(),
                            batch -> tiered(batch.baseOffset())
                                    .filter(batch::isSame)
                                    .isPresent());
            divergedEpoch = NEVER;
        }
    }

    /** With what a leader commits after an unclean election has deposed it, which the other checks leave out. */
    private void followCommitted(ReplicaMirror mirror, PartitionView view, Seen last) {
        List<BatchMark> batches = mirror.batches();
        while (last.committedBatches < batches.size()
                && batches.get(last.committedBatches).lastOffset() < view.highWatermark()) {
            committed.add(batches.get(last.committedBatches++));
        }
    }

    // The same view means that nothing moved.
    @SuppressWarnings("ReferenceEquality")
    private void follow(ReplicaMirror mirror, PartitionView view, PartitionState state, Seen last) {
        if (last.generation != mirror.generation()) {
            last.generation = mirror.generation();
            last.batches = 0;
            last.committedBatches = 0;
            last.areProducersChecked = false;
        }
        SimProcess process = cluster.machine(mirror.brokerId()).process();
        if (process != null) {
            oracle.wallTime(process.brokerClock().wallMs());
        }
        if (mirror.leads()) {
            List<BatchMark> batches = mirror.batches();
            while (last.batches < batches.size()) {
                oracle.written(batches.get(last.batches++));
            }
            followCommitted(mirror, view, last);
        } else if (state.leader() == mirror.brokerId()
                && state.tier().lossEpoch() >= 0
                && last.waitedInEpoch != state.leaderEpoch()) {
            last.waitedInEpoch = state.leaderEpoch();
            counts.addIf(last.view == null || !last.view.leadsIn(state.leaderEpoch()), TierCoverage.WAITING_LEADERS);
        }
        boolean hasMinIsr = mirror.leads() && state.isr().size() >= state.effectiveMinIsr();
        if (mirror.leads() && (view != last.view || hasMinIsr != last.hadMinIsr)) {
            // The ISR may shrink in the event in which the offset rose.
            boolean hadMinIsr = last.hadMinIsr && last.view != null && last.view.leadsIn(view.leaderEpoch());
            oracle.stable(view.leaderEpoch(), view.lastStableOffsetFrom(mirror.startOffset()), hasMinIsr || hadMinIsr);
        }
        last.hadMinIsr = hasMinIsr;
        last.view = view;
    }

    private void check(ReplicaMirror mirror, PartitionView view, PartitionState state, Seen last) {
        int generation = state.tier().generation();
        long start = mirror.startOffset();
        if (start != last.start) {
            checkEvicted(mirror);
            if (start > last.start && last.ledIn == view.leaderEpoch() && mirror.leads()) {
                checkRecorded(mirror, state);
            }
            boolean isTiered = start > last.start && start > oracle.released();
            counts.addIf(isTiered, start > last.end ? TierCoverage.RESTARTS : TierCoverage.EVICTIONS);
        }
        last.start = start;
        last.ledIn = mirror.leads() ? view.leaderEpoch() : -1;
        last.end = mirror.logEnd();
        if (!last.areProducersChecked && start > 0 && !mirror.batches().isEmpty()) {
            last.areProducersChecked = checkProducers(mirror);
        }
        if (mirror.leads()) {
            long tierEnd = stored.ends().getOrDefault(generation, 0L);
            long believed =
                    replica(mirror).map(replica -> replica.tier().endOffset()).orElse(0L);
            if (believed > tierEnd && generation > 0) {
                throw TierRule.R2.violation(who(mirror) + " may evict up to " + believed
                        + ", but later writers need to keep only what is below " + tierEnd);
            }
            checkAgainstZooKeeper(mirror, state, believed);
            Manifest binding = stored.binding(generation);
            if (binding != null
                    && !stored.isClaimedByPurge(generation)
                    && view.leaderEpoch() >= binding.name().writer().leaderEpoch()) {
                checkContinues(mirror, state, binding);
            }
        }
    }

    private void checkAgainstZooKeeper(ReplicaMirror leader, PartitionState state, long evictsBelow) {
        TierState tier = state.tier();
        if (tier.isTiered() && evictsBelow > oracle.released() && !generationsWithParts.contains(tier.generation())) {
            throw TierRule.R2.violation(
                    who(leader) + " may evict up to " + evictsBelow + ", and ZooKeeper knows of no parts");
        }
        if (leader.logEnd() < tier.startOffset() && !isPurged(tier.generation()) && !mayHaveDiverged(state)) {
            throw TierRule.R5.violation(who(leader) + " leads with a log that ends at " + leader.logEnd()
                    + ", below the recorded start " + tier.startOffset());
        }
    }

    private void checkEvicted(ReplicaMirror mirror) {
        long tierEnd = stored.coveredEnd();
        if (mirror.startOffset() > tierEnd && !oracle.mayStartAt(mirror.startOffset())) {
            throw TierRule.R2.violation(
                    who(mirror) + " has nothing below " + mirror.startOffset() + ", and the tier ends at " + tierEnd);
        }
    }

    /** What retention deletes at a leader, the next one must be able to tell from a loss. */
    private void checkRecorded(ReplicaMirror leader, PartitionState state) {
        TierState tier = state.tier();
        long known = Math.max(stored.coveredEnd(), oracle.givenUp());
        if (!tier.hasHadParts() || isPurged(tier.generation()) || leader.startOffset() <= known) {
            return;
        }
        if (leader.startOffset()
                > (cluster.checks().durability().wasRestored() ? highestRecordedStart : tier.startOffset())) {
            throw TierRule.R5.violation(who(leader) + " has deleted the records below " + leader.startOffset()
                    + ", but the tier ends at " + stored.coveredEnd() + " and ZooKeeper has the start "
                    + tier.startOffset());
        }
        counts.add(TierCoverage.RECORDED_STARTS, 1);
    }

    /** R4 holds for the losses that a controller knows of. The objects are still checked after any other. */
    private void checkContinues(ReplicaMirror leader, PartitionState state, Manifest binding) {
        Optional<String> lack = lack(leader, binding);
        if (lack.isPresent() && !mayHaveDiverged(state)) {
            throw TierRule.R4.violation(who(leader) + " leads " + lack.get());
        }
        if (excuses().useIf(Excuse.DIVERGED_TIER, lack.isPresent())) {
            divergedEpoch = Math.min(divergedEpoch, state.leaderEpoch());
        }
    }

    /** Logs that agree on a batch agree on all before it. */
    private Optional<String> lack(ReplicaMirror leader, Manifest binding) {
        if (leader.logEnd() < binding.endOffset()) {
            return Optional.of(
                    "with a log that ends at " + leader.logEnd() + ", below the tier end " + binding.endOffset());
        }
        if (binding.extents().isEmpty()) {
            return Optional.empty();
        }
        BatchMark tiered = stored.bound().lastEntry().getValue();
        return leader.holds(tiered)
                ? Optional.empty()
                : Optional.of("without the tiered " + tiered.text() + " of epoch " + tiered.epoch());
    }

    /** Returns false if it has to be repeated, as for a last batch that is not committed yet. A repair repeats it too. */
    private boolean checkProducers(ReplicaMirror mirror) {
        BatchMark last = mirror.batches().getLast();
        Optional<Partition> replica = replica(mirror);
        if (replica.isEmpty()
                || mirror.logEnd() != last.lastOffset() + 1
                || !committed().contains(last)) {
            return false;
        }
        try {
            new ProducerCheck(this, mirror)
                    .check(replica.get().log().transactions().producers());
        } catch (KafkaStorageException fenced) {
            // Its disk has failed. The log is checked again when the next process has loaded it.
        }
        return true;
    }

    private Optional<Partition> replica(ReplicaMirror mirror) {
        return cluster.partitionOf(mirror.brokerId(), partition);
    }

    private String who(ReplicaMirror mirror) {
        return "broker " + mirror.brokerId() + " of " + partition;
    }
}
