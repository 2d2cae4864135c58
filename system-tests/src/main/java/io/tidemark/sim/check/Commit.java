package io.tidemark.sim.check;

import io.tidemark.model.PartitionState;

/**
 * A replica shows its batches below a high watermark as committed.
 *
 * @param confirmed the state that it had adopted then
 */
record Commit(ReplicaMirror replica, PartitionState confirmed, long highWatermark, boolean isLeader) {}
