package io.tidemark.client.group;

import io.tidemark.model.TopicPartition;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.SortedMap;
import java.util.SortedSet;
import org.jspecify.annotations.Nullable;

/**
 * A heartbeat of KIP-848. It always carries the whole state of the member, so it can be repeated after a lost response.
 *
 * @param subscription null when leaving
 * @param sequence counts the member's heartbeats from 1; 0 in one that is sent for another member
 */
record Heartbeat(
        GroupMember.Settings settings,
        String memberId,
        int epoch,
        @Nullable Subscription subscription,
        SortedSet<PartitionId> owned,
        long sequence) {
    static final int JOIN = 0;
    static final int LEAVE = -1;
    static final int LEAVE_TEMPORARILY = -2;

    /** @param pattern empty for none */
    record Subscription(List<String> topics, String pattern) {}

    record PartitionId(String topicId, int partition) implements Comparable<PartitionId> {
        private static final Comparator<PartitionId> ORDER =
                Comparator.comparing(PartitionId::topicId).thenComparingInt(PartitionId::partition);

        @Override
        public int compareTo(PartitionId other) {
            return ORDER.compare(this, other);
        }
    }

    /** @param assignment null if unchanged */
    record Response(
            int epoch,
            Duration interval,
            Duration sessionTimeout,
            @Nullable Assignment assignment) {}

    /** @param names of those partitions whose topic the coordinator could name */
    record Assignment(SortedSet<PartitionId> partitions, SortedMap<PartitionId, TopicPartition> names) {}
}
