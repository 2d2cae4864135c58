package io.tidemark.sim.client;

import io.tidemark.model.PartitionState;
import io.tidemark.model.TopicPartition;
import org.jspecify.annotations.Nullable;

/** Hears what brokers promise to clients, at the moment in which they do, whether it reaches anybody or not. */
@FunctionalInterface
public interface AnswerObserver {
    /** Hears nothing. */
    AnswerObserver NONE = (brokerId, partition, offset, value, atArrival) -> {};

    /**
     * A broker says for acks=all that it has a record; also when it had it from an earlier attempt.
     *
     * @param atArrival the partition's state at that broker when the request arrived; null unless it has other partitions too
     */
    void acknowledging(
            int brokerId, TopicPartition partition, long offset, String value, @Nullable PartitionState atArrival);
}
