package io.tidemark.sim.mirror;

import io.tidemark.sim.excuse.Excuses;
import java.util.SortedMap;
import java.util.TreeMap;

/** The coverage of one run, and the excuses that its links have used in either direction. */
final class Counts {
    private final SortedMap<MirrorCoverage, Long> counts = new TreeMap<>();
    private final Excuses excuses;

    Counts(Excuses excuses) {
        this.excuses = excuses;
    }

    Excuses excuses() {
        return excuses;
    }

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
