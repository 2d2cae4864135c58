package io.tidemark.sim.check;

import io.tidemark.coordination.zookeeper.testkit.ZkTree;
import io.tidemark.core.config.TruncationMode;
import io.tidemark.core.log.Log;
import io.tidemark.model.PartitionState;
import io.tidemark.model.TopicPartition;
import io.tidemark.replication.partition.Partition;
import io.tidemark.sim.excuse.Excuses;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Everything that must hold in a run. Told of acknowledgements, which the cluster does not show by itself, and asked after
 * each event. What did not change costs a few comparisons. For one run, on its one thread.
 */
public final class RunChecks {
    private final Observed observed;
    private final CheckSettings settings;
    private final Consumer<ReplicaMirror> onChange;
    private final Excuses excuses = new Excuses();
    private final StateWatch states;
    private final Mirrors mirrors;
    private final SortedMap<TopicPartition, SortedMap<Long, String>> acked = new TreeMap<>();
    private final Look.History history;
    private final Durability durability;
    private final OneLeader oneLeader;
    private final InSyncHolds inSyncHolds = new InSyncHolds(excuses);
    private final List<Invariant> invariants;
    private List<Acknowledged> acknowledged = new ArrayList<>();
    private List<StateStep> steps = List.of();

    /**
     * @param tree what ZooKeeper holds; {@link #zooKeeperChanges()} is to be told of its changes
     * @param onChange told of each replica that is not what it was, before anything is checked
     */
    public RunChecks(Observed observed, ZkTree tree, CheckSettings settings, Consumer<ReplicaMirror> onChange) {
        this.observed = observed;
        this.settings = settings;
        this.onChange = onChange;
        Disasters disasters = new Disasters();
        this.states = new StateWatch(tree, disasters);
        this.mirrors = new Mirrors(observed, settings.cleanup());
        this.durability = new Durability(observed, settings, states, mirrors, disasters, excuses);
        this.oneLeader = new OneLeader(durability::wasWiped, excuses);
        this.history = new Look.History(mirrors, states, disasters, durability.accountable(), acked);
        this.invariants = invariants(settings);
    }

    /** All invariants, in the order in which they run. */
    private List<Invariant> invariants(CheckSettings settings) {
        List<Invariant> all = new ArrayList<>();
        all.add(new CommittedOnce());
        if (settings.truncation() == TruncationMode.LEADER_EPOCH) {
            // The other mode breaks it at each change of a leader; what that costs is seen at the election.
            all.add(inSyncHolds);
        }
        all.add(new LeaderHolds());
        all.add(new AckedByEnough(settings.flushMode()));
        all.add(new StateSteps(settings.unclean()));
        all.add(new MarksInOrder(settings.truncation(), excuses));
        all.add(new CleanedBelowHighWatermark());
        all.add(new DeletedStays());
        all.add(oneLeader);
        all.add(new CopiesKept());
        return all;
    }

    /** To be told of each change in ZooKeeper, after it was made. */
    public ZkTree.Changes zooKeeperChanges() {
        return states;
    }

    /**
     * One invariant is not checked from now on: for scenarios that show what comes of its violation.
     *
     * @param name as {@link Invariant#name}
     * @return false if nothing is checked under that name
     */
    public boolean overlook(String name) {
        return invariants.removeIf(invariant -> invariant.name().equals(name));
    }

    /** The topic may be led by a replica that lacks committed records, whatever the run's settings say. */
    public void allowUnclean(String topic) {
        states.allowUnclean(topic);
    }

    /** An operator asks for an unclean election, which also ends the wait for all brokers after a restore. */
    public void uncleanRequested(TopicPartition partition) {
        states.uncleanRequested(partition);
    }

    /** The state of the partition that stands in ZooKeeper; null if there is none. */
    public @Nullable PartitionState recorded(TopicPartition partition) {
        return states.recorded(partition);
    }

    /** The partitions that have a state in ZooKeeper. */
    public Collection<TopicPartition> partitions() {
        return states.partitions();
    }

    /** Where each check counts the excuses that it uses. */
    public Excuses excuses() {
        return excuses;
    }

    /** What was committed, and which losses are excused. */
    public Durability durability() {
        return durability;
    }

    /** What all machines have. */
    public Mirrors mirrors() {
        return mirrors;
    }

    /**
     * ZooKeeper went back to a backup.
     *
     * @param clockFloor the epoch that the clock stands for now
     */
    public void restored(long clockFloor) {
        oneLeader.restored(clockFloor);
        durability.restored();
    }

    /** Whether a restore may have taken the leader epochs of a mirror back. */
    public boolean mayRepeatEpochs() {
        return oneLeader.mayRepeatEpochs();
    }

    /** Says where the partition's objects in the bucket end. */
    public void tiered(TopicPartition partition, LongSupplier tierEnd) {
        inSyncHolds.tiered(partition, tierEnd);
    }

    /** A broker answers acks=all with success for a record at this moment; to be told before the answer leaves the broker. */
    public void acknowledged(
            int brokerId, TopicPartition partition, long offset, String value, @Nullable PartitionState atArrival) {
        RunningBroker process = observed.running(brokerId);
        Partition replica = process == null ? null : process.replica(partition);
        PartitionState confirmed = replica == null ? null : replica.state().orElse(null);
        acknowledged.add(new Acknowledged(brokerId, partition, offset, value, confirmed, atArrival));
        acked.computeIfAbsent(partition, unseen -> new TreeMap<>()).put(offset, value);
    }

