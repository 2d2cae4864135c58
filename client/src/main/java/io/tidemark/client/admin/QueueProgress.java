package io.tidemark.client.admin;

import io.tidemark.model.TopicPartition;

/**
 * How far a queue has come in a partition. Both offsets are -1 until a member's first fetch has decided where it starts.
 *
 * @param startOffset all records below it are finished
 * @param nextOffset the first that was never delivered
 */
public record QueueProgress(
        TopicPartition partition, String topicId, long startOffset, long nextOffset, QueueCounts counts) {}
