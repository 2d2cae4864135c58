package io.tidemark.model;

import java.util.Collections;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * How far a broker has seen the cluster get. It is written to ZooKeeper and then to the broker's disks, so a ZooKeeper that has a
 * lower count than a disk has gone back in time.
 *
 * @param count rises with each write to ZooKeeper
 * @param controllerEpoch the highest seen
 * @param partitionEpoch the highest leader or partition epoch seen, of any partition
 * @param nextProducerId above every producer id that the broker was given
 * @param brokers that were seen live and have not been removed or emptied since
 */
public record ClusterMark(
        long count, int controllerEpoch, int partitionEpoch, long nextProducerId, SortedSet<Integer> brokers) {
    /** Of a broker that has seen nothing. */
    public static final ClusterMark NONE = new ClusterMark(0, 0, 0, 0, new TreeSet<>());

    public ClusterMark {
        brokers = Collections.unmodifiableSortedSet(new TreeSet<>(brokers));
    }

    /** The maximum of each number, and the brokers of both. */
    public ClusterMark merge(ClusterMark other) {
        SortedSet<Integer> both = new TreeSet<>(brokers);
        both.addAll(other.brokers);
        return new ClusterMark(
                Math.max(count, other.count),
                Math.max(controllerEpoch, other.controllerEpoch),
                Math.max(partitionEpoch, other.partitionEpoch),
                Math.max(nextProducerId, other.nextProducerId),
                both);
    }

    /** This mark after a push from the controller of that epoch. */
    public ClusterMark after(ClusterUpdate update, int fromControllerEpoch) {
        int highest = partitionEpoch;
        for (TopicState topic : update.topics()) {
            for (PartitionState state : topic.partitions().values()) {
                highest = Math.max(highest, Math.max(state.leaderEpoch(), state.partitionEpoch()));
            }
        }
        SortedSet<Integer> seen = new TreeSet<>(brokers);
        seen.removeAll(update.policy().emptied());
        seen.addAll(update.brokers().keySet());
        seen.removeAll(update.policy().removed());
        return new ClusterMark(count, Math.max(controllerEpoch, fromControllerEpoch), highest, nextProducerId, seen);
    }

    /** This mark after the broker was given producer ids below {@code end}. */
    public ClusterMark afterProducerIds(long end) {
        return new ClusterMark(count, controllerEpoch, partitionEpoch, Math.max(nextProducerId, end), brokers);
    }

    /** This mark after the broker has itself raised the controller epoch in ZooKeeper. */
    public ClusterMark afterControllerEpoch(int epoch) {
        return new ClusterMark(count, Math.max(controllerEpoch, epoch), partitionEpoch, nextProducerId, brokers);
    }

    /** The same with another count. */
    public ClusterMark withCount(long other) {
        return new ClusterMark(other, controllerEpoch, partitionEpoch, nextProducerId, brokers);
    }
}
