package io.tidemark.model;

/**
 * What the cluster agreed on about a partition's tiered storage. It changes only together with the leader epoch.
 *
 * @param generation 0 if the partition is not tiered; rises whenever tiering is enabled or the topic is restored from its bucket
 * @param lossEpoch the leader epoch of the last election that may have lost committed records, or -1
 */
public record TierState(int generation, int lossEpoch) {
    /** Of a partition that is not tiered. */
    public static final TierState NONE = new TierState(0, -1);

    public boolean isTiered() {
        return generation > 0;
    }
}
