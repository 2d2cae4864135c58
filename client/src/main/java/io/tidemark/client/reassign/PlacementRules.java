package io.tidemark.client.reassign;

import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.IntFunction;

/**
 * The constraints that every move must meet, whether the planner or an operator chose it.
 *
 * <p>A disk's peak usage is its current usage plus all incoming replicas. Outgoing replicas are not subtracted: an old
 * copy is deleted only after its move and {@code file.delete.delay.ms}, and any move may be blocked or cancelled while
 * later ones continue. So the bound holds for every batch size and throttle. A broker's replicas are counted against
 * its limit in the same way.
 *
 * @param diskLimitPercent the maximum usage of a disk that receives a replica
 */
public record PlacementRules(int diskLimitPercent, Set<Waiver> waivers) {
    public PlacementRules {
        waivers = Set.copyOf(waivers);
    }

    /** A loss of redundancy that the operator accepts where there is no other way. */
    public enum Waiver {
        /** A replica of a leaving broker is dropped if the remaining brokers are too few. */
        FEWER_REPLICAS,
        /** A partition may end up in fewer racks than before. */
        FEWER_RACKS
    }

    /**
     * Why the partition may not go to the target, if it may not.
     *
     * @param incoming what a broker receives by the moves of other partitions
     */
    Optional<String> objection(
            ClusterLayout layout,
            ClusterLayout.Partition partition,
            List<Integer> target,
            IntFunction<Incoming> incoming) {
        // A replica that stays needs no room, but must be live: a move ends when its whole target is in sync.
        return objectionGiven(
                layout,
                partition,
                target,
                id -> partition.state().replicas().contains(id) && layout.isLive(id)
                        ? Optional.empty()
                        : refusal(layout, id, incoming.apply(id).with(partition.sizeBytes())));
    }

    /** As {@link #objection}, given why each broker may not be in the target. */
    Optional<String> objectionGiven(
            ClusterLayout layout,
            ClusterLayout.Partition partition,
            List<Integer> target,
            IntFunction<Optional<String>> refusals) {
        List<Integer> origin = partition.state().replicas();
        if (!partition.movedBy().isEmpty()) {
            return Optional.of("reassignment " + partition.movedBy() + " is moving it");
        }
        if (partition.state().isOffline()) {
            return Optional.of("it has no leader to copy from");
        }
        if (target.isEmpty() || new HashSet<>(target).size() < target.size()) {
            return Optional.of("replicas must be one or more distinct brokers, not " + target);
        }
        if (target.size() < Math.min(origin.size(), partition.state().minIsr())) {
            return Optional.of("replication factor " + target.size() + " is below min.insync.replicas="
                    + partition.state().minIsr());
        }
        for (int id : target) {
            Optional<String> refusal = refusals.apply(id);
            if (refusal.isPresent()) {
                return refusal;
            }
        }
        int racks = layout.racksOf(origin);
        if (layout.racksOf(target) < Math.min(racks, target.size()) && !waivers.contains(Waiver.FEWER_RACKS)) {
            return Optional.of("its racks would go from " + racks + " to " + layout.racksOf(target));
        }
        return Optional.empty();
    }

    /** Whether the broker can receive so much. */
    boolean admits(ClusterLayout.Broker broker, Incoming incoming) {
        return broker.availability() == ClusterLayout.Availability.READY
                && !broker.diskLow()
                && incoming.replicas() <= broker.freeReplicas()
                && broker.percentWith(incoming.bytes()) <= diskLimitPercent;
    }

    /** Why the broker cannot receive so much, if it cannot. */
    Optional<String> refusal(ClusterLayout layout, int id, Incoming incoming) {
        long bytes = incoming.bytes();
        ClusterLayout.Broker broker = layout.brokers().get(id);
        if (broker == null) {
            return Optional.of("broker " + id + " is down or unknown");
        }
        if (admits(broker, incoming)) {
            return Optional.empty();
        }
        if (broker.diskLow()) {
            return Optional.of("broker " + id + " is below its free disk space floor");
        }
        if (incoming.replicas() > broker.freeReplicas()) {
            return Optional.of("broker " + id + " would exceed its replica limit: it has room for "
                    + broker.freeReplicas() + " more");
        }
        return switch (broker.availability()) {
            case DRAINED -> Optional.of("broker " + id + " is drained");
            case SILENT -> Optional.of("broker " + id + " does not respond");
            case READY ->
                Optional.of("the disk of broker " + id + " would be " + (long) Math.ceil(broker.percentWith(bytes))
                        + " % full, above the limit of " + diskLimitPercent + " %");
        };
    }
}
