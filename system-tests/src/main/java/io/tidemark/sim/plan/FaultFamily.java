package io.tidemark.sim.plan;

import java.util.Locale;

/** What a fault is a fault of; runs can be held to some families. */
public enum FaultFamily {
    NETWORK,
    PROCESS,
    DISK,
    ZOOKEEPER,
    /** ZooKeeper goes back to a backup. With no other family, each plan is a {@link RestoreSequence}. */
    RESTORE,
    CLOCK,
    /** What operators ask for while all that goes on: no fault, but it moves leaders and minimums. */
    OPERATOR,
    /** Replicas that move meanwhile. */
    REASSIGNMENT,
    /** The object store of tiered topics. */
    STORE,
    /** The source of a mirror. */
    SOURCE,
    /** Bits that flip in sealed segments. */
    DAMAGE;

    /** As the command line has it. */
    public String text() {
        return name().toLowerCase(Locale.ROOT);
    }
}
