package io.tidemark.coordination.cluster;

/**
 * Lower bounds for numbers that must only rise, taken from the wall clock. They hold where no broker can say what ZooKeeper has
 * forgotten: when the brokers that know are away, or only a client remembers.
 */
final class ClockFloors {
    /** 2026-01-01T00:00:00Z. */
    private static final long ORIGIN_MS = 1_767_225_600_000L;

    private static final long MS_PER_EPOCH = 1_000;

    /** Until the year 2089. A clock beyond that is wrong, and must not use up the epochs. */
    static final int HIGHEST_EPOCH = 2_000_000_000;

    /** The floor passes an epoch that is this far ahead of it while ZooKeeper is being restored. It includes a mirror's margin. */
    static final int COVERED_LEAD = 40;

    /** About twelve days of the clock. A longer one makes a repetition less likely, and uses up more epochs. */
    static final int PERIOD = 1 << 20;

    private ClockFloors() {}

    /** Above all earlier leader and partition epochs, if those rose by less than one a second since they were last raised to this. */
    static int epoch(long wallMs) {
        return (int) (sinceOrigin(wallMs) / MS_PER_EPOCH);
    }

    /** Whether the floor does not cover that leader epoch, as after an adoption or in a mirror whose source is ahead. */
    static boolean isAhead(int epoch, long wallMs) {
        return epoch(wallMs) > 0 && epoch - epoch(wallMs) > COVERED_LEAD;
    }

    /**
     * The floor for an epoch that must not be below {@code atLeast}. If that is ahead, the floor plus whole periods: so it still depends
     * on the time, and a controller that starts from a backup does not choose what a forgotten one chose.
     */
    static int epochFrom(int atLeast, long wallMs) {
        long floor = epoch(wallMs);
        if (isAhead(atLeast, wallMs)) {
            floor += ((long) atLeast - floor - COVERED_LEAD + PERIOD - 1) / PERIOD * PERIOD;
        }
        return floor > HIGHEST_EPOCH ? atLeast : Math.max(atLeast, (int) floor);
    }

    /** Above all earlier producer ids, if less than one block a millisecond was allocated since they were last raised to this. */
    static long producerId(long wallMs) {
        return sinceOrigin(wallMs) * ProducerIdBlocks.SIZE;
    }

    private static long sinceOrigin(long wallMs) {
        long ms = wallMs - ORIGIN_MS;
        return ms < 0 || ms / MS_PER_EPOCH > HIGHEST_EPOCH ? 0 : ms;
    }
}
