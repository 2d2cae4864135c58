package io.tidemark.replication.partition;

import io.tidemark.model.Isolation;
import io.tidemark.model.PartitionState;

/**
 * What waiters compare their numbers with: published as one volatile reference after each step, read without a lock.
 *
 * @param role of this replica now
 * @param leaderEpoch of the role; -1 without one
 * @param leader broker id of the leader, or {@link PartitionState#NO_LEADER}
 * @param highWatermark first offset that consumers may not read
 * @param highWatermarkPosition its position, which follows it always; -1 without a role, and in a follower before its first append
 * @param gateOpen whether |members confirmed and not proposed for removal| is at least the effective min ISR; false unless
 *     this is the leader
 * @param truncations of the log when this was published
 * @param lastStableOffset first offset that READ_COMMITTED may not read: the start of the oldest transaction without a marker below the high
 *     watermark, else the high watermark. Not below the log start offset at the time when this was published
 * @param lastStablePosition its position, or a lower one if the start of that transaction is deleted; -1 if that of the high watermark is
 */
public record PartitionView(
        Role role,
        int leaderEpoch,
        int leader,
        long highWatermark,
        long highWatermarkPosition,
        boolean gateOpen,
        long truncations,
        long lastStableOffset,
        long lastStablePosition) {
    /** What a replica does. */
    public enum Role {
        LEADER,
        FOLLOWER,
        /** Stopped, or not told what to do yet. */
        NONE
    }

    /** Without an open transaction. */
    public PartitionView(
            Role role,
            int leaderEpoch,
            int leader,
            long highWatermark,
            long highWatermarkPosition,
            boolean gateOpen,
            long truncations) {
        this(
                role,
                leaderEpoch,
                leader,
                highWatermark,
                highWatermarkPosition,
                gateOpen,
                truncations,
                highWatermark,
                highWatermarkPosition);
    }

    /** The first offset that a consumer may not read. */
    public long endOffset(Isolation isolation) {
        return isolation == Isolation.READ_COMMITTED ? lastStableOffset : highWatermark;
    }

    /** The position of {@link #endOffset}. */
    public long endPosition(Isolation isolation) {
        return isolation == Isolation.READ_COMMITTED ? lastStablePosition : highWatermarkPosition;
    }

    /** The last stable offset for a later log start offset: retention moves that without publishing a view. */
    public long lastStableOffsetFrom(long logStartOffset) {
        return Math.min(highWatermark, Math.max(lastStableOffset, logStartOffset));
    }

    /**
     * Whether every consumer may read this replica, and look up offsets in it. A follower serves only some reads
     * ({@link ConsumerReads#serves}).
     */
    public boolean servesConsumers() {
        return role == Role.LEADER;
    }

    /** Whether {@link #servesConsumers} still holds for a read that began in {@code epoch}. */
    public boolean servesConsumersIn(int epoch) {
        return servesConsumers() && leaderEpoch == epoch;
    }

    /** Whether this is the leader in {@code epoch}. */
    public boolean leadsIn(int epoch) {
        return role == Role.LEADER && leaderEpoch == epoch;
    }
}
