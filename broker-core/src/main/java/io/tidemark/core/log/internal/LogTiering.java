package io.tidemark.core.log.internal;

import io.tidemark.core.config.LogConfig;
import io.tidemark.core.log.Log;
import io.tidemark.core.log.LogEnd;
import io.tidemark.core.log.segment.LogTime;
import java.nio.ByteBuffer;

/** What tiered storage needs of a {@link Log}. Thread-safe; fails as the log does. */
public interface LogTiering {
    /** A bound that says that the tier has no parts. Retention is then local if uploads are disabled. */
    long EMPTY_TIER = -1;

    /** A bound that says that there is no tier, whatever the settings are. Retention is then local. */
    long NO_TIER = -2;

    /** The settings that the log runs with. */
    LogConfig config();

    /**
     * Sets the offset below which a tiered log's segments are evicted by its local retention; 0 until then. A tiered log deletes nothing
     * else, except what lies below its start offset. A volatile write.
     */
    void evictBelow(long bound);

    /** Whether to evict without regard to the local retention, because the disk is nearly full. A volatile write. */
    void evictAtOnce(boolean isUrgent);

    /**
     * Where the log would start if the whole retention were applied to its segments; 0 if that would delete none. Changes nothing, and may
     * read the disk.
     *
     * @param goneBelow the records below it are deleted or past retention. Those from there to the local start are of an unknown age
     */
    long retainedFrom(long goneBelow, LogTime now);

    /**
     * As {@link Log#truncateFullyAndStartAt}, with the point's last epoch and producer states, which are durable when this returns. A crash
     * before that leaves a prefix of the old log, or an empty log without a last epoch.
     */
    LogEnd restartAt(RestartPoint point);

    /** As the leader, appends a marker for each of the point's transactions that is still open here. */
    void endTransactions(RestartPoint point, long wallMs, int leaderEpoch);

    /** @param encoded as {@link RestartPoint#producers} */
    ProducerHistory producersFrom(ByteBuffer encoded);
}
