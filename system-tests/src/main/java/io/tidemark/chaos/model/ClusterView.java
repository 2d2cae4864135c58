package io.tidemark.chaos.model;

import java.util.Comparator;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BiPredicate;

/** The cluster as the latest sample of each broker shows it. Not thread-safe. */
public final class ClusterView {
    private final int keys;
    private final Map<Integer, Sample> latest = new TreeMap<>();

    /** A view without samples. */
    public ClusterView(WorkloadPlan plan) {
        this.keys = plan.partitions().size();
    }

    /** Replaces what the sample's broker said before. */
    public void add(Sample sample) {
        latest.put(sample.broker(), sample);
    }

    /** The newest state of a partition that any broker knows. */
    public Optional<Sample.Partition> state(int key) {
        return latest.values().stream()
                .flatMap(sample -> sample.partition(key).stream())
                .max(Comparator.comparingInt(Sample.Partition::partitionEpoch));
    }

    /** A partition as one broker last described it. */
    public Optional<Sample.Partition> replica(int key, int broker) {
        return Optional.ofNullable(latest.get(broker)).flatMap(sample -> sample.partition(key));
    }

    /** Whether every partition has a leader and a full ISR, and all its replicas have said so since that time. */
    public boolean isInSyncSince(long timeNanos) {
        return everyReplica(
                timeNanos,
                (state, replica) -> state.leader() >= 0
                        && state.isr().containsAll(state.replicas())
                        && replica.partitionEpoch() == state.partitionEpoch());
    }

    /** Whether every replica has said since that time that it holds, as committed, all that its leader holds. */
    public boolean isLevelSince(long timeNanos) {
        return everyReplica(
                timeNanos,
                (state, replica) -> replica(state.key(), state.leader())
                        .filter(leader -> leader.logEndOffset() == replica.highWatermark())
                        .isPresent());
    }

    private boolean everyReplica(long sinceNanos, BiPredicate<Sample.Partition, Sample.Partition> test) {
        for (int key = 0; key < keys; key++) {
            Optional<Sample.Partition> state = state(key);
            if (state.isEmpty()) {
                return false;
            }
            for (int broker : state.get().replicas()) {
                Sample sample = latest.get(broker);
                if (sample == null
                        || sample.timeNanos() < sinceNanos
                        || sample.partition(key)
                                .filter(replica -> test.test(state.get(), replica))
                                .isEmpty()) {
                    return false;
                }
            }
        }
        return true;
    }
}
