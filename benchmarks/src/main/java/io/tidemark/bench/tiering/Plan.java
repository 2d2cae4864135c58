package io.tidemark.bench.tiering;

import io.tidemark.bench.report.Figures;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;

/**
 * The sizes of a run, and its figures.
 *
 * @param partitionMib what is read of each of the 50 partitions
 * @param historyMib a tenth of the long history
 */
record Plan(int rounds, Duration window, Duration warmUp, int partitionMib, int historyMib, Figures figures) {
    static final String TIDEMARK = "tidemark";
    static final String KAFKA = "kafka";

    /** The indexes of so many variants, beginning with another one in each round. */
    static List<Integer> order(int round, int count) {
        return IntStream.range(round, round + count)
                .mapToObj(index -> index % count)
                .toList();
    }

    void report(String row, String system, double value) {
        figures.add(row, system, value);
        System.err.printf("tiering: %s: %s: %.2f%n", system, row, value);
    }
}
