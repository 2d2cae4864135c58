package io.tidemark.chaos.check;

import java.util.List;
import java.util.Map;

/** Counts of things that must each have happened. */
final class Counts {
    private Counts() {}

    /** A shortfall for each that did not. */
    static List<String> missing(Map<String, Long> counts) {
        return counts.entrySet().stream()
                .filter(count -> count.getValue() == 0)
                .map(count -> count.getKey() + ": 0, needed: 1")
                .toList();
    }
}
