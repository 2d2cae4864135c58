package io.tidemark.model;

/** What an operator does to a broker. To do the same again changes nothing. */
public enum BrokerAction {
    /** Moves its leaderships away, and keeps leaderships and new replicas off it. */
    DRAIN,
    /** Ends a drain, and gives it the partitions back of which it is the preferred leader and in sync. */
    UNDRAIN,
    /** Retires the id of a stopped broker that holds no replicas, for good. */
    REMOVE
}
