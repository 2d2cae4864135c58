package io.tidemark.replication.internal.tier;

import io.tidemark.core.log.internal.RestartPoint;
import java.util.Optional;

/** What a replica needs of its tier in one term. Thread-safe; never blocks. */
public interface RemoteTier {
    TierReader reader();

    /** Whether this broker's calls to the store succeed. One volatile read. */
    boolean isStoreUp();

    /**
     * For a follower that its leader has sent to that tier end. The point may be that of an earlier call. Empty while it is being loaded:
     * ask again.
     */
    Optional<RestartPoint> takeRestartPoint(long tierEnd);
}
