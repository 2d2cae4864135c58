package io.tidemark.model;

import java.util.List;

/**
 * The reassignment state of one partition: its adding and removing replicas. It is part of the partition's state, so it changes in the same write as the
 * replicas, and a throttle cannot outlive its move.
 *
 * @param adding replicas that are not of the origin; they stand last in the list of replicas
 * @param removing replicas that are not of the target
 * @param bytesPerSecond at which adding replicas copy while they are not in sync; or {@link ReassignmentSpec#UNTHROTTLED}, or
 *     {@link #PAUSED}
 * @param deleting former replicas that are to delete their copies, each until it has confirmed that or is added again
 */
public record Movement(List<Integer> adding, List<Integer> removing, long bytesPerSecond, List<Integer> deleting) {
    /** The rate of a hard pause. */
    public static final long PAUSED = -1;

    /** Of a partition at rest. */
    public static final Movement NONE = new Movement(List.of(), List.of(), ReassignmentSpec.UNTHROTTLED, List.of());

    public Movement {
        adding = List.copyOf(adding);
        removing = List.copyOf(removing);
        deleting = List.copyOf(deleting);
    }

    /** Whether the partition is between its origin and its target. */
    public boolean isUnderWay() {
        return !adding.isEmpty() || !removing.isEmpty();
    }

    /** The same at another rate. */
    public Movement withRate(long rate) {
        return new Movement(adding, removing, rate, deleting);
    }

    /** The same with other copies to be deleted. */
    public Movement withDeleting(List<Integer> brokers) {
        return new Movement(adding, removing, bytesPerSecond, brokers);
    }
}
