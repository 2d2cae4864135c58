package io.tidemark.coordination.cluster;

import io.tidemark.model.PartitionMove;
import io.tidemark.model.PartitionState;
import java.nio.charset.StandardCharsets;
import java.util.EnumMap;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** How much of each {@link ClusterLimit} and of each broker's capacity is taken. */
public final class ClusterUsage {
    /** ZooKeeper puts its length in front of each name. */
    private static final int BYTES_PER_NAME = 4;

    private final Map<ClusterLimit, Count> used = new EnumMap<>(ClusterLimit.class);
    private final Count replicas = new Count();
    private final SortedMap<Integer, Count> replicasByBroker = new TreeMap<>();

    private static final class Count {
        private long value;
    }

    private ClusterUsage(ClusterDraft draft) {
        used.put(ClusterLimit.REPLICAS, replicas);
        count(draft.topicTable());
        // The nodes of a topic stay until its deletion is done.
        draft.deletions.now().keySet().forEach(this::countName);
        draft.policy().configs().values().forEach(overrides -> add(ClusterLimit.BROKER_OVERRIDES, overrides.size()));
        add(ClusterLimit.LINKS, draft.links().size());
        draft.links().values().forEach(each -> add(ClusterLimit.LINK_BYTES, LinkChange.bytes(each.link())));
        for (Reassignment each : draft.reassignments.now().values()) {
            if (!each.state().hasEnded()) {
                add(ClusterLimit.REASSIGNMENTS, each.isAutopilots() ? 0 : 1);
                add(
                        ClusterLimit.REASSIGNMENT_MOVES,
                        each.isAutopilots() ? 0 : each.marks().size());
                each.openMoves().forEach(move -> countPromised(move, draft.partition(move.partition())));
            }
        }
    }

    /** Of a controller's state. */
    public static ClusterUsage of(ClusterState state) {
        return of(new ClusterDraft(state));
    }

    /** Of a decision that has changed no partition yet. */
    static ClusterUsage of(ClusterDraft draft) {
        return new ClusterUsage(draft);
    }

    /** In the unit of the limit. */
    public long used(ClusterLimit limit) {
        return used.getOrDefault(limit, new Count()).value;
    }

    /** Replicas that are assigned to the broker, or that running reassignments will bring it. */
    int replicasOn(int brokerId) {
        return (int) replicasByBroker.getOrDefault(brokerId, new Count()).value;
    }

    /** Why so much more does not fit, if it does not. */
    Optional<String> excess(ClusterLimit limit, long added) {
        return limit.excess(used(limit), added);
    }

    /** What a legal name, which is ASCII, counts towards {@link ClusterLimit#TOPIC_NAME_BYTES}. */
    static int nameBytes(String name) {
        return BYTES_PER_NAME + name.length();
    }

    /** What overrides count towards {@link ClusterLimit#TOPIC_OVERRIDE_BYTES}. */
    static long overrideBytes(SortedMap<String, String> configs) {
        long bytes = 0;
        for (Map.Entry<String, String> entry : configs.entrySet()) {
            bytes += entry.getKey().length() + entry.getValue().getBytes(StandardCharsets.UTF_8).length;
        }
        return bytes;
    }

    private void count(TopicTable topics) {
        add(ClusterLimit.TOPICS, topics.byName().size());
        add(ClusterLimit.TOPIC_NAME_BYTES, topics.nameBytes());
        add(ClusterLimit.TOPIC_OVERRIDE_BYTES, topics.overrideBytes());
        add(ClusterLimit.PARTITIONS, topics.partitions());
        add(ClusterLimit.MIRROR_PARTITIONS, topics.mirrorPartitions());
        topics.replicasByBroker().forEach(this::countReplicas);
    }

    private void countName(String name) {
        add(ClusterLimit.TOPICS, 1);
        add(ClusterLimit.TOPIC_NAME_BYTES, nameBytes(name));
    }

    /** A move that has begun shows in its partition's replicas; one that is queued does not. */
    private void countPromised(PartitionMove move, @Nullable PartitionState partition) {
        if (partition != null) {
            move.adding().stream().filter(id -> !partition.isReplica(id)).forEach(id -> countReplicas(id, 1));
        }
    }

    private void countReplicas(int brokerId, int count) {
        replicas.value += count;
        replicasByBroker.computeIfAbsent(brokerId, id -> new Count()).value += count;
    }

    private void add(ClusterLimit limit, long amount) {
        used.computeIfAbsent(limit, same -> new Count()).value += amount;
    }
}
