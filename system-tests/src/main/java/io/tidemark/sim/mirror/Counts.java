package io.tidemark.sim.mirror;

import java.util.SortedMap;
import java.util.TreeMap;

/** The coverage of one run. */
final class Counts {
    private final SortedMap<MirrorCoverage, Long> counts = new TreeMap<>();

    void add(MirrorCoverage what) {
        counts.merge(what, 1L, Long::sum);
    }

    void addIf(boolean happened, MirrorCoverage what) {
        if (happened) {
            add(what);
        }
    }

    /** A copy. */
    SortedMap<MirrorCoverage, Long> all() {
        return new TreeMap<>(counts);
    }
}
