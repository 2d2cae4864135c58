package io.tidemark.client.reassign.internal;

import io.tidemark.client.reassign.ClusterLayout;
import io.tidemark.client.reassign.Plan;
import io.tidemark.model.PartitionMove;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;

/**
 * Plans that pursue one goal each. An operator's plans also even out the numbers of leaders and replicas, which would undo what
 * another step has done. A plan's moves are in the order of their urgency, and fit one reassignment.
 */
public interface Steps {
    /**
     * What a step must respect beside the placement rules.
     *
     * @param movable the other partitions count for the balance, but stay and are not listed
     * @param footprint the bytes that a new replica will take on its disk
     */
    record Scope(Predicate<ClusterLayout.Partition> movable, ToLongFunction<ClusterLayout.Partition> footprint) {}

    /**
     * A disk that is to lose {@code bytes}.
     *
     * @param directories the broker's log directories on it
     */
    record Excess(int broker, List<String> directories, long bytes) {}

    /**
     * Replaces as many replicas of these brokers as it can, first where the fewest copies are in sync. A target may keep a broker
     * that is down.
     */
    Plan rebuild(Set<Integer> gone);

    /** Moves replicas off the disks, and little more than their excess. */
    Plan relieve(List<Excess> disks);

    /** Spreads each partition over as many racks as there are, or as it has replicas. */
    Plan repairRacks();

    /** Reorders replica lists until the hot brokers send little more than the mean. */
    Plan shedLeaders(Set<Integer> hot, Traffic sent);

    /** Gives the brokers their share of each topic, and makes none of them hot. */
    Plan fill(Set<Integer> receivers, Traffic sent, Traffic received);

    /** Exchanges busy replicas for quiet ones until the hot brokers receive little more than the mean. */
    Plan shedLoad(Set<Integer> hot, Traffic sent, Traffic received);

    /** What the busiest broker must copy to keep up with producers, if its {@code atOnce} busiest moves run together. */
    long inflow(List<PartitionMove> moves, int atOnce, ToLongFunction<ClusterLayout.Partition> rate);
}
