package io.tidemark.client.net;

import java.time.Duration;

/**
 * How often a client's overdue calls refresh its metadata, however many they are: about ten times a second for as long as a failover may
 * take, and then twice, because the cluster is probably just busy. Pure: time is an argument.
 */
final class RefreshPace {
    /** Below the callers' period of 100 ms, so that a timer's jitter skips no turn. */
    private static final long QUICK_NS = Duration.ofMillis(90).toNanos();

    private static final long SLOW_NS = Duration.ofMillis(500).toNanos();
    private static final long FAILOVER_NS = Duration.ofSeconds(10).toNanos();
    private static final long CALM_NS = Duration.ofSeconds(2).toNanos();

    private long firstNs;
    private long lastNs;

    RefreshPace(long nowNs) {
        lastNs = nowNs - CALM_NS;
    }

    /** Returns whether to refresh now. */
    boolean onOverdue(long nowNs) {
        if (nowNs - lastNs >= CALM_NS) {
            firstNs = nowNs;
        }
        boolean isDue = nowNs - lastNs >= (nowNs - firstNs < FAILOVER_NS ? QUICK_NS : SLOW_NS);
        if (isDue) {
            lastNs = nowNs;
        }
        return isDue;
    }
}
