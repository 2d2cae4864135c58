package io.tidemark.server.quota;

/**
 * A token bucket that may go into debt. It counts in time: a use costs its amount divided by the rate. Pure, and not thread-safe.
 *
 * <p>Each user waits for the debt that its own use left, so those who share a bucket take turns.
 */
final class Bucket {
    private final long burstNs;
    private final long maxDebtNs;
    private long paidUntilNs;

    /** A full one. */
    Bucket(long burstNs, long maxDebtNs, long nowNs) {
        this.burstNs = burstNs;
        this.maxDebtNs = maxDebtNs;
        this.paidUntilNs = nowNs - burstNs;
    }

    /**
     * @param costNs negative for a refund
     * @return the debt afterwards
     */
    long take(double costNs, long nowNs) {
        paidUntilNs =
                nowNs + (long) Math.max((double) -burstNs, Math.min((double) maxDebtNs, balanceNs(nowNs) + costNs));
        return debtNs(nowNs);
    }

    long debtNs(long nowNs) {
        return Math.max(0, balanceNs(nowNs));
    }

    /** Whether it is as good as a new one. */
    boolean isFull(long nowNs) {
        return balanceNs(nowNs) == -burstNs;
    }

    private long balanceNs(long nowNs) {
        return Math.max(-burstNs, paidUntilNs - nowNs);
    }
}
