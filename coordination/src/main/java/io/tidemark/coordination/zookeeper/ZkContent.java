package io.tidemark.coordination.zookeeper;

import io.tidemark.coordination.internal.ReassignmentNote;
import io.tidemark.model.BrokerRegistration;
import io.tidemark.model.ClusterUpdate.DeletedTopic;
import io.tidemark.model.DailyWindow;
import io.tidemark.model.Endpoint;
import io.tidemark.model.ReassignmentStatus;
import io.tidemark.model.TopicId;
import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/** Contents of nodes that have no record in {@code io.tidemark.model}. {@link ZkCodec} reads and writes them. */
public final class ZkContent {
    private ZkContent() {}

    /** {@code /controller}: the broker that controls, under which epoch. */
    public record Controller(int brokerId, Endpoint peer, int controllerEpoch) {}

    /** {@code /admin/deletions/<topic id>}: a deleted topic, and the brokers that have not confirmed the deletion. */
    public record Deletion(DeletedTopic topic, List<Integer> brokers) {}

    /**
     * {@code /brokers/incarnations/<id>}: what makes an ISR entry valid (I11).
     *
     * @param incarnation counts the broker's lives whose logs may differ from those before
     * @param registration the one that was last taken account of: its epoch and directories decide whether the next
     *     keeps the incarnation, its address is where a vanished broker is asked who it is
     */
    public record Incarnation(long incarnation, BrokerRegistration registration) {}

    /**
     * {@code /topics/<topic>}: identity and assignment by partition number.
     *
     * @param replicas where each partition was placed; the list in its state node prevails. Empty in a node of storage format 3 that
     *     only counts its partitions
     * @param deleting whether the topic is on its way out
     * @param partitions how many there are; 0 while the topic is being created in several requests
     * @param staging whether nodes of further partitions are being written, which do not count yet
     */
    public record Topic(
            TopicId id, SortedMap<Integer, List<Integer>> replicas, boolean deleting, int partitions, boolean staging) {
        public Topic {
            replicas = copy(replicas);
        }

        /** A node that lists the replicas, which every release can read. */
        public Topic(TopicId id, SortedMap<Integer, List<Integer>> replicas, boolean deleting) {
            this(id, replicas, deleting, replicas.size(), false);
        }

        /** A topic at rest. */
        public static Topic of(TopicId id, SortedMap<Integer, List<Integer>> replicas) {
            return new Topic(id, replicas, false);
        }

        private static SortedMap<Integer, List<Integer>> copy(SortedMap<Integer, List<Integer>> lists) {
            SortedMap<Integer, List<Integer>> copy = new TreeMap<>();
            lists.forEach((partition, brokers) -> copy.put(partition, List.copyOf(brokers)));
            return Collections.unmodifiableSortedMap(copy);
        }
    }

    /** {@code /producer_id_block}: ids {@code firstId} to {@code nextId - 1} were handed to a broker last. */
    public record ProducerIdBlock(int brokerId, long firstId, long nextId) {}

    /** {@code /admin/reassignments/<id>}: all of a reassignment but its moves; {@code store.proto} explains the fields. */
    public record Reassignment(
            String owner,
            ReassignmentStatus.State state,
            long throttleBytesPerSecond,
            int batchSize,
            int movesPerBroker,
            DailyWindow window,
            long acceptedAtMs,
            long blockedSinceMs,
            long endNumber,
            int chunks,
            String marks,
            ReassignmentNote note) {
        /** An operator's, without the time of its end. */
        public Reassignment(
                String owner,
                ReassignmentStatus.State state,
                long throttleBytesPerSecond,
                int batchSize,
                int movesPerBroker,
                DailyWindow window,
                long acceptedAtMs,
                long blockedSinceMs,
                long endNumber,
                int chunks,
                String marks) {
            this(
                    owner,
                    state,
                    throttleBytesPerSecond,
                    batchSize,
                    movesPerBroker,
                    window,
                    acceptedAtMs,
                    blockedSinceMs,
                    endNumber,
                    chunks,
                    marks,
                    ReassignmentNote.NONE);
        }
    }
}
