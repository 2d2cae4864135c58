package io.tidemark.model;

import java.util.SortedSet;

/**
 * What a coordinator knows of a transactional id.
 *
 * @param startTimeMs since 1970; -1 unless a transaction is open
 * @param partitions of the open transaction; empty in a listing
 */
public record TxnDescription(
        String transactionalId,
        TxnState state,
        ProducerIdAndEpoch producer,
        int timeoutMs,
        long startTimeMs,
        SortedSet<TopicPartition> partitions) {}
