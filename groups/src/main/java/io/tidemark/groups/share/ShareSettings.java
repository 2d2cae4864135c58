package io.tidemark.groups.share;

/**
 * The settings of one queue that a partition's leader applies: the group's own, or else the broker's defaults.
 *
 * @param maxUnfinished records in one partition
 * @param backoffMs the delay after the first failed delivery; it doubles with each further one, up to {@code maxBackoffMs}
 */
public record ShareSettings(
        int lockMs,
        int deliveryLimit,
        int maxUnfinished,
        int backoffMs,
        int maxBackoffMs,
        boolean readsCommitted,
        boolean allowsRenewal) {
    public static final ShareSettings DEFAULTS = new ShareSettings(30_000, 5, 2_000, 0, 900_000, false, true);
}
