package io.tidemark.coordination.cluster;

import io.tidemark.model.PartitionState;
import io.tidemark.model.internal.PersistentSortedMap;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Totals over all partitions that follow each change, so that no decision has to count them.
 *
 * @param assigned replicas by broker id
 * @param outOfSync replicas by broker id, without those that a move is adding
 * @param fenced partitions that wait for a {@link RestoreElection}
 */
record ReplicaCounts(
        PersistentSortedMap<Integer, Integer> assigned, PersistentSortedMap<Integer, Integer> outOfSync, int fenced) {
    static final ReplicaCounts NONE = new ReplicaCounts(PersistentSortedMap.empty(), PersistentSortedMap.empty(), 0);

    boolean hasReplicas(int brokerId) {
        return assigned.getOrDefault(brokerId, 0) > 0;
    }

    /** The totals after a change of one topic's partitions. */
    ReplicaCounts after(SortedMap<Integer, VersionedState> before, SortedMap<Integer, VersionedState> after) {
        Change change = new Change();
        PersistentSortedMap.copyOf(after).forEachDifference(PersistentSortedMap.copyOf(before), (number, old, now) -> {
            change.count(old, -1);
            change.count(now, 1);
        });
        return new ReplicaCounts(
                sum(assigned, change.assigned), sum(outOfSync, change.outOfSync), fenced + change.fenced);
    }

    private static PersistentSortedMap<Integer, Integer> sum(
            PersistentSortedMap<Integer, Integer> totals, SortedMap<Integer, Integer> changes) {
        changes.values().removeIf(change -> change == 0);
        changes.replaceAll((broker, change) -> totals.getOrDefault(broker, 0) + change);
        return totals.withAll(changes);
    }

    private static final class Change {
        private final SortedMap<Integer, Integer> assigned = new TreeMap<>();
        private final SortedMap<Integer, Integer> outOfSync = new TreeMap<>();
        private int fenced;

        void count(@Nullable VersionedState partition, int sign) {
            if (partition == null) {
                return;
            }
            PartitionState state = partition.state();
            fenced += RestoreFence.isFenced(state) ? sign : 0;
            for (int broker : state.replicas()) {
                assigned.merge(broker, sign, Integer::sum);
                if (!state.inIsr(broker) && !state.isCatchingUp(broker)) {
                    outOfSync.merge(broker, sign, Integer::sum);
                }
            }
        }
    }
}
