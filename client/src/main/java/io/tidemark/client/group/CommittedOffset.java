package io.tidemark.client.group;

/**
 * The offset at which a group resumes reading a partition.
 *
 * @param topicId the id of the topic that the offset belongs to; in a commit, empty means the current topic of that
 *     name
 * @param offset the offset of the next record to read
 * @param leaderEpoch the leader epoch of the last record read; -1 if unknown
 * @param commitTimeMs the commit time in milliseconds since 1970; ignored in a commit
 * @param link the link that copies it from another cluster; empty for the group's own; ignored in a commit
 */
public record CommittedOffset(
        String topicId, long offset, int leaderEpoch, String metadata, long commitTimeMs, String link) {
    /** The group's own. */
    public CommittedOffset(String topicId, long offset, int leaderEpoch, String metadata, long commitTimeMs) {
        this(topicId, offset, leaderEpoch, metadata, commitTimeMs, "");
    }

    /** An offset to commit, without metadata. */
    public static CommittedOffset of(String topicId, long offset, int leaderEpoch) {
        return new CommittedOffset(topicId, offset, leaderEpoch, "", 0);
    }
}
