package io.tidemark.server.metadata;

import io.tidemark.model.ClusterUpdate;
import io.tidemark.model.PartitionState;
import io.tidemark.model.TopicId;
import io.tidemark.model.TopicPartition;
import io.tidemark.model.TopicState;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/**
 * A push that the metadata already shows, while the replicas and coordinators are still applying it. That takes seconds
 * if it creates hundreds of logs. Thread-safe.
 */
public final class PendingPush {
    /** No push is being applied. */
    public static final PendingPush NONE = new PendingPush();

    static {
        NONE.finish();
    }

    /** The partitions that this broker begins to lead, by topic. */
    private final Map<String, Set<Integer>> takenOver = new HashMap<>();

    private final Map<TopicId, String> names = new HashMap<>();
    private final CompletableFuture<Boolean> finished = new CompletableFuture<>();

    private PendingPush() {}

    /** The push of {@code update} to a broker that had the view {@code before}. */
    public PendingPush(int brokerId, ClusterView before, ClusterUpdate update) {
        for (TopicState topic : update.topics()) {
            for (PartitionState state : topic.partitions().values()) {
                TopicPartition partition = state.partition();
                if (state.leader() == brokerId && !isSameLeadership(before.partition(partition), state)) {
                    takenOver
                            .computeIfAbsent(topic.name(), name -> new HashSet<>())
                            .add(partition.partition());
                    names.put(topic.id(), topic.name());
                }
            }
        }
    }

    private static boolean isSameLeadership(Optional<PartitionState> before, PartitionState now) {
        return before.filter(old -> old.topicId().equals(now.topicId())
                        && old.leader() == now.leader()
                        && old.leaderEpoch() == now.leaderEpoch())
                .isPresent();
    }

    /** Whether this broker begins to lead any partition. */
    public boolean takesOverAny() {
        return !takenOver.isEmpty();
    }

    /** Whether it begins to lead a partition of the topic. */
    public boolean takesOver(String topic) {
        return takenOver.containsKey(topic);
    }

    public boolean takesOver(String topic, int partition) {
        return takenOver.getOrDefault(topic, Set.of()).contains(partition);
    }

    public boolean takesOver(TopicId topic, int partition) {
        String name = names.get(topic);
        return name != null && takesOver(name, partition);
    }

    /** Whether the push has been applied, or has failed. */
    public boolean isFinished() {
        return finished.isDone();
    }

    /** Runs the action once, at once if the push has finished. It must not block. */
    public void whenFinished(Runnable action) {
        var _ = finished.thenRun(action);
    }

    /** Marks the push as finished; called by the code that applies it. */
    public void finish() {
        finished.complete(true);
    }
}
