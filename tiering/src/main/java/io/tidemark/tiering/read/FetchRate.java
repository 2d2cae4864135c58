package io.tidemark.tiering.read;

/** Limits the bytes that are fetched in a second. A get of any size may start once the earlier ones are paid for. Not thread-safe. */
final class FetchRate {
    private static final long SECOND_NS = 1_000_000_000;

    private final long bytesPerSecond;
    private long paidAtNs;

    FetchRate(long bytesPerSecond, long nowNs) {
        this.bytesPerSecond = bytesPerSecond;
        this.paidAtNs = nowNs;
    }

    /** Until the next get may start. */
    long waitNs(long nowNs) {
        return Math.max(0, paidAtNs - nowNs);
    }

    /** At most a second's worth is saved up. */
    void spend(int bytes, long nowNs) {
        paidAtNs = nowNs + Math.max(paidAtNs - nowNs, -SECOND_NS) + bytes * SECOND_NS / bytesPerSecond;
    }
}
