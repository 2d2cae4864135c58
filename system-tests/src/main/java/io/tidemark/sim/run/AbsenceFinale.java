package io.tidemark.sim.run;

import io.tidemark.core.log.Log;
import io.tidemark.core.testkit.SeededRandomness;
import io.tidemark.model.Finding;
import io.tidemark.model.PartitionState;
import io.tidemark.model.TopicPartition;
import io.tidemark.replication.partition.Partition;
import io.tidemark.runtime.Cancellable;
import io.tidemark.sim.MessageGate;
import io.tidemark.sim.MessageKind;
import io.tidemark.sim.Reassigner;
import io.tidemark.sim.SimCluster;
import io.tidemark.sim.SimZooKeeperBackups;
import io.tidemark.sim.check.ReplicaMirror;
import io.tidemark.sim.check.Violation;
import io.tidemark.sim.plan.DiskFault;
import io.tidemark.sim.plan.OperatorRequest.Deletions.Finale;
import io.tidemark.sim.plan.SimPlan;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;

/**
 * Plays a {@link Finale} on whatever the run has left, under all invariants. No other fault strikes, so its own checks are exact:
 *
 * <pre>
 *   RecopyKeepsACopy  a follower always has as much as the longest outdated log had; under a corrupt leader none is emptied
 *   CopyHasMarkers    a copy that has caught up has no transaction open that its leader has ended
 * </pre>
 */
final class AbsenceFinale {
    private static final TopicPartition KEYS = DeletionWorkload.KEYS;
    private static final String NAME = "finale";
    private static final Duration STEP = Duration.ofMillis(50);
    private static final Duration LIMIT = Duration.ofSeconds(30);
    private static final int SHORT_WAIT_MS = 200;

    /** After a pass has met a full disk, the cleaner leaves that log alone for so long (docs/operations.md). */
    private static final Duration CLEANER_PAUSE = Duration.ofMinutes(1);

    /**
     * A broker whose peers are down expires nothing for so long after a step of its clock (docs/clocks.md). A restore steps all
     * clocks by just the tolerance, so a drift can make a leader notice that only when it is alone.
     */
    private static final Duration UNCONFIRMED_CLOCK = SimRun.CLOCK_TICK.multipliedBy(600);

    /** Several lag times: a replica that may empty its log has done so by then. */
    private static final Duration WATCHED = Duration.ofSeconds(2);

    private final SimCluster cluster;
    private final DeletionWorkload workload;
    private final RecopyOperator operator;
    private final Duration cleaningLimit;

    AbsenceFinale(SimCluster cluster, DeletionWorkload workload, RecopyOperator operator, SimPlan plan) {
        this.cluster = cluster;
        this.workload = workload;
        this.operator = operator;
        boolean fillsDisk = plan.faults().stream().anyMatch(timed -> timed.fault() instanceof DiskFault.DiskFull);
        this.cleaningLimit = LIMIT.plus(fillsDisk ? CLEANER_PAUSE : Duration.ZERO)
                .plus(SimRun.hasWrongClock(plan) ? UNCONFIRMED_CLOCK : Duration.ZERO);
    }

    void play(Finale finale) {
        TopicPartition partition = finale == Finale.SMALL_HEAP ? SimCluster.offsetsOf(NAME) : KEYS;
        PartitionState state = cluster.checks().recorded(partition);
        // A restore may have taken the topic away, and a move some of its replicas.
        if (finale == Finale.NONE || state == null || state.replicas().size() < 3) {
            return;
        }
        cluster.world().note("the finale begins: " + finale);
        new Reassigner(cluster).endDrains();
        // The session of a process that the last fault has ended may be yet to expire.
        cluster.run(WATCHED);
        awaitRest();
        int leader = recorded(partition).leader();
        List<Integer> followers =
                state.replicas().stream().filter(id -> id != leader).toList();
        switch (finale) {
            case SMALL_HEAP -> leadWithoutMemory(partition, followers.getFirst());
            case STALLED_COPY -> stallInTransaction();
            case ALL_OUTDATED -> returnTogether(followers);
            case CORRUPT_LEADER -> returnToCorruptLeader(leader, followers);
            case RESTORE -> returnAfterRestore(followers);
            case NONE -> {}
        }
    }

    private void leadWithoutMemory(TopicPartition offsets, int small) {
        workload.awaitLoad(offsets);
        workload.commit(NAME);
        stop(small);
        cluster.machine(small).configure("group.memory.max.bytes", 1);
        cluster.start(small);
        awaitRest();
        repeat(
                () -> cluster.transferLeader(offsets, small),
                "the broker without memory leads",
                () -> cluster.leader(offsets).equals(Optional.of(small)));
        workload.awaitLoad(offsets);
    }

    /** The marker lies below a tombstone that was forgotten before the copy began, so its removal raises no bound. */
    private void stallInTransaction() {
        shortenWait();
        int leader = recorded(KEYS).leader();
        List<Integer> copier = recorded(KEYS).replicas().stream()
                .filter(id -> id != leader)
                .limit(1)
                .toList();
        setMinIsr(1);
        stop(copier.getFirst());
        SpentTransaction transaction = SpentTransaction.write(cluster, workload);
        forgetDeletion();
        cluster.machine(copier.getFirst()).configure("replica.fetch.max.bytes", 1);
        cluster.start(copier.getFirst());
        cluster.await("the copy is inside the transaction", () -> isInTransaction(copier), LIMIT);
        MessageGate fetches = cluster.network().hold(MessageKind.FETCH, copier.getFirst(), leader);
        repeat(transaction::supersede, "the marker is removed", transaction::isForgotten);
        fetches.release();
        awaitRest();
        if (isInTransaction(copier)) {
            throw new Violation(
                    "CopyHasMarkers",
                    "I27: broker " + copier.getFirst() + " is in sync, and has missed a marker of " + KEYS);
        }
        cluster.checks().compareReplicas();
    }

