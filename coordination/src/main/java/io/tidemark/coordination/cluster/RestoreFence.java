package io.tidemark.coordination.cluster;

import io.tidemark.model.BrokerCapacity;
import io.tidemark.model.BrokerRegistration;
import io.tidemark.model.ClusterMark;
import io.tidemark.model.Endpoint;
import io.tidemark.model.Member;
import io.tidemark.model.Movement;
import io.tidemark.model.PartitionState;
import io.tidemark.model.SafetyRule;
import io.tidemark.model.SafetyRules;
import io.tidemark.model.StorageFormat;
import io.tidemark.model.TopicPartition;
import io.tidemark.model.internal.CleanupPause;
import java.util.Collections;
import java.util.List;
import java.util.Optional;

/**
 * What a new controller changes before its first election, because ZooKeeper was restored from a backup or may have been (I23).
 *
 * <pre>
 *   every term            producer ids continue from the clock's floor
 *   a cold start          epochs of partitions rise to the clock's floor, or to whole periods above it if they are ahead,
 *                         unless the cluster has only one broker
 *   a restore is known    epochs and producer ids rise above the floors and all that brokers reported; every partition is fenced;
 *                         unfinished reassignments are dropped, with the deletions of copies that they ordered; mirrors are
 *                         stopped; links, retention and compaction are paused
 * </pre>
 *
 * <p>A fenced partition has no leader, and its in-sync set names all replicas with an incarnation that no broker has. Only a {@link
 * RestoreElection} ends that.
 *
 * <p>The cold-start rule covers a broker that has been down since the backup, and so cannot detect the restore. If it
 * leads before the others return, its batches have a higher epoch than any that ZooKeeper forgot, so they win the later
 * election and no epoch has two histories.
 */
public final class RestoreFence {
    /** Incarnations begin at 1. */
    private static final long NO_INCARNATION = 0;

    static final int NO_BROKER = -1;
    private static final Endpoint NOWHERE = new Endpoint("unknown", 0);

    private RestoreFence() {}

    /**
     * How a term begins.
     *
     * @param cold whether the controller's process has never heard from a controller, as after a stop of the whole cluster
     * @param restored what brokers reported, if a restore is announced
     * @param latestWallMs while clocks disagree, {@code wallMs} is the earliest that the time may be, and this the latest
     */
    public record Start(long wallMs, boolean cold, Optional<ClusterMark> restored, long latestWallMs) {
        /** With clocks that agree. */
        public Start(long wallMs, boolean cold, Optional<ClusterMark> restored) {
            this(wallMs, cold, restored, wallMs);
        }
    }

    /** The writes that must be committed before the term begins, and the state that it begins with. */
    public static Decision decide(ClusterState loaded, Start start, SafetyRules rules) {
        if (!rules.keeps(SafetyRule.RESTORE_IS_NOTICED)) {
            return new ClusterDraft(loaded, rules).decide();
        }
        NextProducerIds stored = loaded.producerIds();
        long idFloor = rules.keeps(SafetyRule.PRODUCER_IDS_FOLLOW_CLOCK) ? ClockFloors.producerId(start.wallMs()) : 0;
        long nextId = Math.max(stored.nextId(), idFloor);
        ClusterDraft draft =
                new ClusterDraft(loaded.withProducerIds(new NextProducerIds(nextId, stored.version())), rules);
        int floor = ClockFloors.epoch(start.wallMs());
        if (start.restored().isPresent() && rules.keeps(SafetyRule.ANNOUNCEMENT_FENCES)) {
            fence(draft, start.restored().get(), rules.keeps(SafetyRule.RESTORED_EPOCHS_FOLLOW_CLOCK) ? floor : 0);
        } else if (start.cold()
                && loaded.incarnations().size() > 1
                && rules.keeps(SafetyRule.COLD_START_RAISES_EPOCHS)) {
            draft.forEachPartition(partition -> {
                // By the latest time, or a clock that is behind would make every epoch look ahead.
                boolean isAhead = ClockFloors.isAhead(partition.leaderEpoch(), start.latestWallMs())
                        && rules.keeps(SafetyRule.AHEAD_EPOCHS_FOLLOW_CLOCK);
                int lowest = isAhead ? ClockFloors.epochFrom(partition.leaderEpoch(), start.wallMs()) : floor;
                if (partition.leaderEpoch() < lowest) {
                    draft.put(raised(partition, lowest));
                }
            });
        }
        return draft.decide();
    }

