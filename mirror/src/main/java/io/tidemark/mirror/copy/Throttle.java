package io.tidemark.mirror.copy;

import io.tidemark.replication.internal.TokenBucket;
import org.jspecify.annotations.Nullable;

/** The rate of one link on one broker, which its lanes share. Thread-safe. */
final class Throttle {
    private @Nullable TokenBucket bucket;

    /**
     * How many bytes a fetch may ask for now; 0 if it has to wait.
     *
     * @param bytesPerSecond the link's limit; 0 for none
     */
    synchronized int allowance(long bytesPerSecond, long nowNs) {
        if (bytesPerSecond <= 0) {
            bucket = null;
            return Integer.MAX_VALUE;
        }
        if (bucket == null) {
            bucket = new TokenBucket(bytesPerSecond, nowNs);
        } else if (bucket.bytesPerSecond() != bytesPerSecond) {
            bucket.rate(bytesPerSecond, nowNs);
        }
        return bucket.isOpen(nowNs, 0) ? bucket.chunkBytes() : 0;
    }

    synchronized void take(long bytes, long nowNs) {
        if (bucket != null && bytes > 0) {
            bucket.take(bytes, nowNs);
        }
    }
}
