package io.tidemark.chaos.model;

/**
 * What a run is held to.
 *
 * @param recoveryMs how long after the final heal every partition must be fully in sync and writable
 */
public record Promises(Durability durability, long recoveryMs, Minimum minimum) {
    /** Nothing acknowledged with acks=all is lost, and the cluster recovers within 90 s. */
    public static final Promises STANDARD = new Promises(Durability.ACKS_ALL, 90_000, Minimum.STANDARD);

    /** Which records must survive. */
    public enum Durability {
        /** Those acknowledged with acks=all, and those that anybody read. */
        ACKS_ALL,
        /** Also those acknowledged with acks=1. Tidemark does not promise this; a run can show why. */
        ACKS_LEADER,
        /** The faults exceed what the settings survive: loss and its consequences are reported and allowed. */
        MAY_LOSE
    }

    /** How much must have happened in a run; with less it is inconclusive. */
    public record Minimum(int faultsPerMinute, long acknowledgedRecords, int leaderChangesPerMinute) {
        /** One fault per 15 s, 10,000 acknowledged records, one leader change a minute. */
        public static final Minimum STANDARD = new Minimum(4, 10_000, 1);

        /** For a scenario that shows one particular thing. */
        public static final Minimum NONE = new Minimum(0, 0, 0);
    }

    /** The same with another durability. */
    public Promises with(Durability other) {
        return new Promises(other, recoveryMs, minimum);
    }

    /** The same with another minimum. */
    public Promises with(Minimum other) {
        return new Promises(durability, recoveryMs, other);
    }
}
