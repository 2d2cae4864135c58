package io.tidemark.sim.mirror;

import io.tidemark.core.log.LeaderEpochs.EpochStart;
import io.tidemark.model.MirrorState;
import io.tidemark.model.PartitionState;
import io.tidemark.model.TopicPartition;
import io.tidemark.replication.partition.Partition;
import io.tidemark.replication.partition.PartitionView;
import io.tidemark.sim.SimCluster;
import io.tidemark.sim.check.BatchMark;
import io.tidemark.sim.check.RecordMark;
import io.tidemark.sim.check.ReplicaMirror;
import io.tidemark.sim.excuse.Excuse;
import io.tidemark.sim.mirror.SourceHistory.Batch;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** One partition that is or was a mirror: its replicas are checked against the source's history after each event (M1, M2, M6, M7). */
final class CopiedLog {
    private final SimCluster cluster;
    private final TopicPartition partition;
    private final SourceHistory history;
    private final boolean isCompacted;
    private final Counts counts;
    private final Map<Integer, Seen> seen = new LinkedHashMap<>();
    private final SortedSet<UUID> topicIds = new TreeSet<>();
    private MirrorState last = MirrorState.NONE;
    private int firstOwnEpoch = Integer.MAX_VALUE;
    private long lowestReset = Long.MAX_VALUE;

    /** What was last seen of a replica. */
    private static final class Seen {
        private int generation = -1;
        private int batches;
        private int ledIn = -1;

        /** From here on its batches were seen as it copied them, so its own cleaner has not touched them. */
        private long copiedFrom;
    }

    CopiedLog(SimCluster cluster, TopicPartition partition, SourceHistory history, boolean isCompacted, Counts counts) {
        this.cluster = cluster;
        this.partition = partition;
        this.history = history;
        this.isCompacted = isCompacted;
        this.counts = counts;
    }

    SimCluster cluster() {
        return cluster;
    }

    /** Uses the excuse if its cause is there, and returns whether it is. */
    boolean excuses(Excuse excuse, boolean hasCause) {
        return counts.excuses().useIf(excuse, hasCause);
    }

    /** Whether the source's topic was created anew without an id, for a check that then gives way. */
    boolean excusesAmbiguity() {
        return excuses(Excuse.SOURCE_WITHOUT_IDS, history.isAmbiguous());
    }

    TopicPartition partition() {
        return partition;
    }

    SourceHistory history() {
        return history;
    }

    boolean isCompacted() {
        return isCompacted;
    }

    /** As ZooKeeper last had it. */
    MirrorState state() {
        return last;
    }

    boolean copies() {
        return last.mode() == MirrorState.Mode.COPYING;
    }

    /** Empty unless the broker that ZooKeeper names leads. */
    Optional<Partition> leader() {
        return cluster.currentLeader(partition);
    }

    /** Whether it ever took writes; a restore of ZooKeeper may have made it a mirror again. */
    boolean wasSwitched() {
        return firstOwnEpoch < Integer.MAX_VALUE;
    }

    boolean isOwn(int epoch) {
        return epoch >= firstOwnEpoch;
    }

    /** Where the leader's copied batches end. */
    long copiedEnd() {
        Partition leader = leader().orElseThrow();
        return leader.tier().epochs().entries().stream()
                .filter(entry -> isOwn(entry.epoch()))
                .mapToLong(EpochStart::startOffset)
                .findFirst()
                .orElse(leader.view().highWatermark());
    }

    /** The original of the last of them that has records. */
    Optional<Batch> lastCopied() {
        long end = copiedEnd();
        return cluster.checks().durability().committed(partition, 0).stream()
                .filter(batch -> !isOwn(batch.epoch()) && !batch.records().isEmpty() && batch.lastOffset() < end)
                .reduce((earlier, later) ->
                        earlier.baseOffset() > later.lastOffset() && leaderHas(earlier) ? earlier : later)
                .flatMap(history::original);
    }

    /** If a restore undoes a truncation, its batches are seen to be committed again in any order. */
    private boolean leaderHas(BatchMark batch) {
        return cluster.checks().mirrors().of(partition).stream()
                .filter(ReplicaMirror::leads)
                .map(replica -> replica.at(batch.baseOffset()))
                .anyMatch(held -> held != null && held.isSame(batch));
    }

    /** The operator asks to truncate it there. */
    void onResetAsked(long offset) {
        lowestReset = Math.min(lowestReset, offset);
    }

    /** Whether a copied batch that reaches that position was ever committed here. */
    boolean hasCopiedUpTo(long position) {
        return cluster.checks().durability().committed(partition, 0).stream()
                .anyMatch(batch -> !isOwn(batch.epoch()) && batch.lastOffset() + 1 >= position);
    }

