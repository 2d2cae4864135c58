package io.tidemark.groups;

/** Kafka's types of a group. */
public enum GroupType {
    CLASSIC,
    /** KIP-848. */
    CONSUMER,
    /** A queue. */
    SHARE
}
