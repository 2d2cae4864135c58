package io.tidemark.model;

/**
 * What came of an operator's election in one partition.
 *
 * @param leader afterwards, or {@link PartitionState#NO_LEADER}
 * @param detail for people; may be empty
 */
public record ElectionResult(TopicPartition partition, Outcome outcome, int leader, String detail) {
    /** How it went. */
    public enum Outcome {
        ELECTED,
        /** Replicas are asked how far their logs go. If one of them or the controller fails meanwhile nobody is elected. */
        BEGUN,
        NOT_NEEDED,
        IMPOSSIBLE
    }
}
