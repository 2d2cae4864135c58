package io.tidemark.model;

/** What an operator may do to a reassignment that has not ended. To do the same again changes nothing. */
public sealed interface ReassignmentAction {
    /** No further partition begins to move; those under way go on. */
    record Pause() implements ReassignmentAction {}

    /** As {@link Pause}, and replicas that are being added copy nothing. */
    record HardPause() implements ReassignmentAction {}

    /** Ends either pause. */
    record Resume() implements ReassignmentAction {}

    /** @param bytesPerSecond as {@link ReassignmentSpec#throttleBytesPerSecond} */
    record Throttle(long bytesPerSecond) implements ReassignmentAction {}

    /** Every partition that has not reached its target goes back to its origin. */
    record Cancel() implements ReassignmentAction {}

    /** One partition goes back to its origin; the others go on. */
    record CancelMove(TopicPartition partition) implements ReassignmentAction {}
}
