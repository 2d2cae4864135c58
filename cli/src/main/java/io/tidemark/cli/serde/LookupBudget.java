package io.tidemark.cli.serde;

import java.util.concurrent.TimeUnit;

/**
 * Limits what failed lookups cost. Each adds a penalty, which passes with time. Above one threshold records no longer wait for lookups;
 * above a second, no lookup starts. So while all fail, at most one starts each second, and none is waited for. Not thread-safe.
 */
final class LookupBudget {
    private static final long MIN_PENALTY_NS = TimeUnit.SECONDS.toNanos(1);
    private static final long WAIT_BELOW_NS = TimeUnit.SECONDS.toNanos(20);
    private static final long START_BELOW_NS = TimeUnit.SECONDS.toNanos(30);
    private static final long MAX_TOTAL_NS = TimeUnit.SECONDS.toNanos(35);

    /** Keeps the waits for a slow registry's failures to about a tenth of the time. */
    private static final int PENALTY_FACTOR = 10;

    private long clearAtNs;

    LookupBudget(long nowNs) {
        clearAtNs = nowNs;
    }

    boolean mayWait(long nowNs) {
        return total(nowNs) < WAIT_BELOW_NS;
    }

    boolean mayStart(long nowNs) {
        return total(nowNs) <= START_BELOW_NS;
    }

    void failed(long startNs, long nowNs) {
        long penaltyNs = Math.max(MIN_PENALTY_NS, PENALTY_FACTOR * (nowNs - startNs));
        clearAtNs = nowNs + Math.min(MAX_TOTAL_NS, total(nowNs) + penaltyNs);
    }

    void succeeded(long nowNs) {
        clearAtNs = nowNs;
    }

    private long total(long nowNs) {
        return Math.max(0, clearAtNs - nowNs);
    }
}
