package io.tidemark.bench.pauses;

import java.util.concurrent.TimeUnit;
import org.HdrHistogram.Histogram;

/** How long appends took. For one thread. */
final class Latencies {
    private static final long LONGEST_NS = TimeUnit.MINUTES.toNanos(2);
    private static final int DIGITS = 3;
    private static final double NS_PER_MS = 1e6;

    private final Histogram fromDue = new Histogram(LONGEST_NS, DIGITS);
    private final Histogram inCall = new Histogram(LONGEST_NS, DIGITS);
    private final Histogram queued = new Histogram(LONGEST_NS, DIGITS);

    /** When the last append would have ended, had none begun later than it had to. */
    private long freeNs = Long.MIN_VALUE;

    /** An append, after those that were due before it; all by one clock. */
    void record(long dueNs, long startNs, long endNs) {
        freeNs = Math.max(freeNs, dueNs) + (endNs - startNs);
        fromDue.recordValue(bounded(endNs - dueNs));
        inCall.recordValue(bounded(endNs - startNs));
        queued.recordValue(bounded(freeNs - dueNs));
    }

    private static long bounded(long ns) {
        return Math.min(LONGEST_NS, Math.max(0, ns));
    }

    /** Adds what others took. */
    void add(Latencies other) {
        fromDue.add(other.fromDue);
        inCall.add(other.inCall);
        queued.add(other.queued);
    }

    long count() {
        return fromDue.getTotalCount();
    }

    /** From when it was due, what so many percent did not exceed. */
    double fromDueMs(double percent) {
        return fromDue.getValueAtPercentile(percent) / NS_PER_MS;
    }

    /** The call and its wait behind slow calls, without the time that the thread took to wake up. */
    double queuedMs(double percent) {
        return queued.getValueAtPercentile(percent) / NS_PER_MS;
    }

    /** Of the call alone. */
    double inCallMs(double percent) {
        return inCall.getValueAtPercentile(percent) / NS_PER_MS;
    }
}
