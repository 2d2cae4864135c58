package io.tidemark.chaos.model;

import java.util.Objects;

/**
 * One line of {@code tier.jsonl}.
 *
 * @param partition its name; empty if the event is about several
 * @param offset see the type; else -1
 * @param detail an error, or a record's number
 */
public record TierEvent(long timeNanos, TierType type, String partition, long offset, String detail) {
    /** Refuses a type that a file misspells. */
    public TierEvent {
        Objects.requireNonNull(type, "unknown type");
    }

    /** What happened. */
    public enum TierType {
        /** No broker has a segment below the offset. */
        EVICTED,
        /** A reader has gone from offset 0 of all tiered partitions of the workload to where they ended when it began. */
        REPLAYED,
        /** A poll of that reader failed. */
        REPLAY_FAILED,
        /** A record of the trimmed partition was acknowledged at the offset. */
        ACKNOWLEDGED,
        /** A trim up to the offset is about to be requested. */
        TRIMMING,
        /** It was acknowledged. */
        TRIMMED,
        /** A leader gave the offset as the log start. */
        LOG_START,
        /** The final read of the trimmed partition got a record. */
        READ,
        /** It went from the last log start to the high watermark. */
        AT_END,
        /** {@code tier verify} passed, and found no orphan. */
        VERIFIED,
        /** It reported damage. */
        DAMAGED
    }
}
