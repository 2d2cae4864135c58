package io.tidemark.sim.tier;

import java.util.SortedMap;
import java.util.TreeMap;

/** The coverage of one run. */
final class Counts {
    private final SortedMap<TierCoverage, Long> counts = new TreeMap<>();

    void add(TierCoverage what, long times) {
        if (times > 0) {
            counts.merge(what, times, Long::sum);
        }
    }

    void addIf(boolean happened, TierCoverage what) {
        add(what, happened ? 1 : 0);
    }

    /** A copy. */
    SortedMap<TierCoverage, Long> all() {
        return new TreeMap<>(counts);
    }
}
