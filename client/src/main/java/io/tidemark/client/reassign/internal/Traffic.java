package io.tidemark.client.reassign.internal;

import io.tidemark.client.reassign.ClusterLayout;
import java.util.SortedMap;
import java.util.function.Function;

/**
 * What brokers send, or what they receive.
 *
 * @param brokers by id, of those that are ready
 * @param partitions the part that goes with a partition's leadership, or with each of its replicas
 * @param floor the bytes per second above the mean that are not worth a move
 */
public record Traffic(
        SortedMap<Integer, Rate> brokers, Function<ClusterLayout.Partition, Rate> partitions, long floor) {
    private static final double HOT = 1.25;
    private static final double EVEN = 1.1;

    public Rate of(int broker) {
        return brokers.getOrDefault(broker, Rate.ZERO);
    }

    public Rate mean() {
        return brokers.values().stream().reduce(Rate.ZERO, Rate::plus).times(1.0 / Math.max(1, brokers.size()));
    }

    /** A broker above this is hot. */
    public Rate hot() {
        Rate mean = mean();
        return new Rate(hot(mean.recent()), hot(mean.daily()));
    }

    private double hot(double mean) {
        return Math.max(mean * HOT, mean + floor);
    }

    /** A hot broker is relieved until it is within this. */
    public Rate even() {
        return mean().times(EVEN);
    }
}
