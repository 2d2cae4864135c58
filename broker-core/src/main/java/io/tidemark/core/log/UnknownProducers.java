package io.tidemark.core.log;

/** Which batches a leader accepts from an idempotent producer that its log has no state for. The others get UNKNOWN_PRODUCER_ID. */
public enum UnknownProducers {
    /** Sequence 0, unless the producer's state was evicted: then the batch may be a retry. No batch is duplicated or reordered. */
    NEW_ONLY,

    /** Sequence 0, also after an eviction: a Kafka producer recovers by raising its epoch and keeps its id (KIP-360). */
    FROM_SEQUENCE_ZERO,

    /** Any sequence, as in Kafka. */
    ANY_SEQUENCE
}
