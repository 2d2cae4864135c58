package io.tidemark.client.group;

/**
 * Where a group continues in a partition.
 *
 * @param topicId that the offset belongs to; in a commit, empty means the topic that has the name now
 * @param offset of the next record to read
 * @param leaderEpoch of the last record read; -1 if unknown
 * @param commitTimeMs since 1970; ignored in a commit
 */
public record CommittedOffset(String topicId, long offset, int leaderEpoch, String metadata, long commitTimeMs) {
    /** An offset to commit, without metadata. */
    public static CommittedOffset of(String topicId, long offset, int leaderEpoch) {
        return new CommittedOffset(topicId, offset, leaderEpoch, "", 0);
    }
}