    /** Whether neither cluster has lost anything in front of that position, so that its consumer must be able to go on. */
    boolean isSoundPosition(long position) {
        return position <= lowestReset && isIntact() && !history.hasLostBelow(position);
    }

    /** Whether one of these records is not in the batch that was last committed here at its offset. */
    boolean hasReplacedAny(List<RecordMark> records) {
        List<BatchMark> committed = cluster.checks().durability().committed(partition, 0);
        return records.stream()
                .anyMatch(record -> committed.stream()
                        .filter(batch -> batch.baseOffset() <= record.offset() && record.offset() <= batch.lastOffset())
                        .reduce((earlier, later) -> later)
                        .filter(batch -> !record.equals(batch.recordAt(record.offset())))
                        .isPresent());
    }

    /** Whether no disaster has taken a committed batch. */
    boolean isIntact() {
        return cluster.checks().durability().isIntact(partition);
    }

    /** Whether a record with that key was committed after the switch. */
    boolean isWrittenHere(@Nullable String key) {
        return ownRecords().stream().anyMatch(record -> Objects.equals(record.key(), key));
    }

    /** All that was ever committed after the switch. */
    List<RecordMark> ownRecords() {
        return cluster.checks().durability().committed(partition, 0).stream()
                .filter(batch -> isOwn(batch.epoch()))
                .flatMap(batch -> batch.records().stream())
                .toList();
    }

    /** All that was ever committed here. */
    Stream<RecordMark> committedRecords() {
        return cluster.checks().durability().committed(partition, 0).stream()
                .flatMap(batch -> batch.records().stream());
    }

    /** The records below it may be deleted here. */
    long releasedBelow() {
        return topicIds.stream().mapToLong(history::highestStart).max().orElse(0);
    }

    /** Whether a replica may lack that copied record, although no later one of its key is in its log. */
    boolean mayBeCompactedAway(RecordMark record) {
        return excuses(
                Excuse.COMPACTED_AT_SOURCE,
                history.holding(record).stream().anyMatch(batch -> batch.compacted.contains(record.offset())));
    }

    /** Whether the record is a tombstone, or one of its key was committed after it. */
    boolean isDeleted(RecordMark record) {
        return committedRecords()
                .anyMatch(later -> later.value() == null
                        && later.offset() >= record.offset()
                        && Objects.equals(later.key(), record.key()));
    }

    /** @param onStop hears the reason of each stop */
    void afterEvent(Consumer<String> onStop) {
        PartitionState recorded = cluster.checks().recorded(partition);
        if (recorded != null && !recorded.mirror().equals(last)) {
            onRecorded(recorded.mirror(), onStop);
        }
        for (ReplicaMirror replica : cluster.checks().mirrors().of(partition)) {
            PartitionState state = replica.state();
            // One without a role may not have carried out a truncation yet.
            PartitionView view = replica.view();
            if (view != null
                    && view.role() != PartitionView.Role.NONE
                    && state != null
                    && state.mirror().mode() != MirrorState.Mode.NONE) {
                follow(replica, state, seen.computeIfAbsent(replica.brokerId(), unseen -> new Seen()));
            }
        }
    }

    private void onRecorded(MirrorState state, Consumer<String> onStop) {
        topicIds.add(state.sourceTopicId());
        boolean isNews = state.mode() != last.mode();
        counts.addIf(state.startOffset() > last.startOffset(), MirrorCoverage.RESTARTS);
        counts.addIf(isNews && state.mode() == MirrorState.Mode.RESETTING, MirrorCoverage.TRUNCATIONS);
        last = state;
        if (state.isSwitched()) {
            firstOwnEpoch = Math.min(firstOwnEpoch, state.firstOwnEpoch());
        }
        if (isNews && state.mode() == MirrorState.Mode.STOPPED) {
            counts.add(MirrorCoverage.STOPS);
            onStop.accept(state.reason());
        }
        checkStart("the controller starts " + partition, state.startOffset());
    }

    private void checkStart(String who, long offset) {
        if (offset > 0 && offset > releasedBelow()) {
            throw MirrorRule.M6.violation(
                    who + " at " + offset + ", and the source has the records from " + releasedBelow() + " on");
        }
    }

