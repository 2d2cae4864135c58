package io.tidemark.groups;

/** Kafka's states of a group. The two rebalance states are classic; assigning and reconciling belong to KIP-848. */
public enum GroupState {
    EMPTY,
    PREPARING_REBALANCE,
    COMPLETING_REBALANCE,
    ASSIGNING,
    RECONCILING,
    STABLE
}
