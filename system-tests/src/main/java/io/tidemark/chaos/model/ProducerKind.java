package io.tidemark.chaos.model;

import io.tidemark.history.SendMode;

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
    ACKS_NONE,
    /** acks=all without idempotence or retries, so that a refusal is the outcome of the only attempt. Kafka's client only. */
    NO_RETRIES;

    /** What it is promised. */
    public SendMode mode() {
        return switch (this) {
            case IDEMPOTENT, KEYED -> SendMode.STRICT;
            case PLAIN, NO_RETRIES -> new SendMode(SendMode.Acks.ALL, SendMode.Idempotence.OFF);
            case ACKS_LEADER -> new SendMode(SendMode.Acks.LEADER, SendMode.Idempotence.OFF);
            case ACKS_NONE -> new SendMode(SendMode.Acks.NONE, SendMode.Idempotence.OFF);
        };
    }

    /** The topic that it writes to. */
    public String topic() {
        return this == KEYED ? WorkloadPlan.KEYED : WorkloadPlan.EVENTS;
    }
}
