package io.tidemark.sim.check;

import io.tidemark.core.config.FlushMode;
import io.tidemark.model.MirrorState;
import io.tidemark.model.PartitionState;
import io.tidemark.model.TopicNames;
import io.tidemark.model.TopicPartition;
import io.tidemark.sim.excuse.Excuse;
import io.tidemark.sim.excuse.Excuses;
import io.tidemark.sim.excuse.NotJudgedException;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiPredicate;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * What was committed in each partition of a run, and which losses of it a disaster, a restore of ZooKeeper or an unclean election
 * excuses. Told of disasters, which the cluster does not show by itself. It checks nothing: {@link RunChecks} does.
 */
public final class Durability {
    private final Observed observed;
    private final CheckSettings settings;
    private final StateWatch states;
    private final Mirrors mirrors;
    private final Disasters disasters;
    private final Excuses excuses;
    private final SortedMap<TopicPartition, Accountable> accountable = new TreeMap<>();
    private final SortedSet<Integer> witnesses = new TreeSet<>();
    private final SortedSet<Integer> wiped = new TreeSet<>();

    /** The brokers that were no witnesses of some unannounced restore, or were wiped. */
    private final SortedSet<Integer> stale = new TreeSet<>();

    /** The partitions that ZooKeeper had when the first witness registered. Their next leaders must know of the restore. */
    private final SortedSet<TopicPartition> witnessed = new TreeSet<>();

    private final PowerLosses powerLosses = new PowerLosses();
    private boolean wasRestored;

    /** From a restore that the operator has not announced until the first election among all brokers. */
    private boolean isUndetected;

    private boolean forgetsDeletions;
    private BiPredicate<TopicPartition, RecordMark> isCompactedElsewhere = (partition, record) -> false;

    Durability(
            Observed observed,
            CheckSettings settings,
            StateWatch states,
            Mirrors mirrors,
            Disasters disasters,
            Excuses excuses) {
        this.observed = observed;
        this.settings = settings;
        this.states = states;
        this.mirrors = mirrors;
        this.disasters = disasters;
        this.excuses = excuses;
    }

    /** The committed batches by partition, for the invariants that add to them. */
    SortedMap<TopicPartition, Accountable> accountable() {
        return accountable;
    }

    /** Tombstones are removed within the run, and with them all that shows why a replica lacks the deleted records. */
    public void expectForgetting() {
        forgetsDeletions = true;
    }

    /** Says which copied records the source of a mirror has compacted away. */
    public void compactedElsewhere(BiPredicate<TopicPartition, RecordMark> isCompacted) {
        isCompactedElsewhere = isCompacted;
    }

    /** Whether one replica of a mirror may have the record, and another not. */
    public boolean isCompactedElsewhere(TopicPartition partition, RecordMark record) {
        return isCompactedElsewhere.test(partition, record);
    }

    /** A machine lost power: what it had not forced may be gone, which only async mode accepts. */
    public void powerLost(int brokerId) {
        if (settings.flushMode() == FlushMode.ASYNC) {
            disasters.struck(brokerId);
        }
    }

    /** A machine lost its disk with everything on it. */
    public void wiped(int brokerId) {
        disasters.struck(brokerId);
        powerLosses.diskLost(brokerId, disasters.tick());
        mirrors.diskGone(brokerId);
        witnesses.remove(brokerId);
        wiped.add(brokerId);
        stale.add(brokerId);
        accountable.values().forEach(each -> each.destroyed(brokerId, batch -> true));
    }

    /** ZooKeeper went back to a backup. */
    void restored() {
        wasRestored = true;
        isUndetected = false;
        witnessed.clear();
        accountable.values().forEach(Accountable::recordWentStale);
    }

    /** The operator does not announce that restore; these brokers must detect it. */
    public void unannounced(Collection<Integer> canTell) {
        isUndetected = true;
        witnesses.clear();
        witnesses.addAll(canTell);
        observed.brokerIds().stream().filter(id -> !canTell.contains(id)).forEach(id -> stale.add(id));
    }

