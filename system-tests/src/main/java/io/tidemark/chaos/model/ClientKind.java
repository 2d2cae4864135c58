package io.tidemark.chaos.model;

/** The library that a workload's producers and consumers use. */
public enum ClientKind {
    /** Tidemark's Java client, over gRPC. */
    NATIVE,
    /** Kafka's Java client, over the Kafka listener. */
    KAFKA
}
