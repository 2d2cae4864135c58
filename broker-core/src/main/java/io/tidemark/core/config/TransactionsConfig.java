package io.tidemark.core.config;

import java.time.Duration;

/**
 * The transaction coordinator and its topic; docs/configuration.md describes each value.
 *
 * @param maxMemoryBytes 0 if it follows from the heap
 */
public record TransactionsConfig(
        int topicPartitions,
        int topicReplicationFactor,
        int topicMinIsr,
        int topicSegmentBytes,
        int maxTimeoutMs,
        Duration idExpiration,
        long maxMemoryBytes) {}
