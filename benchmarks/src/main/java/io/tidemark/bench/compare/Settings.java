package io.tidemark.bench.compare;

import java.io.File;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * What is compared, and how.
 *
 * @param directory everything is written below it
 * @param baseline of an older Tidemark, which runs in the steady and failover phases too; null for none
 * @param clientHeap such as 512m
 * @param keep whether the clusters' data and logs stay
 * @param kills how often a broker is killed for each failover row
 */
record Settings(
        Path directory,
        ClusterPlan plan,
        @Nullable ClusterPlan baseline,
        String clientHeap,
        Workload workload,
        List<Row> rows,
        int repetitions,
        List<String> systems,
        boolean keep,
        int kills) {
    static final String KAFKA = "kafka";
    static final String TIDEMARK = "tidemark";
    static final String BASELINE = "baseline";

    /** A run begins when others use at most {@code percent} of all cores, or after {@code waitSeconds}. */
    record Quiet(double percent, int waitSeconds) {}

    /** The systems of a phase, in the order of a repetition. */
    List<String> systems(Phase phase, int repetition) {
        List<String> order = new ArrayList<>(systems);
        if (baseline != null) {
            order.add(BASELINE);
        }
        order.removeIf(system -> !phase.runsOn(system));
        if (repetition % 2 == 0) {
            Collections.reverse(order);
        }
        return order;
    }

    ClusterPlan plan(String system) {
        return system.equals(BASELINE) ? Objects.requireNonNull(baseline) : plan;
    }

    /**
     * The class path of a system's client: a baseline has its own Tidemark client.
     *
     * @param own the class path of this process
     */
    String classPath(String system, String own) {
        if (!system.equals(BASELINE)) {
            return own;
        }
        Stream<String> shared = Stream.of(own.split(File.pathSeparator, -1))
                .filter(entry -> !Path.of(entry).startsWith(plan.distribution()));
        return Stream.concat(Stream.of(plan(system).distribution() + "/lib/*"), shared)
                .collect(Collectors.joining(File.pathSeparator));
    }

    /** Holds the directories of the clusters. */
    Path clusters() {
        return directory.resolve("clusters");
    }
}