    /** Whether the partition waits for a {@link RestoreElection}. */
    public static boolean isFenced(PartitionState partition) {
        return !partition.hasLeader() && partition.isr().getFirst().incarnation() == NO_INCARNATION;
    }

    private static void fence(ClusterDraft draft, ClusterMark reported, int clockFloor) {
        int floor = Math.max(clockFloor, reported.partitionEpoch() + 1);
        draft.forEachPartition(partition -> {
            List<Integer> origin = partition.replicas().subList(0, partition.replicationFactor());
            PartitionState stopped = partition.withMirror(MirrorSteps.restored(partition.mirror()));
            draft.put(fenced(raised(stopped, floor), partition.partition(), origin));
        });
        LinkChange.pauseAll(draft);
        // What stands in for an unreadable policy has the pause already, so that node is not overwritten.
        if (!CleanupPause.isIn(draft.policy()) && draft.rules().keeps(SafetyRule.RESTORE_PAUSES_CLEANUP)) {
            draft.putPolicy(CleanupPause.addedTo(draft.policy()));
        }
        EmptiedBrokers.onRestore(draft, reported);
        dropReassignments(draft);
        if (reported.nextProducerId() > draft.producerIds().nextId()) {
            draft.putProducerIds(NO_BROKER, reported.nextProducerId());
        }
        for (int brokerId : reported.brokers()) {
            if (!draft.incarnations.now().containsKey(brokerId)) {
                // It joined after the backup and may hold the only copies. Elections wait for every recorded broker.
                draft.record(1, unknownBroker(brokerId));
            }
        }
        draft.notice(
                Notice.Kind.ZOOKEEPER_RESTORED,
                "ZooKeeper was restored from a backup: no partition has a leader until brokers "
                        + EmptiedBrokers.others(draft.view())
                        + " have reported their logs. Retention and compaction wait for: "
                        + CleanupPause.END_COMMAND);
    }

    /** A registration that stands for a broker of which only the id is known. It proves nothing about the broker's logs. */
    private static BrokerRegistration unknownBroker(int brokerId) {
        return new BrokerRegistration(
                brokerId,
                0,
                0,
                NOWHERE,
                NOWHERE,
                NOWHERE,
                "",
                List.of("unknown"),
                BrokerRegistration.PROVES_NOTHING,
                BrokerCapacity.UNKNOWN,
                Optional.empty(),
                StorageFormat.FIRST,
                Collections.emptyMap(),
                false,
                "");
    }

    private static void dropReassignments(ClusterDraft draft) {
        for (Reassignment each : List.copyOf(draft.reassignments.now().values())) {
            if (!each.state().hasEnded()) {
                draft.removeReassignment(each);
                draft.notice(
                        Notice.Kind.REASSIGNMENT_ENDED,
                        "reassignment " + each.id() + " is dropped because ZooKeeper was restored");
            }
        }
    }

    /** A fenced partition on these replicas, with the topic, the epochs, the min ISR, the tier and the mirror state of {@code like}. */
    static PartitionState fenced(PartitionState like, TopicPartition name, List<Integer> replicas) {
        return like.toBuilder()
                .partition(name)
                .leader(PartitionState.NO_LEADER)
                .replicas(replicas)
                .isr(replicas.stream().map(id -> new Member(id, NO_INCARNATION)).toList())
                .eligible(List.of())
                .movement(Movement.NONE)
                .build();
    }

    /** The partition in a new leader epoch, with neither epoch below {@code floor}. */
    static PartitionState raised(PartitionState old, int floor) {
        return old.toBuilder()
                .leaderEpoch(Math.max(old.leaderEpoch() + 1, floor))
                .partitionEpoch(Math.max(old.partitionEpoch(), floor))
                .build();
    }
}
