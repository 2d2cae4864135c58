package io.tidemark.client.admin;

/**
 * How far a queue is behind in a partition.
 *
 * @param lag its committed offset is {@link QueueProgress#startOffset}, and its records are the unfinished ones and those never delivered
 * @param counts known also if the partition has no leader
 */
public record QueueLag(PartitionLag lag, QueueCounts counts) {}
