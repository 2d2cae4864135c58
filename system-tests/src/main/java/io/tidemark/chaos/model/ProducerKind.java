package io.tidemark.chaos.model;

/** The producers of a workload. Each writes to all partitions of its topic. */
public enum ProducerKind {
    /** acks=all, idempotent. */
    IDEMPOTENT,
    /** acks=all, idempotent, compressed, with keys, to the compacted topic. */
    KEYED,
    /** acks=all without idempotence. */
    PLAIN,
    /** acks=1. */
    ACKS_LEADER,
    /** acks=0. */
    ACKS_NONE;

    /** The topic that it writes to. */
    public String topic() {
        return this == KEYED ? WorkloadPlan.KEYED : WorkloadPlan.EVENTS;
    }
}
