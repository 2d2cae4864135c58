package io.tidemark.replication.fetch;

import io.tidemark.model.TopicId;
import io.tidemark.model.TopicPartition;
import org.jspecify.annotations.Nullable;

/**
 * One partition's part of a follower's fetch.
 *
 * @param currentLeaderEpoch the leader epoch in which the replica follows
 * @param fetchOffset the follower's log end offset, which acknowledges all records below it
 * @param lastFetchedEpoch the epoch of its last batch, even if retention has deleted that batch; -1 if unknown
 * @param maxBytes the size limit, which only the first batch may exceed; or {@link #NO_RECORDS}
 * @param flushedOffset the follower's log is on disk below this offset. A change of this field alone does not make the
 *     follower resend the entry
 * @param hasReaders consumers read the follower, so a new high watermark ends its fetch's wait. Resent like {@code flushedOffset}
 */
public record FetchEntry(
        TopicId topicId,
        TopicPartition partition,
        int currentLeaderEpoch,
        long fetchOffset,
        int lastFetchedEpoch,
        long followerLogStart,
        int maxBytes,
        long flushedOffset,
        boolean hasReaders) {
    /** The limit of a follower whose disk is nearly full. */
    public static final int NO_RECORDS = 0;

    /** An entry of a follower without readers. */
    public FetchEntry(
            TopicId topicId,
            TopicPartition partition,
            int currentLeaderEpoch,
            long fetchOffset,
            int lastFetchedEpoch,
            long followerLogStart,
            int maxBytes,
            long flushedOffset) {
        this(
                topicId,
                partition,
                currentLeaderEpoch,
                fetchOffset,
                lastFetchedEpoch,
                followerLogStart,
                maxBytes,
                flushedOffset,
                false);
    }

    /** An entry that reports nothing as flushed. */
    public FetchEntry(
            TopicId topicId,
            TopicPartition partition,
            int currentLeaderEpoch,
            long fetchOffset,
            int lastFetchedEpoch,
            long followerLogStart,
            int maxBytes) {
        this(topicId, partition, currentLeaderEpoch, fetchOffset, lastFetchedEpoch, followerLogStart, maxBytes, 0);
    }

    public FetchEntry withFlushedOffset(long offset) {
        return offset == flushedOffset
                ? this
                : new FetchEntry(
                        topicId,
                        partition,
                        currentLeaderEpoch,
                        fetchOffset,
                        lastFetchedEpoch,
                        followerLogStart,
                        maxBytes,
                        offset,
                        hasReaders);
    }

    public FetchEntry withReaders() {
        return new FetchEntry(
                topicId,
                partition,
                currentLeaderEpoch,
                fetchOffset,
                lastFetchedEpoch,
                followerLogStart,
                maxBytes,
                flushedOffset,
                true);
    }

    /**
     * Whether the follower asks for records. If not, the fetch only exchanges log start offsets, so that deleting
     * records frees the follower's disk; it does not keep the follower in sync.
     */
    public boolean wantsRecords() {
        return maxBytes != NO_RECORDS;
    }

    // Written out, because the generated methods use method handles, which are slow unless fully inlined.

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof FetchEntry that
                && topicId.equals(that.topicId)
                && partition.equals(that.partition)
                && currentLeaderEpoch == that.currentLeaderEpoch
                && fetchOffset == that.fetchOffset
                && lastFetchedEpoch == that.lastFetchedEpoch
                && followerLogStart == that.followerLogStart
                && maxBytes == that.maxBytes
                && flushedOffset == that.flushedOffset
                && hasReaders == that.hasReaders;
    }

    @Override
    public int hashCode() {
        return 31 * partition.hashCode() + Long.hashCode(fetchOffset);
    }
}
