package io.tidemark.server.autopilot;

import io.tidemark.client.net.Metadata;
import io.tidemark.client.reassign.ClusterLayout;
import io.tidemark.model.BrokerReplicas;
import io.tidemark.model.TopicId;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** What the next reading of a partition is compared with. A whole reading is too large to keep beside the next. Immutable. */
final class Sighting {
    /** A counter that the broker did not report in the role that the controller gave it. */
    private static final long UNKNOWN = -1;

    private final TopicId topicId;
    private final int leaderEpoch;
    private final List<Integer> replicas;
    private final long endPosition;

    /** In the order of {@link #replicas}. */
    private final long[] readBytes;

    /** The sizes of the replicas that are being added. */
    private final Map<Integer, Long> copied;

    Sighting(ClusterLayout.Partition partition) {
        Metadata.Partition state = partition.state();
        topicId = partition.topicId();
        leaderEpoch = state.leaderEpoch();
        replicas = state.replicas();
        endPosition = endPosition(partition);
        readBytes = new long[replicas.size()];
        Arrays.setAll(readBytes, index -> readBytes(partition, state.replicas().get(index)));
        copied = state.adding().isEmpty()
                ? Collections.emptyMap()
                : state.adding().stream().collect(Collectors.toMap(id -> id, id -> DiskSpace.sizeOn(partition, id)));
    }

    /** False if its topic was deleted since, also if it was created again. */
    boolean isOf(ClusterLayout.@Nullable Partition now) {
        return now != null && now.topicId().equals(topicId);
    }

    /** Counters compare only within one leader epoch. */
    boolean hasLeaderOf(ClusterLayout.Partition now) {
        return now.state().leaderEpoch() == leaderEpoch;
    }

    boolean hasReplicasOf(ClusterLayout.Partition now) {
        return now.state().replicas().equals(replicas);
    }

    /** Negative if it cannot be told. */
    long appendedUntil(ClusterLayout.Partition now) {
        return endPosition == UNKNOWN ? UNKNOWN : endPosition(now) - endPosition;
    }

    /** Negative if it cannot be told. */
    long readUntil(ClusterLayout.Partition now, int broker) {
        int index = replicas.indexOf(broker);
        return index < 0 || readBytes[index] == UNKNOWN ? UNKNOWN : readBytes(now, broker) - readBytes[index];
    }

    /** What a move has brought to the broker since. */
    long copiedUntil(ClusterLayout.Partition now, int broker) {
        return replicas.contains(broker) && !copied.containsKey(broker)
                ? 0
                : DiskSpace.sizeOn(now, broker) - copied.getOrDefault(broker, 0L);
    }

    private static long endPosition(ClusterLayout.Partition partition) {
        return partition.leaderCopy().map(BrokerReplicas.Replica::endPosition).orElse(UNKNOWN);
    }

    private static long readBytes(ClusterLayout.Partition partition, int broker) {
        BrokerReplicas.Replica copy = partition.copies().get(broker);
        BrokerReplicas.Role role =
                broker == partition.state().leader() ? BrokerReplicas.Role.LEADER : BrokerReplicas.Role.FOLLOWER;
        return copy != null && copy.role() == role ? copy.readBytes() : UNKNOWN;
    }
}
