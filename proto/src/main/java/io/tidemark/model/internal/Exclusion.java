package io.tidemark.model.internal;

import io.tidemark.model.BrokerRegistration;
import io.tidemark.model.ClusterUpdate;
import io.tidemark.model.PartitionState;
import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * A slow broker, and the rule for the in-sync sets that do without it (A10). Immutable.
 *
 * @param racks of the live brokers, by id
 */
public record Exclusion(int brokerId, SortedMap<Integer, String> racks) {
    /** Excludes no broker. */
    public static final Exclusion NONE = new Exclusion(ClusterUpdate.NO_BROKER, new TreeMap<>());

    private static final int MIN_COPIES = 2;

    public Exclusion {
        racks = Collections.unmodifiableSortedMap(new TreeMap<>(racks));
    }

    /** {@link #NONE} if that broker is not one of the live ones. */
    public static Exclusion of(int brokerId, SortedMap<Integer, BrokerRegistration> live) {
        if (!live.containsKey(brokerId)) {
            return NONE;
        }
        SortedMap<Integer, String> racks = new TreeMap<>();
        live.forEach((id, broker) -> racks.put(id, broker.rack()));
        return new Exclusion(brokerId, racks);
    }

    /** Whether the broker is to be outside this partition's in-sync set, whether or not it is a member now. */
    public boolean appliesTo(PartitionState state) {
        return state.isReplica(brokerId)
                && state.hasLeader()
                && state.leader() != brokerId
                && !state.movement().isUnderWay()
                && othersSuffice(state.isrIds(), state.effectiveMinIsr());
    }

    /** Whether enough other members are live, and they are in two racks or in that of the slow broker. */
    public boolean othersSuffice(List<Integer> isr, int minIsr) {
        List<String> others = isr.stream()
                .filter(id -> id != brokerId && racks.containsKey(id))
                .map(id -> racks.getOrDefault(id, ""))
                .toList();
        return others.size() >= Math.max(MIN_COPIES, minIsr)
                && (others.contains(racks.getOrDefault(brokerId, ""))
                        || others.stream().distinct().count() > 1);
    }
}