    private void shortenWait() {
        for (int id : cluster.brokerIds()) {
            stop(id);
            cluster.machine(id).configure("log.cleaner.replica.wait.max.ms", SHORT_WAIT_MS);
            cluster.start(id);
            awaitRest();
        }
    }

    private boolean isInTransaction(List<Integer> brokers) {
        return replicasOf(brokers)
                .anyMatch(replica -> replica.log().transactions().openCount() > 0);
    }

    private void returnTogether(List<Integer> followers) {
        long longest = outdate(followers);
        // A leader waits only for the replicas that it has heard from, so the longest returns last.
        followers.stream()
                .sorted(Comparator.comparingLong(id -> longestOf(List.of(id))))
                .forEachOrdered(this::bringBack);
        cluster.await(
                "all are copied afresh",
                () -> longestOf(followers) < longest || cluster.checks().isAtRest(),
                LIMIT);
        require(longestOf(followers) >= longest, "only the leader has the record before offset " + longest);
        cluster.checks().compareReplicas();
    }

    /** It ends with the partition waiting for an operator. */
    private void returnToCorruptLeader(int leader, List<Integer> followers) {
        outdate(followers);
        Log log = cluster.currentLeader(KEYS).orElseThrow().log();
        // The bit must not be in a segment that the cleaner is about to replace.
        cluster.run(WATCHED);
        var _ = cluster.flipBit(leader, KEYS);
        repeat(
                () -> cluster.checks().reread(KEYS, leader),
                "the leader knows its log to be corrupt",
                () -> log.damage().isPresent());
        followers.forEach(cluster::start);
        cluster.await("the followers are back", () -> replicasOf(followers).count() == followers.size(), LIMIT);
        require(
                !cluster.world().runUntil(() -> wasEmptied(followers), WATCHED),
                "a replica was emptied although its leader's log is corrupt");
    }

    /** The invariants see to it that the followers stay eligible, with their logs, until the operator has decided. */
    private void returnAfterRestore(List<Integer> followers) {
        outdate(followers);
        setMinIsr(2);
        SimZooKeeperBackups backups = new SimZooKeeperBackups(cluster);
        backups.backup();
        cluster.brokerIds().forEach(cluster::crash);
        backups.restoreAndAnnounce();
        cluster.healAndStart(LIMIT);
        awaitOutdated(followers);
        operator.start();
        awaitRest();
        operator.stop();
        cluster.checks().compareReplicas();
    }

    /** Stops the followers at different offsets, and lets the leader forget a deletion. Returns the end of the longest log among them. */
    private long outdate(List<Integer> followers) {
        setMinIsr(1);
        List<Integer> running = new ArrayList<>(followers);
        SeededRandomness chance = cluster.world().fork(NAME);
        while (!running.isEmpty()) {
            workload.put(NAME);
            cluster.run(STEP);
            stop(running.remove(/* index */ chance.nextInt(running.size())));
        }
        forgetDeletion();
        return longestOf(followers);
    }

    private void forgetDeletion() {
        Log log = cluster.currentLeader(KEYS).orElseThrow().log();
        long end = log.end().offset();
        workload.delete(NAME);
        repeat(
                () -> workload.put("kept"),
                "the tombstone is forgotten",
                () -> log.deletions().forgottenBelow() > end,
                cleaningLimit);
    }

    private void bringBack(int follower) {
        cluster.start(follower);
        awaitOutdated(List.of(follower));
    }

    private void awaitOutdated(List<Integer> followers) {
        cluster.await(
                "a follower finds that it is outdated",
                () -> replicasOf(followers)
                        .flatMap(replica -> replica.compaction().findings(0).stream())
                        .anyMatch(finding -> finding.kind() == Finding.Kind.REPLICA_OUTDATED),
                LIMIT);
    }

    private boolean wasEmptied(List<Integer> followers) {
        return replicasOf(followers).anyMatch(replica -> replica.compaction().restarts() > 0);
    }

    private Stream<Partition> replicasOf(List<Integer> brokers) {
        return brokers.stream().flatMap(id -> cluster.partitionOf(id, KEYS).stream());
    }

    private long longestOf(List<Integer> followers) {
        return cluster.checks().mirrors().of(KEYS).stream()
                .filter(copy -> followers.contains(copy.brokerId()))
                .mapToLong(ReplicaMirror::logEnd)
                .max()
                .orElseThrow();
    }

    private void setMinIsr(int replicas) {
        repeat(
                () -> operator.setMinIsr(KEYS, replicas),
                "min.insync.replicas is " + replicas,
                () -> recorded(KEYS).effectiveMinIsr() == replicas);
    }

    private void stop(int id) {
        cluster.stopCleanly(id);
        cluster.await("broker " + id + " has stopped", () -> !cluster.isRunning(id), LIMIT);
    }

    private void repeat(Runnable action, String what, BooleanSupplier condition) {
        repeat(action, what, condition, LIMIT);
    }

    private void repeat(Runnable action, String what, BooleanSupplier condition, Duration limit) {
        Cancellable timer = cluster.world().scheduler().scheduleEvery(STEP, action);
        cluster.await(what, condition, limit);
        timer.cancel();
    }

    private void awaitRest() {
        cluster.await("all replicas are at rest", cluster.checks()::isAtRest, LIMIT);
    }

    private PartitionState recorded(TopicPartition partition) {
        return Objects.requireNonNull(cluster.checks().recorded(partition));
    }

    private static void require(boolean holds, String otherwise) {
        if (!holds) {
            throw new Violation("RecopyKeepsACopy", "I27: " + KEYS + ": " + otherwise);
        }
    }
}