    private void follow(ReplicaMirror replica, PartitionState state, Seen before) {
        // The checks of tiers see what a tiered replica may evict.
        if (!state.tier().isTiered() && replica.startOffset() > 0) {
            checkStart(who(replica) + " starts", replica.startOffset());
        }
        boolean isWriter =
                before.generation == replica.generation() && replica.leads() && before.ledIn == state.leaderEpoch();
        if (before.generation != replica.generation()) {
            before.generation = replica.generation();
            before.batches = 0;
        }
        List<BatchMark> batches = replica.batches();
        for (; before.batches < batches.size(); before.batches++) {
            BatchMark batch = batches.get(before.batches);
            if (isWriter) {
                checkWriter(replica, state, batch);
            }
            Optional<Batch> original = original(replica, batch);
            if (isWriter && state.mirror().isMirror()) {
                count(batch, original);
                original.ifPresent(
                        found -> checkContinues(replica, batches.subList(0, before.batches), found, before.copiedFrom));
            }
            counts.addIf(replica.leads() && isOwn(batch.epoch()) && batch.transaction() != null, MirrorCoverage.ABORTS);
        }
        before.copiedFrom = isWriter ? before.copiedFrom : replica.logEnd();
        before.ledIn = replica.leads() ? state.leaderEpoch() : -1;
    }

    private void checkWriter(ReplicaMirror leader, PartitionState state, BatchMark batch) {
        boolean isOfItsEpoch = batch.epoch() >= state.leaderEpoch();
        String what = who(leader) + " appends " + batch.text() + " of epoch " + batch.epoch() + " in leader epoch "
                + state.leaderEpoch();
        if (isOfItsEpoch && state.mirror().isMirror() && history.original(batch).isPresent()) {
            throw MirrorRule.M7.violation(what + ", which is not above the source's");
        }
        boolean mayCopy = state.mirror().mode() == MirrorState.Mode.COPYING;
        if (isOfItsEpoch ? state.mirror().isMirror() : !mayCopy) {
            throw MirrorRule.M2.violation(
                    what + " and the mode " + state.mirror().mode());
        }
    }

    /** Empty for a batch of this cluster, and for one without records. */
    private Optional<Batch> original(ReplicaMirror replica, BatchMark batch) {
        Optional<Batch> original = batch.records().isEmpty() ? Optional.empty() : history.original(batch);
        boolean isCopy = isCompacted
                ? original.isPresent() || batch.records().isEmpty()
                : original.filter(found -> found.mark.isSame(batch)).isPresent();
        if (!isCopy && !isOwn(batch.epoch())) {
            throw MirrorRule.M1.violation(who(replica) + " has " + batch.text() + " of epoch " + batch.epoch()
                    + ", which the source never committed");
        }
        return original;
    }

    /** The batch follows the leader's last copied one in one branch of the history, and what the leader lacks between them is compacted. */
    private void checkContinues(ReplicaMirror leader, List<BatchMark> earlier, Batch original, long copiedFrom) {
        BatchMark before = earlier.stream()
                .filter(batch -> !batch.records().isEmpty())
                .reduce((one, next) -> next)
                .orElse(null);
        long from = Math.max(leader.startOffset(), before == null ? 0 : before.lastOffset() + 1);
        Batch each = original;
        for (; each != null && each.mark.lastOffset() >= from; each = each.previous) {
            for (RecordMark record : each.mark.records()) {
                BatchMark held = leader.at(record.offset());
                boolean isSkipped = record.offset() >= Math.max(from, copiedFrom)
                        && (held == null || held.recordAt(record.offset()) == null);
                if (isSkipped
                        && !excuses(Excuse.COMPACTED_AT_SOURCE, each.compacted.contains(record.offset()))
                        && !excusesAmbiguity()) {
                    throw MirrorRule.M1.violation(who(leader) + " has skipped " + record);
                }
            }
        }
        // Nobody can compare records that the source has deleted, or tell topics without ids apart.
        if (before != null
                && (each == null || !each.isOriginalOf(before))
                && before.lastOffset() >= leader.startOffset()
                && !excuses(Excuse.TRIMMED_AT_SOURCE, before.lastOffset() < history.startOffset())
                && !excusesAmbiguity()) {
            throw MirrorRule.M1.violation(who(leader) + " appends " + original.mark.text() + " to " + before.text()
                    + ", which the source had lost when it wrote that");
        }
    }

    private void count(BatchMark batch, Optional<Batch> original) {
        counts.addIf(original.isPresent(), MirrorCoverage.BATCHES);
        counts.addIf(original.filter(Batch::isMarker).isPresent(), MirrorCoverage.MARKERS);
        counts.addIf(
                original.filter(found ->
                                found.mark.records().size() > batch.records().size())
                        .isPresent(),
                MirrorCoverage.COMPACTED);
        counts.addIf(batch.records().isEmpty(), MirrorCoverage.PLACEHOLDERS);
        counts.addIf(batch.lastOffset() - batch.baseOffset() == Integer.MAX_VALUE, MirrorCoverage.WIDE_GAPS);
    }

    private String who(ReplicaMirror replica) {
        return "broker " + replica.brokerId() + " of " + partition;
    }
}
