package io.tidemark.model;

import org.jspecify.annotations.Nullable;

/** One partition of one topic; {@code partition} is at least 0. Ordered by topic, then partition. */
public record TopicPartition(String topic, int partition) implements Comparable<TopicPartition> {

    public TopicPartition {
        if (topic.isEmpty() || partition < 0) {
            throw new IllegalArgumentException("not a partition: " + topic + "-" + partition);
        }
    }

    @Override
    public int compareTo(TopicPartition other) {
        return topic.equals(other.topic) ? Integer.compare(partition, other.partition) : topic.compareTo(other.topic);
    }

    // The generated methods give the same results through method handles, which are slow unless fully inlined.
    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof TopicPartition that && partition == that.partition && topic.equals(that.topic);
    }

    @Override
    public int hashCode() {
        return 31 * topic.hashCode() + partition;
    }

    /** {@code topic-partition}, which is also the name of the partition's directory. */
    @Override
    public String toString() {
        return topic + "-" + partition;
    }
}
