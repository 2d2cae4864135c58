package io.tidemark.server.quota;

import io.tidemark.model.ClientUsage;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;

/** What one client has used lately. Thread-safe; a use takes no lock, but for one in each period. */
final class Usage {
    /** Rates are averages over one to two periods. */
    static final long PERIOD_NS = TimeUnit.SECONDS.toNanos(5);

    private static final double NS_PER_SECOND = TimeUnit.SECONDS.toNanos(1);

    private final LongAdder bytesIn = new LongAdder();
    private final LongAdder bytesOut = new LongAdder();
    private final LongAdder requests = new LongAdder();
    private final LongAdder handlingNs = new LongAdder();
    private volatile Totals newer;
    private volatile boolean isForgotten;

    // Guarded by this.
    private Totals older;
    private long throttledNs;
    private long throttledUntilNs;
    private final Map<String, Long> untilNsByReason = new TreeMap<>();

    private record Totals(long atNs, long bytesIn, long bytesOut, long requests, long handlingNs, long throttledNs) {}

    Usage(long nowNs) {
        throttledUntilNs = nowNs;
        newer = new Totals(nowNs, 0, 0, 0, 0, 0);
        older = newer;
    }

    void produced(long bytes, long nowNs) {
        advance(nowNs);
        bytesIn.add(bytes);
    }

    void fetched(long bytes, long nowNs) {
        advance(nowNs);
        bytesOut.add(bytes);
    }

    void handled(int count, long timeNs, long nowNs) {
        advance(nowNs);
        requests.add(count);
        handlingNs.add(timeNs);
    }

    /** The waits of several connections count once where they overlap. */
    synchronized void throttled(String reason, long waitNs, long nowNs) {
        long addedNs = waitNs - leftNs(nowNs);
        if (addedNs > 0) {
            throttledNs += addedNs;
            throttledUntilNs = nowNs + waitNs;
        }
        untilNsByReason.put(reason, nowNs + waitNs);
    }

    /** Forgets it if it has neither used anything nor waited for a period or two, and returns whether it is forgotten. */
    synchronized boolean forgetIfIdle(long nowNs) {
        isForgotten |= isIdle(nowNs);
        return isForgotten;
    }

    private boolean isIdle(long nowNs) {
        return nowNs - newer.atNs() >= 2 * PERIOD_NS && nowNs - throttledUntilNs >= PERIOD_NS;
    }

    /** If so, a connection that keeps it must ask the table again. */
    boolean isForgotten() {
        return isForgotten;
    }

    synchronized ClientUsage describe(ClientName client, long nowNs) {
        Totals now = totals(nowNs);
        // Without a floor, a client's first request would look like a high rate.
        double timeNs = Math.max(NS_PER_SECOND, (double) (nowNs - older.atNs()));
        return new ClientUsage(
                client.user(),
                client.host(),
                client.clientId(),
                (now.bytesIn() - older.bytesIn()) * NS_PER_SECOND / timeNs,
                (now.bytesOut() - older.bytesOut()) * NS_PER_SECOND / timeNs,
                (now.requests() - older.requests()) * NS_PER_SECOND / timeNs,
                (now.handlingNs() - older.handlingNs()) * 100.0 / timeNs,
                Math.min(100, (now.throttledNs() - older.throttledNs()) * 100.0 / timeNs),
                untilNsByReason.entrySet().stream()
                        .filter(entry -> entry.getValue() - older.atNs() > 0)
                        .map(Map.Entry::getKey)
                        .toList());
    }

    private void advance(long nowNs) {
        if (nowNs - newer.atNs() >= PERIOD_NS) {
            startPeriod(nowNs);
        }
    }

    private synchronized void startPeriod(long nowNs) {
        if (nowNs - newer.atNs() >= PERIOD_NS) {
            Totals now = totals(nowNs);
            older = isIdle(nowNs) ? now : newer;
            newer = now;
        }
    }

    private Totals totals(long nowNs) {
        return new Totals(
                nowNs, bytesIn.sum(), bytesOut.sum(), requests.sum(), handlingNs.sum(), throttledNs - leftNs(nowNs));
    }

    private long leftNs(long nowNs) {
        return Math.max(0, throttledUntilNs - nowNs);
    }
}
