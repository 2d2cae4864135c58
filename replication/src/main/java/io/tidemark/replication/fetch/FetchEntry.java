package io.tidemark.replication.fetch;

import io.tidemark.model.TopicId;
import io.tidemark.model.TopicPartition;

/**
 * One partition's part of a follower's fetch.
 *
 * @param currentLeaderEpoch of the follower's role
 * @param fetchOffset its log end offset: it proves that the follower has everything below
 * @param lastFetchedEpoch epoch of its last batch, also of one that retention has taken; -1 if it knows of none
 * @param maxBytes of records, but for a first batch that is larger; or {@link #NO_RECORDS}
 * @param flushedOffset its log is on disk below this. A change of this alone does not make the follower send the entry again
 */
public record FetchEntry(
        TopicId topicId,
        TopicPartition partition,
        int currentLeaderEpoch,
        long fetchOffset,
        int lastFetchedEpoch,
        long followerLogStart,
        int maxBytes,
        long flushedOffset) {
    /** The limit of a follower whose disk is nearly full. */
    public static final int NO_RECORDS = 0;

    /** Of a follower that reports nothing as flushed. */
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
                        offset);
    }

    /** If not, the fetch only exchanges log starts, so that trimming frees the follower's disk; it does not keep it in sync. */
    public boolean wantsRecords() {
        return maxBytes != NO_RECORDS;
    }
}