    /** The first witness has registered. No state that is recorded from now on is excused as unaware, whether or not a fence follows. */
    public void witnessRuns() {
        witnessed.addAll(states.partitions());
    }

    /** A client may write at any time, but a coordinator only beside as many stale replicas as a commit needs. */
    private boolean mayWriteUnaware(PartitionState state) {
        return !TopicNames.isInternal(state.partition().topic())
                || state.replicas().stream().filter(id -> stale.contains(id)).count() >= state.effectiveMinIsr();
    }

    boolean wasWiped(int brokerId) {
        return wiped.contains(brokerId);
    }

    /** The last leader epoch in which a restore that the leader could not detect put committed batches at risk; else -1. */
    public int unawareEpoch(TopicPartition partition) {
        Accountable each = accountable.get(partition);
        return each == null ? -1 : each.unawareEpoch();
    }

    /** Leaders have served without tiered records from the first epoch on, and continue the tier again from the second. */
    public void tierPrevails(
            TopicPartition partition, int divergedEpoch, int leaderEpoch, Predicate<BatchMark> isTiered) {
        Objects.requireNonNull(accountable.get(partition)).tierPrevails(divergedEpoch, leaderEpoch, isTiered);
    }

    /** Whether ZooKeeper was ever restored. */
    public boolean wasRestored() {
        return wasRestored;
    }

    /** A machine's copy of a partition is bad from that offset on, and will be cut there. */
    public void damaged(int brokerId, TopicPartition partition, long fromOffset) {
        disasters.damaged(brokerId);
        powerLosses.diskLost(brokerId, disasters.tick());
        ReplicaMirror mirror = mirrors.of(partition, brokerId);
        if (mirror != null) {
            mirror.damaged(fromOffset);
        }
        Accountable damaged = accountable.get(partition);
        if (damaged != null) {
            damaged.destroyed(brokerId, batch -> batch.lastOffset() >= fromOffset);
        }
    }

    /** Takes in an event: the brokers that started, the writes to ZooKeeper, and the replicas that changed. */
    void afterEvent(List<StateStep> steps, List<ReplicaMirror> changed) {
        mirrors.restarted().forEach(this::onStart);
        for (StateStep step : steps) {
            onStep(step);
            writeOffDamaged(step.after());
        }
        changed.forEach(this::noticeUnawareLeader);
    }

    /** A partition that a restore has taken out of ZooKeeper is still on the disks, where a power loss can shorten it. */
    Collection<TopicPartition> followed() {
        if (!wasRestored || states.partitions().containsAll(accountable.keySet())) {
            return states.partitions();
        }
        SortedSet<TopicPartition> all = new TreeSet<>(states.partitions());
        all.addAll(accountable.keySet());
        return all;
    }

    /** How many committed batches disasters have taken for good, in a way that nobody promised to prevent. */
    public int excused() {
        int excused = 0;
        for (Accountable each : accountable.values()) {
            excused += each.excusedBatches();
        }
        return excused;
    }

    /** The committed records whose loss is excused, and those that compaction was free to remove for one of them. */
    public List<RecordMark> notOwed(TopicPartition partition) {
        return Objects.requireNonNull(accountable.get(partition)).records().notOwed();
    }

    /** What a history leaves out for the records that are {@linkplain #notOwed not owed}. */
    public List<RecordMark> notInHistory(TopicPartition partition) {
        Accountable committed = Objects.requireNonNull(accountable.get(partition));
        return RetriedRecords.withSuperseded(
                committed.records().notOwed(), committed.records().compactable());
    }

    /** Whether a leader committed the record after an unclean election had replaced it; {@link #committed(TopicPartition, int)} lacks those. */
    public boolean wasCommittedInVain(TopicPartition partition, RecordMark record) {
        return Objects.requireNonNull(accountable.get(partition)).records().wasCommittedInVain(record);
    }

    /** How many batches were committed. */
    public int committed() {
        return accountable.values().stream().mapToInt(Accountable::size).sum();
    }

