package io.tidemark.replication.partition;

/**
 * Keeps a fetch that one follower sent before it truncated from counting afterwards (I6). Pure.
 *
 * <p>Only a mirror needs this: its leader may copy the very batches that it has told the follower to give up, and the fetch then no
 * longer diverges. The requests of a session are in order, but one of an abandoned session can arrive at any time. So another session is
 * refused once; a follower that repeats the fetch in it has not abandoned it.
 */
final class LateFetches {
    /** The highest offset of a fetch that has diverged. */
    private long doubtedUpTo = -1;

    private long trustedSession;

    void onDiverging(long session, long fetchOffset) {
        doubtedUpTo = Math.max(doubtedUpTo, fetchOffset);
        trustedSession = session;
    }

    /** Whether a fetch that does not diverge may count. If not, its repetition in that session may. */
    boolean admit(long session, long fetchOffset) {
        boolean isDoubted = fetchOffset <= doubtedUpTo && session != trustedSession;
        trustedSession = session;
        return !isDoubted;
    }
}
