package io.tidemark.sim.quota;

/**
 * Counts of runs.
 *
 * @param runs with quotas
 * @param throttledProduce runs in which a broker held back a produce
 * @param throttledFetch likewise for a fetch
 */
public record QuotaCounts(long runs, long throttledProduce, long throttledFetch) {
    public static final QuotaCounts NONE = new QuotaCounts(0, 0, 0);

    /** Both together. */
    public QuotaCounts plus(QuotaCounts other) {
        return new QuotaCounts(
                runs + other.runs, throttledProduce + other.throttledProduce, throttledFetch + other.throttledFetch);
    }
}
