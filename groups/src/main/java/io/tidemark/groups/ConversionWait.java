package io.tidemark.groups;

/** How long a {@link Conversion} has waited for a partition that a classic member is assigned, and that this broker does not know. */
final class ConversionWait {
    /** Far longer than a broker takes to hear of a new partition. */
    static final int LIMIT_MS = 10_000;

    private int generation = -1;
    private long sinceMs;

    /** The first call for a generation starts its wait. */
    boolean isOverdue(int currentGeneration, long nowMs) {
        if (generation != currentGeneration) {
            generation = currentGeneration;
            sinceMs = nowMs;
        }
        return nowMs - sinceMs >= LIMIT_MS;
    }
}
