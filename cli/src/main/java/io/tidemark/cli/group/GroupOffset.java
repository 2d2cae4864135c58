package io.tidemark.cli.group;

import io.tidemark.model.TopicPartition;

/**
 * A committed offset with its partition.
 *
 * @param topicId empty if a file names none
 * @param commitTimeMs 0 until it is committed
 * @param link that copies it; empty for the group's own
 */
record GroupOffset(
        TopicPartition partition, String topicId, long offset, String metadata, long commitTimeMs, String link) {
    GroupOffset(TopicPartition partition, String topicId, long offset, String metadata, long commitTimeMs) {
        this(partition, topicId, offset, metadata, commitTimeMs, "");
    }
}
