package io.tidemark.model;

/**
 * A failed shutdown safety check: a reason not to stop a broker now.
 *
 * @param subject the partition as {@code topic/number}, or the other broker's id
 * @param text for a person
 */
public record StopObstacle(Kind kind, String subject, String text) {
    /** Causes before their consequences. */
    public enum Kind {
        BROKER_DOWN,
        BROKER_DRAINED,
        /** Another broker has replicas that are not in sync. */
        BROKER_RECOVERING,
        /** The partition would have no leader. */
        LAST_IN_SYNC,
        /** The partition would refuse acks=all. */
        UNDER_MIN_ISR,
        /** A reassignment is about to give the partition another leader. */
        SWITCHING_LEADER,
        /** Another broker is kept out of in-sync sets as slow. Waiting does not help: a drain of the broker to stop brings it back. */
        BROKER_SLOW
    }
}
