package io.tidemark.core.log;

import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;

/**
 * A limit on something that all logs of a broker keep on the heap. Thread-safe.
 *
 * <p>No log takes anything from another, which would need the other's lock: a log that may not grow makes room in itself. From three
 * quarters of the limit on, logs above the average stop growing, which leaves the rest to the smaller ones. At the limit all do,
 * except for a minimum that a log needs to work. So the total is at most the limit plus that minimum for each log.
 */
public final class SharedLimit {
    private final long limit;
    private final int minPerLog;
    private final int maxPerLog;
    private final AtomicLong used = new AtomicLong();
    private final AtomicInteger holders = new AtomicInteger();
    private final AtomicLong hits = new AtomicLong();

    SharedLimit(long limit, int minPerLog, int maxPerLog) {
        this.limit = limit;
        this.minPerLog = minPerLog;
        this.maxPerLog = maxPerLog;
    }

    public long limit() {
        return limit;
    }

    /** The sum over all open logs. */
    public long used() {
        return used.get();
    }

    /** How often a log could not grow. */
    public long hits() {
        return hits.get();
    }

    Share newShare() {
        return new Share();
    }

    /** One log's part. Guarded by the log's lock. */
    final class Share {
        private long size;

        private Share() {}

        /** Records what the log holds now; 0 when it is closed. */
        void set(long now) {
            if (now == size) {
                return;
            }
            if (size == 0 || now == 0) {
                holders.addAndGet(now == 0 ? -1 : 1);
            }
            used.addAndGet(now - size);
            size = now;
        }

        /** Whether a log that holds {@code now} may hold more. */
        boolean mayGrowFrom(long now) {
            if (now < minPerLog) {
                return true;
            }
            long total = used.get() - size + now;
            boolean belowAverage = now * holders.get() < total;
            return now < maxPerLog && total < (belowAverage ? limit : limit / 4 * 3);
        }

        /** Counts that the limit had an effect. */
        void hit() {
            hits.incrementAndGet();
        }
    }
}
