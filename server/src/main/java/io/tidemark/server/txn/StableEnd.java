package io.tidemark.server.txn;

import io.tidemark.model.TopicPartition;
import io.tidemark.replication.partition.PartitionView;
import java.util.Optional;

/** Each transaction that a partition's leader knows, and that begins below the last stable offset, has a marker below the high watermark. */
public record StableEnd(TopicPartition partition, long lastStableOffset, long highWatermark) {
    /**
     * Empty for a follower. Empty too if the last stable offset is the log start offset, because an open transaction may then begin below it.
     *
     * @param logStartOffset read after the view
     */
    public static Optional<StableEnd> of(TopicPartition partition, PartitionView view, long logStartOffset) {
        return view.role() == PartitionView.Role.LEADER && view.lastStableOffset() > logStartOffset
                ? Optional.of(new StableEnd(partition, view.lastStableOffset(), view.highWatermark()))
                : Optional.empty();
    }

    /** Whether the leader does not know a transaction that a follower with this high watermark still has open. */
    boolean lacks(long firstOffset, long followerHighWatermark) {
        return firstOffset < lastStableOffset && followerHighWatermark >= highWatermark;
    }
}