    /** The batches that were committed in the partition, in that order, without the first {@code skipped}; never compacted. */
    public List<BatchMark> committed(TopicPartition partition, int skipped) {
        Accountable each = accountable.get(partition);
        return each == null || each.size() == skipped
                ? List.of()
                : IntStream.range(skipped, each.size()).mapToObj(each::batch).toList();
    }

    /** The offset behind the batch that was committed last in the partition. */
    public long committedEnd(TopicPartition partition) {
        Accountable each = accountable.get(partition);
        return each == null || each.size() == 0
                ? 0
                : each.batch(each.size() - 1).lastOffset() + 1;
    }

    /** Whether no disaster and no unclean election excuses the loss of anything that was committed in the partition. */
    public boolean isIntact(TopicPartition partition) {
        Accountable each = accountable.get(partition);
        return (each == null || each.excusedBatches() == 0) && !states.hadUnclean(partition);
    }

    /** Whether the partition is not {@link #isIntact intact}, for a check that then uses the excuse. */
    public boolean excusesLoss(TopicPartition partition, Excuse excuse) {
        return excuses.useIf(excuse, !isIntact(partition));
    }

    private void onStep(StateStep step) {
        Accountable each = accountable.computeIfAbsent(step.partition(), this::newAccountable);
        each.giveUp(step.after());
        isUndetected &= !(step.after().hasLeader() && witnessed.contains(step.partition()));
        boolean isAdoption = step.kind() == StateStep.Kind.CREATED && each.isRecordStale();
        // No adoption begins in epoch 0. The checks know a partition by its name, so they cannot follow both topics.
        boolean isReplaced = isAdoption
                && step.after().leaderEpoch() == 0
                && TopicNames.isInternal(step.partition().topic());
        if (isReplaced && isUndetected && witnessed.isEmpty()) {
            throw new NotJudgedException(Excuse.REPLACED_INTERNAL_TOPIC);
        }
        if (step.kind() == StateStep.Kind.FENCED) {
            each.recordWentStale();
        } else if (step.kind() == StateStep.Kind.RESTORED || isAdoption) {
            int latestEpoch = mirrors.of(step.partition()).stream()
                    .flatMap(mirror -> mirror.batches().stream())
                    .mapToInt(BatchMark::epoch)
                    .max()
                    .orElse(-1);
            each.electedAfterRestore(
                    step.after(), latestEpoch, holdsIn(step.partition()), this::wasWiped, this::mayWriteUnaware);
            recallDamage(step.partition(), each);
            isUndetected &= isAdoption;
        } else if (!states.isUnclean(step)) {
            each.recorded(step.after());
        }
        if (states.isUnclean(step)) {
            // Unless the plan allows it, StateSteps accepts it only after disasters have emptied all members.
            Excuse cause = states.allowsUnclean(step.partition()) ? Excuse.UNCLEAN_ELECTION : Excuse.LOST_COPIES;
            each.electedUncleanly(step.after(), cause, owedAfterUnclean(step.after()));
            recallDamage(step.partition(), each);
        }
    }

    /**
     * What the winner has. An eligible replica starts afresh if the winner lacks a batch below its log start, and may be elected before
     * it has copied again what it had deleted.
     */
    private Predicate<BatchMark> owedAfterUnclean(PartitionState state) {
        ReplicaMirror winner = mirrors.of(state.partition(), state.leader());
        Predicate<BatchMark> isHeld = batch -> winner != null && !lacks(winner, batch);
        long eligibleStart = state.eligible().stream()
                .flatMap(member -> Stream.ofNullable(mirrors.of(state.partition(), member.brokerId())))
                .mapToLong(ReplicaMirror::startOffset)
                .max()
                .orElse(0);
        Predicate<BatchMark> isDeleted = batch -> batch.lastOffset() < eligibleStart;
        boolean startsAfresh = committed(state.partition(), 0).stream().anyMatch(isDeleted.and(isHeld.negate()));
        return startsAfresh ? isHeld.and(isDeleted.negate()) : isHeld;
    }

