package io.tidemark.replication.partition;

import io.tidemark.model.MirrorState;

/**
 * Where a partition's records come from, and what follows from that for its leader. The controller changes it only together with the
 * leader epoch, so it holds for a whole role.
 */
enum LeaderMode {
    /** The partition has never been a mirror: all its records are from this cluster's producers. */
    OWN,
    /** The log follows a partition of another cluster, with that partition's offsets and epochs. */
    MIRROR,
    /** The partition was a mirror, and now takes writes behind the copied batches. */
    SWITCHED;

    static LeaderMode of(MirrorState mirror) {
        if (mirror.isMirror()) {
            return MIRROR;
        }
        return mirror.isSwitched() ? SWITCHED : OWN;
    }

    /** Whether the leader begins its epoch in the log. A mirror's log has only the source's epochs. */
    boolean opensEpoch() {
        return this != MIRROR;
    }

    /** Whether the leader takes this cluster's produces, markers and trims (M2). */
    boolean takesWrites() {
        return this != MIRROR;
    }

    /** Whether a follower's fetch that has diverged may stop diverging, so that {@link LateFetches} must screen the later ones. */
    boolean screensLateFetches() {
        return this == MIRROR;
    }

    /** Whether a new leader aborts the {@link CopiedTransactions} (M4). */
    boolean abortsCopiedTransactions() {
        return this == SWITCHED;
    }

    /** Whether the log may hold batches of another cluster. */
    boolean hasCopies() {
        return this != OWN;
    }

    /**
     * Whether an end at the offset is given the epoch before it (M7). The next batch may be a copy, or, until the leader has committed one
     * of its own, an earlier leader's that wins the next election.
     */
    boolean mayPrecedeLowerEpoch(long offset, long epochStartOffset) {
        return switch (this) {
            case OWN -> false;
            case MIRROR -> true;
            case SWITCHED -> offset <= epochStartOffset;
        };
    }
}
