package io.tidemark.replication.throttle;

import io.tidemark.model.ClusterUpdate;
import io.tidemark.model.PartitionState;
import io.tidemark.model.TopicPartition;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * Sets a broker's throttle from the states that the controller pushes: for exactly the adding replicas out of sync that this
 * broker leads or holds. Where reassignments of different rates meet on a broker, the lowest rate holds for all
 * of them. One caller at a time.
 */
public final class PushedThrottle {
    private final int localBrokerId;
    private final ReplicationThrottle throttle;
    private final SortedMap<TopicPartition, PartitionState> throttled = new TreeMap<>();

    public PushedThrottle(int localBrokerId, ReplicationThrottle throttle) {
        this.localBrokerId = localBrokerId;
        this.throttle = throttle;
    }

    /** Takes over an update. To be called before the replicas do, so that no first fetch escapes the throttle. */
    public void apply(ClusterUpdate update, long nowNs) {
        SortedMap<TopicPartition, PartitionState> before = new TreeMap<>(throttled);
        if (update.full()) {
            throttled.clear();
        }
        update.deletedTopics()
                .forEach(topic ->
                        throttled.values().removeIf(state -> state.topicId().equals(topic.id())));
        update.topics().forEach(topic -> topic.partitions().values().forEach(this::take));
        if (throttled.equals(before)) {
            return;
        }
        SortedMap<TopicPartition, SortedSet<Integer>> followers = new TreeMap<>();
        throttled.forEach((partition, state) -> followers.put(partition, followers(state)));
        throttled.values().stream()
                .mapToLong(state -> state.movement().bytesPerSecond())
                .min()
                .ifPresentOrElse(rate -> throttle.limit(rate, new ThrottledReplicas(followers), nowNs), throttle::lift);
    }

    private void take(PartitionState state) {
        if (state.movement().bytesPerSecond() > 0 && !followers(state).isEmpty()) {
            throttled.put(state.partition(), state);
        } else {
            throttled.remove(state.partition());
        }
    }

    private SortedSet<Integer> followers(PartitionState state) {
        return state.replicas().stream()
                .filter(state::isCatchingUp)
                .filter(broker -> broker == localBrokerId || state.leader() == localBrokerId)
                .collect(Collectors.toCollection(TreeSet::new));
    }
}