    /** An election that says anew who answers for each batch does not mend a flipped bit. */
    private void recallDamage(TopicPartition partition, Accountable batches) {
        for (ReplicaMirror mirror : mirrors.of(partition)) {
            batches.destroyed(mirror.brokerId(), batch -> mirror.isBehindDamage(batch.lastOffset()));
        }
    }

    private void noticeUnawareLeader(ReplicaMirror leader) {
        Accountable each = accountable.get(leader.partition());
        PartitionState state = leader.state();
        if (each != null
                && each.isRecordStale()
                && state != null
                && leader.leads()
                && isUndetected
                && !witnesses.contains(leader.brokerId())) {
            each.ledUnaware(state, holdsIn(leader.partition()));
            recallDamage(leader.partition(), each);
        }
    }

    private BiPredicate<Integer, BatchMark> holdsIn(TopicPartition partition) {
        return (id, batch) -> {
            ReplicaMirror mirror = mirrors.of(partition, id);
            return mirror != null && mirror.holds(batch);
        };
    }

    /** A damaged copy that has left both sets is counted on for nothing, not even for what lies in front of the damage. */
    private void writeOffDamaged(PartitionState state) {
        for (ReplicaMirror mirror : mirrors.of(state.partition())) {
            int id = mirror.brokerId();
            if (mirror.isBehindDamage(mirror.damagedFrom())
                    && !state.inIsr(id)
                    && StateStep.member(state.eligible(), id) == null) {
                Objects.requireNonNull(accountable.get(state.partition())).destroyed(id, batch -> true);
            }
        }
    }

    private Accountable newAccountable(TopicPartition partition) {
        Accountable created = new Accountable(
                settings.cleanup().apply(partition),
                (brokerId, batch, leaderEpoch) -> isTaken(partition, brokerId, batch, leaderEpoch));
        created.records().compactedElsewhere(record -> isCompactedElsewhere.test(partition, record));
        created.countIn(excuses);
        created.records().forgetsDeletions(forgetsDeletions);
        return created;
    }

    private boolean isTaken(TopicPartition partition, int brokerId, BatchMark batch, int leaderEpoch) {
        ReplicaMirror mirror = mirrors.of(partition, brokerId);
        if (mirror != null && mirror.isBehindDamage(batch.lastOffset())) {
            return true;
        }
        if (disasters.isPending(brokerId) || !disasters.since(brokerId, states.began(partition, leaderEpoch))) {
            return false;
        }
        return (mirror == null || lacks(mirror, batch))
                && (PowerLosses.mayTake(partition, batch)
                        || powerLosses.lostDiskSince(brokerId, states.began(partition, leaderEpoch)));
    }

    /** A mirror commits placeholders, which have no record that a shorter log could be seen to lack. */
    private boolean lacks(ReplicaMirror replica, BatchMark batch) {
        PartitionState state = states.recorded(replica.partition());
        boolean hasCopies = state != null && state.mirror().mode() != MirrorState.Mode.NONE;
        Accountable committed = accountable.get(replica.partition());
        return !replica.holds(committed == null ? batch : committed.records().undeleted(batch, replica.logEnd()))
                || (hasCopies && batch.records().isEmpty() && batch.lastOffset() >= replica.end());
    }

    private void onStart(int brokerId) {
        RunningBroker process = observed.running(brokerId);
        if (process != null) {
            disasters.processStarted(process.processNonce());
        }
        boolean lostDisk = powerLosses.onStart(brokerId);
        if (disasters.isPending(brokerId)) {
            disasters.settled(brokerId);
            accountable.forEach((partition, each) -> {
                ReplicaMirror mirror = mirrors.of(partition, brokerId);
                if (mirror != null) {
                    each.at(mirror.logEnd() - 1).ifPresent(mirror::recoveredUpTo);
                }
                each.destroyed(
                        brokerId,
                        batch -> (mirror == null || mirror.endsBeforeEpoch(batch.epoch()) || lacks(mirror, batch))
                                && (lostDisk || PowerLosses.mayTake(partition, batch)));
            });
        }
    }
}
