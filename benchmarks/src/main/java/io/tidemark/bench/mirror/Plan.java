package io.tidemark.bench.mirror;

import io.tidemark.bench.report.Figures;
import java.time.Duration;
import java.util.List;

/**
 * The sizes of a run, and its figures.
 *
 * @param warmUps rounds of the backlog that do not count
 * @param window of each measurement of an idle link
 * @param idlePartitions ascending
 */
record Plan(int warmUps, int rounds, int backlogMib, Duration window, List<Integer> idlePartitions, Figures figures) {
    static final String LINK = "link";
    static final String MIRROR_MAKER = "MirrorMaker 2";

    /** The name of the link and of its source's file. */
    static final String SOURCE = "source";

    void report(String row, String column, double value) {
        figures.add(row, column, value);
        System.err.printf("mirror: %s: %s: %.2f%n", column, row, value);
    }
}
