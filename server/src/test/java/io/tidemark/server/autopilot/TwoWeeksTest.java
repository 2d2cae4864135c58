package io.tidemark.server.autopilot;

import static io.tidemark.server.autopilot.ModelCluster.MB;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertAll;

import io.tidemark.model.AutopilotStatus.Duty;
import io.tidemark.model.SafetyRules;
import io.tidemark.server.autopilot.ModelCluster.Moved;
import io.tidemark.server.autopilot.ModelCluster.Part;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.function.DoubleUnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** All duties together come to rest on a lopsided cluster that has just got a new broker. */
final class TwoWeeksTest {
    private static final int WEEK_HOURS = 7 * 24;

    enum Workload {
        STEADY,
        DAILY_WAVES,
        BATCH_JOBS,
        ONE_GIANT
    }

    /** The workload that a wrong mean upsets most. */
    @Test
    void shouldComeToRestUnderBatchJobs() {
        check(Workload.BATCH_JOBS, 0);
    }

    @Tag("slow")
    @ParameterizedTest
    @EnumSource
    void shouldComeToRestInTheFirstWeek(Workload workload) {
        assertAll(IntStream.rangeClosed(1, 10).mapToObj(seed -> () -> check(workload, seed)));
    }

    private static void check(Workload workload, int seed) {
        Random random = new Random(seed);
        var cluster = new ModelCluster("-----");
        for (Part part : cluster.spread("t", 60, 100 * MB, 3)) {
            double mean = Math.exp(random.nextGaussian() / 2) * (part.replicas.get(0) == 1 ? 8 : 2);
            DoubleUnaryOperator shape = shape(workload, part, random.nextInt(24));
            part.written = hour -> mean * shape.applyAsDouble(hour) * (0.8 + 0.4 * random.nextDouble());
            part.readers = random.nextInt(4);
        }
        cluster.join("");

        List<Moved> first = cluster.run(WEEK_HOURS);
        List<Moved> second = new ArrayList<>(cluster.run(WEEK_HOURS / 2));
        cluster.planners = new Planners(SafetyRules.ALL);
        second.addAll(cluster.run(WEEK_HOURS / 2));

        System.out.println(workload + ", seed " + seed + ": " + byDuty(first) + ", then " + byDuty(second));
        assertThat(byDuty(first)).as("seed %d", seed).containsKeys(Duty.FILL, Duty.LEADERS);
        // Noise may yet take a broker that was just below the threshold across it.
        assertThat(second)
                .as("seed %d", seed)
                .hasSizeLessThanOrEqualTo(2)
                .allMatch(moved -> moved.duty() == Duty.LEADERS);
    }

    private static DoubleUnaryOperator shape(Workload workload, Part part, int phase) {
        return switch (workload) {
            case STEADY -> hour -> 1;
            case DAILY_WAVES -> hour -> 1 + 0.9 * Math.sin((hour + phase) * Math.PI / 12);
            case BATCH_JOBS -> hour -> (hour + phase) % 24 < 2 ? 10 : 0.2;
            case ONE_GIANT -> hour -> part.name.partition() == 0 ? 30 : 1;
        };
    }

    private static Map<Duty, Long> byDuty(List<Moved> moves) {
        return moves.stream().collect(Collectors.groupingBy(Moved::duty, TreeMap::new, Collectors.counting()));
    }
}
