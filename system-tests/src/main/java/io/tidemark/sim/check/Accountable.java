package io.tidemark.sim.check;

import io.tidemark.model.Member;
import io.tidemark.model.MirrorState;
import io.tidemark.model.PartitionState;
import io.tidemark.sim.excuse.Excuse;
import io.tidemark.sim.excuse.Excuses;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiPredicate;
import java.util.function.IntPredicate;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The committed batches of one partition in the order in which they were committed, and which machines answer for each: those
 * that the cluster may never forget all at once. Pure.
 *
 * <pre>
 *   a leader commits it                           the in-sync set that it had confirmed
 *   a state is recorded:
 *     ISR >= its min ISR, or min ISR was lowered  the ISR
 *     ISR &lt; its min ISR                           whoever answered for it before, and the ISR
 * </pre>
 *
 * without those whose copy a disaster took, until a proposal brings them back. A batch is <em>excused</em> once a disaster has
 * taken the copy of everybody who answers for it; whoever leads may then lack it. The eligible set of a state is never looked at,
 * nor who was elected and why, so that a rule of those that is not kept cannot excuse what it loses. No state has an empty ISR: only
 * a disaster can leave nobody.
 *
 * <p>After a restore of ZooKeeper the same machines answer as before, whatever is recorded, until the election among all brokers.
 * With intact disks a restore excuses a batch in one case, which docs/recovery.md states: {@link #ledUnaware}.
 */
final class Accountable {
    private final Cleanup cleanup;
    private final Taken taken;
    private final OwedRecords records;
    private final NavigableMap<Long, CommittedBatch> current = new TreeMap<>();
    private final List<CommittedBatch> inOrder = new ArrayList<>();
    private final List<BatchMark> replaced = new ArrayList<>();
    private final List<PartitionState> states = new ArrayList<>();

    private UnawareLeaders unaware = new UnawareLeaders();
    private int excusedBatches;
    private boolean recordIsStale;
    private int unawareEpoch = -1;
    private int reinstated;
    private int uncleanEpoch = -1;
    private Excuses excuses = new Excuses();
    private int tierEpoch = -1;
    private final List<Truncation> truncations = new ArrayList<>();

    /** An operator has truncated a mirror at that offset, in that leader epoch. */
    private record Truncation(int leaderEpoch, long offset) {}

    /** Whether a disaster took a copy that had been proved in a leader epoch. */
    @FunctionalInterface
    interface Taken {
        boolean isTaken(int brokerId, BatchMark batch, int leaderEpoch);
    }

    Accountable(Cleanup cleanup, Taken taken) {
        this.cleanup = cleanup;
        this.taken = taken;
        this.records = new OwedRecords(cleanup, this);
    }

    OwedRecords records() {
        return records;
    }

    /**
     * A replica shows the batch below its high watermark.
     *
     * @param confirmed the state that the replica has adopted; states that were recorded since count, too
     * @return the committed batch that it contradicts, if it does
     */
    Optional<BatchMark> committed(BatchMark batch, PartitionState confirmed) {
        MirrorState mirror = confirmed.mirror();
        boolean awaitsReset = mirror.mode() == MirrorState.Mode.RESETTING && batch.lastOffset() >= mirror.resetOffset();
        boolean hasLeader = confirmed.leader() != PartitionState.NO_LEADER;
        if (awaitsReset
                || truncations.stream()
                        .anyMatch(each -> (!hasLeader || confirmed.leaderEpoch() < each.leaderEpoch)
                                && batch.lastOffset() >= each.offset)) {
            // The replica has yet to learn that an operator gave the batch up, or truncates only with its next role.
            return Optional.empty();
        }
        List<CommittedBatch> there = overlapping(batch);
        boolean isReadable = batch.lastOffset() >= mirror.startOffset();
        if (there.isEmpty() && !isReadable) {
            // The replica's high watermark has passed it only with the mirror's log start. Nobody can read it.
            return Optional.empty();
        }
        if (there.stream().anyMatch(entry -> agree(entry.batch, batch) && !entry.isLostFor(batch))) {
            return Optional.empty();
        }
        // A mirror's log can start inside a batch, whose earlier offsets had other records before the source lost them.
        Optional<CommittedBatch> standing = there.stream()
                .filter(entry -> !entry.excused && !(isReadable && entry.batch.lastOffset() < mirror.startOffset()))
                .findFirst();
        if (standing.isPresent()) {
            return wasReplaced(batch) ? Optional.empty() : standing.map(entry -> entry.batch);
        }
        for (CommittedBatch gone : there) {
            current.remove(gone.batch.baseOffset());
            replaced.add(gone.batch);
        }
        add(batch, confirmed);
        return Optional.empty();
    }

    /** If the state orders a mirror's truncation, nobody owes the batches from its offset on any more. */
    void giveUp(PartitionState state) {
        Truncation truncation =
                new Truncation(state.leaderEpoch(), state.mirror().resetOffset());
        if (state.mirror().mode() == MirrorState.Mode.RESETTING && !truncations.contains(truncation)) {
            truncations.add(truncation);
            current.values().forEach(entry -> entry.isGivenUp = entry.batch.lastOffset() >= truncation.offset);
            current.values().removeIf(entry -> entry.isGivenUp);
        }
    }

    /** Whether an operator has ever truncated it. */
    boolean wasTruncated() {
        return !truncations.isEmpty();
    }

    void countIn(Excuses ofRun) {
        excuses = ofRun;
    }

    /** Whether any batch is neither excused nor given up. */
    boolean owesAny() {
        return IntStream.range(0, size()).anyMatch(index -> !isExcused(index));
    }

    /** Whether the batch was lost to a disaster, and another was committed in its place. */
    boolean wasReplaced(BatchMark batch) {
        return replaced.stream().anyMatch(old -> agree(old, batch));
    }

    /** Another state stands in ZooKeeper. */
    void recorded(PartitionState state) {
        if (recordIsStale) {
            return;
        }
        if (!states.isEmpty()) {
            PartitionState before = states.getLast();
            for (CommittedBatch entry : current.values()) {
                move(entry, before, state);
                settle(entry, Excuse.LOST_COPIES);
            }
        }
        states.add(state);
    }

    /** ZooKeeper was restored, or the partition fenced: what is recorded says nothing about the copies. */
    void recordWentStale() {
        recordIsStale = true;
    }

    boolean isRecordStale() {
        return recordIsStale;
    }

    /** The leader epoch of the last state under which {@link #ledUnaware} excused a batch; else -1. */
    int unawareEpoch() {
        return unawareEpoch;
    }

    /** A broker that cannot know of the restore leads under that stale state: what a member of the state lacks is lost if it takes a write. */
    void ledUnaware(PartitionState state, BiPredicate<Integer, BatchMark> holds) {
        List<Member> members =
                Stream.concat(state.isr().stream(), state.eligible().stream()).toList();
        for (CommittedBatch entry : current.values()) {
            boolean isHeld = members.stream().allMatch(member -> holds.test(member.brokerId(), entry.batch));
            if (!isHeld && !entry.excused && !entry.isCopied) {
                entry.heldMeanwhile = entry.holders();
            }
            entry.members = isHeld ? BrokerBits.of(members) : 0;
            if (!isHeld) {
                unawareEpoch = state.leaderEpoch();
            }
            entry.withoutCopy = 0;
            settle(entry, Excuse.UNDETECTED_RESTORE);
        }
        recordIsStale = false;
        unaware.led(state.leaderEpoch(), states);
        states.clear();
        states.add(state);
    }

    /**
     * The first leader after a fence is recorded. If no unaware leader has taken a write, what was excused for it is owed again.
     *
     * @param latestEpoch of any batch on any disk
     * @param mayWrite whether a stale leader was free to write under that state
     */
    void electedAfterRestore(
            PartitionState state,
            int latestEpoch,
            BiPredicate<Integer, BatchMark> holds,
            IntPredicate wasWiped,
            Predicate<PartitionState> mayWrite) {
        long replicas = 0;
        for (int id : state.replicas()) {
            replicas |= BrokerBits.of(id);
        }
        boolean tookWrite = unaware.tookWrite(latestEpoch, states, mayWrite);
        for (CommittedBatch entry : current.values()) {
            if (!tookWrite && BrokerBits.filter(entry.heldMeanwhile, id -> holds.test(id, entry.batch)) != 0) {
                entry.excused = false;
                entry.wasWithheld = true;
                reinstated++;
            }
            entry.heldMeanwhile = 0;
        }
        // Only now, since a batch that is owed again must not explain the loss of an earlier one.
        for (CommittedBatch entry : current.values()) {
            Optional<Excuse> lost = holds.test(state.leader(), entry.batch)
                    ? Optional.empty()
                    : whyCommitIsUnproven(entry, latestEpoch, wasWiped);
            entry.members = lost.isPresent() ? 0 : (entry.members & replicas) | BrokerBits.of(state.isr());
            entry.withoutCopy &= ~BrokerBits.of(state.isr());
            settle(entry, lost.orElse(Excuse.LOST_COPIES));
        }
        unaware = new UnawareLeaders();
        recordIsStale = false;
        recorded(state);
        // An adoption counts partition epochs from the start, so forgotten states would seem to follow it.
        states.removeIf(earlier -> earlier.partitionEpoch() > state.partitionEpoch());
    }

    /**
     * If a batch's leader left no batch of its own and a leader in between did, only its record shows the commit. That record goes with
     * its disk, and does not count against batches that were committed too before their loss was excused.
     */
    private Optional<Excuse> whyCommitIsUnproven(CommittedBatch entry, int latestEpoch, IntPredicate wasWiped) {
        if (entry.isCopied || latestEpoch <= entry.batch.epoch() || latestEpoch >= entry.committedInEpoch) {
            return Optional.empty();
        }
        if (uncleanEpoch >= 0) {
            return Optional.of(Excuse.UNCLEAN_ELECTION);
        }
        if (wasWiped.test(entry.committedBy)) {
            return Optional.of(Excuse.LOST_COPIES);
        }
        return inOrder.stream().anyMatch(other -> other.excused && other.batch.epoch() >= entry.batch.epoch())
                ? Optional.of(unawareEpoch >= 0 ? Excuse.UNDETECTED_RESTORE : Excuse.LOST_COPIES)
                : Optional.empty();
    }

    /** How many excused batches have become owed again. */
    int reinstated() {
        return reinstated;
    }

    /** An unclean election is recorded: what its winner lacks is excused, and the winner alone answers for the rest. */
    void electedUncleanly(PartitionState state, Excuse cause, Predicate<BatchMark> winnerHolds) {
        excuses.use(cause);
        uncleanEpoch = state.leaderEpoch();
        for (CommittedBatch entry : current.values()) {
            entry.members = winnerHolds.test(entry.batch) ? BrokerBits.of(state.leader()) : 0;
            entry.withoutCopy = 0;
            settle(entry, Excuse.UNCLEAN_ELECTION);
        }
        recorded(state);
    }

    /** Whether an unclean election came after that leader epoch, whose leader may still commit what the winner never gets. */
    boolean isOverruled(int leaderEpoch) {
        return leaderEpoch < uncleanEpoch;
    }

    /** Excuses what was committed in place of tiered records from the first epoch on, and what a leader below the second still commits. */
    void tierPrevails(int divergedEpoch, int leaderEpoch, Predicate<BatchMark> isTiered) {
        tierEpoch = leaderEpoch;
        current.values().stream()
                .filter(entry -> entry.committedInEpoch >= divergedEpoch && !isTiered.test(entry.batch))
                .forEach(this::dropForTier);
    }

    private void dropForTier(CommittedBatch entry) {
        entry.members = 0;
        settle(entry, Excuse.DIVERGED_TIER);
    }

    /** A disaster took what the machine had of those batches. */
    void destroyed(int brokerId, Predicate<BatchMark> isLost) {
        long bit = BrokerBits.of(brokerId);
        for (CommittedBatch entry : current.values()) {
            if ((entry.members & bit) != 0 && isLost.test(entry.batch)) {
                entry.withoutCopy |= bit;
                settle(entry, Excuse.LOST_COPIES);
            }
        }
    }

    /** Whether a state after that one took the broker's replica away. */
    boolean isRemovedAfter(PartitionState earlier, int brokerId) {
        return states.stream()
                .anyMatch(state -> state.partitionEpoch() > earlier.partitionEpoch() && !state.isReplica(brokerId));
    }

    /** The recorded states with a partition epoch between those two. */
    Stream<PartitionState> recordedBetween(PartitionState first, PartitionState last) {
        return states.stream()
                .filter(state -> state.partitionEpoch() > first.partitionEpoch()
                        && state.partitionEpoch() < last.partitionEpoch());
    }

    /** How many batches were ever committed. */
    int size() {
        return inOrder.size();
    }

    /** The batch that was committed as number {@code index}, from 0. */
    BatchMark batch(int index) {
        return inOrder.get(index).batch;
    }

    /** Whether a disaster, or an operator's truncation, excuses whoever lacks it. */
    boolean isExcused(int index) {
        return inOrder.get(index).mayBeLacking();
    }

    /** All that were ever committed, in that order. */
    List<CommittedBatch> inOrder() {
        return Collections.unmodifiableList(inOrder);
    }

    /** The committed batch at that offset, whether excused or not; empty if nothing was committed there. */
    Optional<BatchMark> at(long offset) {
        return entryAt(offset).map(entry -> entry.batch);
    }

    /** Who answers for the record at that offset and has a copy; empty if it is excused, or not committed. */
    SortedSet<Integer> answerable(long offset) {
        long holders = entryAt(offset)
                .filter(entry -> !entry.excused)
                .map(CommittedBatch::holders)
                .orElse(0L);
        return BrokerBits.ids(holders).boxed().collect(Collectors.toCollection(TreeSet::new));
    }

    private Optional<CommittedBatch> entryAt(long offset) {
        return Optional.ofNullable(current.floorEntry(offset))
                .map(Map.Entry::getValue)
                .filter(entry -> entry.batch.lastOffset() >= offset);
    }

    /** Whether disasters have excused the record with that value, or a truncation has given it up. */
    boolean isExcused(long offset, String value) {
        return inOrder.stream().filter(CommittedBatch::mayBeUnseen).anyMatch(entry -> entry.batch.holds(offset, value));
    }

    /** How many batches disasters have excused. */
    int excusedBatches() {
        return excusedBatches;
    }

    private void add(BatchMark batch, PartitionState confirmed) {
        CommittedBatch entry = new CommittedBatch(batch, confirmed);
        entry.withoutCopy = taken(entry.members, batch, confirmed.leaderEpoch());
        PartitionState before = confirmed;
        for (PartitionState state : states) {
            if (state.partitionEpoch() > confirmed.partitionEpoch()) {
                move(entry, before, state);
                before = state;
            }
        }
        if (confirmed.leaderEpoch() < tierEpoch) {
            dropForTier(entry);
        }
        if (confirmed.leaderEpoch() == uncleanEpoch
                && confirmed.isr().size() < confirmed.effectiveMinIsr()
                && wasReplaced(batch)) {
            // Only the winner's old high watermark shows this lost batch again. No in-sync set has committed it anew.
            entry.members = 0;
            settle(entry, Excuse.UNCLEAN_ELECTION);
        }
        current.put(batch.baseOffset(), entry);
        inOrder.add(entry);
        unaware.onCommit();
        records.onCommit(batch);
        settle(entry, Excuse.LOST_COPIES);
    }

    private void move(CommittedBatch entry, PartitionState before, PartitionState after) {
        long isr = BrokerBits.of(after.isr());
        boolean forgetsOthers =
                after.isr().size() >= after.effectiveMinIsr() || after.effectiveMinIsr() < before.effectiveMinIsr();
        entry.members = forgetsOthers ? isr : entry.members | isr;
        if (before.leaderEpoch() == after.leaderEpoch()) {
            // In one leader epoch only proposals add, and who is proposed has shown the leader a copy.
            long joined = isr & ~BrokerBits.of(before.isr());
            entry.withoutCopy &= ~joined;
            entry.withoutCopy |= taken(joined, entry.batch, after.leaderEpoch());
        }
    }

    /** Those of {@code brokers} whose copy a disaster took since they showed it in that leader epoch. */
    private long taken(long brokers, BatchMark batch, int leaderEpoch) {
        return BrokerBits.filter(brokers, id -> taken.isTaken(id, batch, leaderEpoch));
    }

    private void settle(CommittedBatch entry, Excuse cause) {
        if (!entry.excused && entry.holders() == 0) {
            entry.excused = true;
            excusedBatches++;
            excuses.use(cause);
        }
    }

    private List<CommittedBatch> overlapping(BatchMark batch) {
        List<CommittedBatch> found = new ArrayList<>();
        NavigableMap<Long, CommittedBatch> upTo = current.headMap(batch.lastOffset(), true);
        for (CommittedBatch entry : upTo.descendingMap().values()) {
            if (entry.batch.lastOffset() < batch.baseOffset()) {
                break;
            }
            found.add(entry);
        }
        return found;
    }

    private boolean agree(BatchMark one, BatchMark other) {
        return cleanup == Cleanup.DELETE ? one.isSame(other) : one.agreesOnRecords(other);
    }
}