    /** Looks at the cluster; throws {@link Violation} if something does not hold. */
    public void afterEvent() {
        Collection<TopicPartition> followed = durability.followed();
        List<ReplicaMirror> changed = mirrors.follow(followed);
        // A leader may acknowledge until it learns that its topic is deleted, and its log is no longer looked at then.
        acknowledged.removeIf(answer -> !followed.contains(answer.partition()));
        steps = states.takeSteps();
        durability.afterEvent(steps, changed);
        boolean livesChanged = states.takeLivesChanged();
        boolean startedOrEnded =
                !mirrors.restarted().isEmpty() || !mirrors.lastCommits().isEmpty();
        if (changed.isEmpty() && steps.isEmpty() && acknowledged.isEmpty() && !livesChanged && !startedOrEnded) {
            return;
        }
        changed.forEach(onChange);
        Look look = new Look(history, changed, steps, acknowledged);
        acknowledged = new ArrayList<>();
        for (Invariant invariant : invariants) {
            invariant.afterEvent(look);
        }
    }

    /** Gives the old and the new state of each write that has replaced one in the last event, in order. */
    public void forEachWrite(BiConsumer<PartitionState, PartitionState> action) {
        for (StateStep step : steps) {
            PartitionState before = step.before();
            if (before != null) {
                action.accept(before, step.after());
            }
        }
    }

    /** Whether a disaster excuses that this record is gone, or its leader took it after an unclean election had replaced that leader. */
    public boolean isExcused(TopicPartition partition, long offset, String value) {
        Accountable each = durability.accountable().get(partition);
        if (each == null) {
            return false;
        }
        // A commit is seen only after its event, so the acknowledgements of this event count too.
        return each.isExcused(offset, value)
                || each.records().wasCommittedInVain(offset, value)
                || acknowledged.stream()
                        .anyMatch(answer -> answer.isFor(partition, offset, value) && answer.isOverruledIn(each));
    }

    /** What a running broker's disk has of the partition now, with the cleaner's work; null if it cannot be read. */
    public @Nullable List<BatchMark> reread(TopicPartition partition, int brokerId) {
        RunningBroker process = observed.running(brokerId);
        Log log = process == null ? null : process.log(partition);
        return process == null || log == null ? null : new LiveReplica(observed, process, partition, log).read(0);
    }

    /** Whether each replica of each partition runs in the recorded epoch, is in sync and sound, and knows all of its leader's log to be committed. */
    public boolean isAtRest() {
        for (TopicPartition partition : states.partitions()) {
            PartitionState state = Objects.requireNonNull(states.recorded(partition));
            ReplicaMirror leader = mirrors.of(partition, state.leader());
            if (leader == null) {
                return false;
            }
            for (int brokerId : state.replicas()) {
                ReplicaMirror mirror = mirrors.of(partition, brokerId);
                if (mirror == null || !mirror.scrub() || !mirror.restsAt(state.leaderEpoch(), leader.logEnd())) {
                    return false;
                }
            }
            if (state.isr().size() < state.replicas().size()) {
                return false;
            }
        }
        return true;
    }

    /** Whether a leader cannot read a committed batch of which disasters took all other copies that were answered for. */
    public boolean isLastCopyDamaged(TopicPartition partition) {
        return damaged(partition).stream()
                .filter(ReplicaMirror::leads)
                .flatMap(mirror -> mirror.damagedBatches().stream())
                .anyMatch(offset -> Objects.requireNonNull(
                                durability.accountable().get(partition))
                        .answerable(offset)
                        .isEmpty());
    }

    /** Whether a copy still has a flipped bit. That includes a stray one, which a restore may yet assign. */
    public boolean isDamaged(TopicPartition partition) {
        return !damaged(partition).isEmpty();
    }

    /** The brokers whose copies still have a flipped bit. */
    public List<Integer> damagedBrokers(TopicPartition partition) {
        return damaged(partition).stream().map(ReplicaMirror::brokerId).toList();
    }

    private List<ReplicaMirror> damaged(TopicPartition partition) {
        return mirrors.of(partition).stream().filter(mirror -> !mirror.scrub()).toList();
    }

    /** Compares all replicas that run, as they are on disk; for the end of a run, when all have caught up. */
    public void compareReplicas() {
        for (TopicPartition partition : states.partitions()) {
            List<RecordMark> notOwed = durability.notOwed(partition);
            List<ReplicaComparison.Replica> replicas = new ArrayList<>();
            for (int brokerId : observed.brokerIds()) {
                ReplicaComparison.Replica replica = onDisk(partition, brokerId);
                // A copy that a restore left unassigned is kept as it is.
                boolean isStray = durability.wasRestored()
                        && !Objects.requireNonNull(states.recorded(partition)).isReplica(brokerId);
                if (replica != null && !isStray) {
                    replicas.add(replica);
                }
            }
            ReplicaComparison.of(settings.cleanup().apply(partition))
                    .excusing(record -> notOwed.contains(record) || durability.isCompactedElsewhere(partition, record))
                    .difference(replicas)
                    .ifPresent(difference -> {
                        throw new Violation("ReplicasEqual", "I2: " + partition + ": " + difference);
                    });
        }
    }

    private ReplicaComparison.@Nullable Replica onDisk(TopicPartition partition, int brokerId) {
        RunningBroker process = observed.running(brokerId);
        Partition replica = process == null ? null : process.replica(partition);
        return replica == null ? null : ReplicaComparison.Replica.read(brokerId, replica);
    }
}
