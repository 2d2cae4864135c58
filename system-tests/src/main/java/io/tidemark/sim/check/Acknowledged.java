package io.tidemark.sim.check;

import io.tidemark.model.PartitionState;
import io.tidemark.model.TopicPartition;
import org.jspecify.annotations.Nullable;

/**
 * A broker answered acks=all with success for one record.
 *
 * @param confirmed the state that the broker had adopted when it answered; null if it had none
 * @param atArrival its state when the request arrived; null unless the response may have waited for other partitions
 */
record Acknowledged(
        int brokerId,
        TopicPartition partition,
        long offset,
        String value,
        @Nullable PartitionState confirmed,
        @Nullable PartitionState atArrival) {

    boolean isFor(TopicPartition other, long otherOffset, String otherValue) {
        return partition.equals(other) && offset == otherOffset && value.equals(otherValue);
    }

    boolean isOverruledIn(Accountable committed) {
        return confirmed != null && committed.isOverruled(confirmed.leaderEpoch());
    }
}
