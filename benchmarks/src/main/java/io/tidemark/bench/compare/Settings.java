package io.tidemark.bench.compare;

import java.nio.file.Path;
import java.util.List;

/**
 * What is compared, and how.
 *
 * @param directory everything is written below it
 * @param clientHeap such as 512m
 * @param keep whether the clusters' data and logs stay
 * @param kills how often a broker is killed for each failover row
 */
record Settings(
        Path directory,
        ClusterPlan plan,
        String clientHeap,
        Workload workload,
        List<Row> rows,
        int repetitions,
        List<String> systems,
        boolean keep,
        int kills) {
    static final String KAFKA = "kafka";
    static final String TIDEMARK = "tidemark";

    /** A run begins when others use at most {@code percent} of all cores, or after {@code waitSeconds}. */
    record Quiet(double percent, int waitSeconds) {}

    /** Holds the directories of the clusters. */
    Path clusters() {
        return directory.resolve("clusters");
    }
}
