package io.tidemark.sim.excuse;

import java.util.List;

/** A reason for which a run accepts what would otherwise be a violation. {@code docs/testing/simulation-excuses.md} explains each. */
public enum Excuse {
    LOST_COPIES(20, Checked.TRUNCATIONS),
    UNCLEAN_ELECTION(8, Checked.TRUNCATIONS),
    UNDETECTED_RESTORE(0.5, Checked.TRUNCATIONS),
    REPEATED_EPOCHS(0.1, Checked.EPOCHS),
    LOST_GROUP_RECORDS(1.5, Checked.GROUPS),
    LOST_TXN_STATE(0.6, Checked.TXN_OUTCOMES, Checked.TXN_OFFSETS, Checked.TXNS_SETTLE),
    LOST_TXN_RECORDS(0.6, Checked.TXN_READS, Checked.TXNS_SETTLE),
    LOST_TXN_OFFSETS(0.3, Checked.TXN_OFFSETS),
    LOST_QUEUE_STATE(2, Checked.QUEUE_DELIVERIES, Checked.QUEUE_RECORDS),
    TRUNCATED_QUEUE(1.6, Checked.QUEUE_DELIVERIES),
    LOSS_IN_TIERED_LOG(1.5),
    TRIMMED_PRODUCERS(4),
    CORRUPT_PRODUCERS(0.1),
    LOST_OBJECTS(14),
    DELETED_TIER(1.5),
    TIER_TAKEN_OVER(1.5),
    FORGOTTEN_TIER(0.3),
    UNSTABLE_TAIL(1),
    INTERRUPTED_RESTART(0.1),
    TRIMMED_AT_SOURCE(6),
    COMPACTED_AT_SOURCE(5),
    EXPIRED_TOMBSTONES(1.2),
    LOST_AT_SOURCE(5.5),
    LOST_IN_MIRROR(2.5),
    UNCOPIED_AT_FAILOVER(3.5),
    STOPPED_MIRROR(5.5),
    POLL_BEHIND_LOSS(4.5),
    WRONG_OFFSET(4),
    NO_WAY_BACK(0.6),
    NO_SWITCH(1.4, Checked.MIRROR_SWITCHES),
    SOURCE_WITHOUT_IDS(1.1, Checked.MIRROR_COPIES, Checked.MIRROR_WRITES, Checked.MIRROR_SWITCHES),
    POSITION_BEHIND_LOSS(3, Checked.MIRROR_POSITIONS),
    OFFSET_OUT_OF_REACH(1.6, Checked.MIRROR_OFFSETS),
    MOVED_BY_FAILOVER(0.7, Checked.MIRROR_OFFSETS),
    LOST_COPIED_OFFSETS(0.2, Checked.MIRROR_OFFSETS),
    MISLED_STATUS(0.5, Checked.MIRRORS_SETTLE),
    LAST_COPY_DAMAGED(0.6),
    TORN_BELOW_START(0.1),
    NO_SOUND_SOURCE(0.2, Checked.REPAIRS_DONE),
    ELIGIBLE_RECEIVER(0.1, Checked.REPAIRS_DONE),
    MOVED_IN_FAILOVER(0.1),
    RESTARTED_COPY(1.5),
    DIVERGED_TIER(0.3, Checked.TRUNCATIONS),
    FENCED_TIER(0.1),
    REPLACED_INTERNAL_TOPIC(0.1);

    private static final double PERCENT = 100;
    private static final int STANDARD_DEVIATIONS = 3;

    private final double capPercent;

    @SuppressWarnings("ImmutableEnumChecker") // From List.of.
    private final List<Checked> suspended;

    Excuse(double capPercent, Checked... suspended) {
        this.capPercent = capPercent;
        this.suspended = List.of(suspended);
    }

    /** The share of the ordinary mix's runs that may use it. */
    public double capPercent() {
        return capPercent;
    }

    /** Whether so many uses exceed the cap by more than chance explains in a range of that size. */
    public boolean exceedsCap(long uses, long runs) {
        double expected = runs * capPercent / PERCENT;
        return uses > Math.ceil(expected + STANDARD_DEVIATIONS * Math.sqrt(expected));
    }

    /** What it turns off for a partition or a group, beyond the records that it names. */
    List<Checked> suspended() {
        return suspended;
    }
}
