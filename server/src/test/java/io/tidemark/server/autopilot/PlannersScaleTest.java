package io.tidemark.server.autopilot;

import static io.tidemark.server.autopilot.ModelCluster.GB;
import static io.tidemark.server.autopilot.ModelCluster.MB;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.client.reassign.PlacementRules;
import io.tidemark.client.reassign.Plan;
import io.tidemark.client.reassign.Planner;
import io.tidemark.client.reassign.internal.Rate;
import io.tidemark.client.reassign.internal.Steps;
import io.tidemark.client.reassign.internal.Traffic;
import io.tidemark.model.AutopilotStatus.Duty;
import io.tidemark.model.ReassignmentSpec;
import java.lang.management.ManagementFactory;
import java.lang.ref.Reference;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** A decision for 100 brokers and 200,000 partitions takes under 10 s of processor time, also where nothing can move. */
@Tag("slow")
final class PlannersScaleTest {
    @ParameterizedTest
    @EnumSource
    void shouldDecideInTenSeconds(Duty duty) {
        ModelCluster cluster = large(duty == Duty.RACKS ? "aab" : "abc");
        if (duty == Duty.REBUILD) {
            IntStream.rangeClosed(1, 10).forEach(id -> cluster.lose(id * 7));
        } else if (duty == Duty.DISK) {
            IntStream.rangeClosed(1, 10).forEach(id -> cluster.disk(id, "/a").otherBytes = 67 * GB);
        }
        for (int i = duty == Duty.LEADERS || duty == Duty.LOAD ? 8 : 1; i > 0; i--) {
            cluster.advise(duty);
            cluster.pass(Duration.ofHours(3));
        }

        assertThat(decide(cluster, duty).moves()).hasSizeBetween(1_000, ReassignmentSpec.MAX_MOVES);

        if (duty != Duty.LEADERS) {
            cluster.racks.keySet().forEach(id -> cluster.disk(id, "/a").otherBytes = id == 100 ? 95 * GB : 75 * GB);
            if (duty == Duty.DISK) {
                cluster.advise(duty);
            }
            cluster.pass(Duration.ofMinutes(10));
            assertThat(decide(cluster, duty).moves()).isEmpty();
        }
    }

    /** The figures of docs/CAPACITY.md. */
    @Test
    void shouldKeepLittleBetweenTwoReadings() {
        ModelCluster cluster = large("abc");
        cluster.parts.forEach(part -> part.readers = 1);
        long before = heapBytes();
        cluster.advise(Duty.REBUILD);
        cluster.pass(Duration.ofHours(3));
        cluster.advise(Duty.REBUILD);
        long withReading = heapBytes() - before;
        long withDraft = heapWhilePlanning(cluster) - before;
        long kept = heapBytes() - before;

        System.out.printf(
                "heap: %d MB between readings, %d MB with one, %d MB while planning%n",
                kept / MB, withReading / MB, withDraft / MB);
        assertThat(kept / cluster.parts.size()).isLessThan(600);
        assertThat(withDraft / cluster.parts.size()).isBetween(1L, 2_000L);
    }

    private static long heapWhilePlanning(ModelCluster cluster) {
        long[] withDraft = {0};
        Reading reading = cluster.survey().get();
        // The draft is complete when a step asks for a rate the second time.
        int[] asked = {0};
        var sent = new Traffic(
                new TreeMap<>(Map.of(1, new Rate(9, 9), 2, Rate.ZERO)),
                partition -> {
                    asked[0]++;
                    if (asked[0] == cluster.parts.size() + 1) {
                        withDraft[0] = heapBytes();
                    }
                    return Rate.ZERO;
                },
                0);
        new Planner(reading.layout(), new PlacementRules(90, Set.of()), topic -> true)
                .steps(new Steps.Scope(partition -> true, partition -> 0))
                .shedLeaders(Set.of(1), sent);
        Reference.reachabilityFence(reading);
        return withDraft[0];
    }

    private static ModelCluster large(String racks) {
        var cluster = new ModelCluster(racks.repeat(33));
        for (int topic = 0; topic < 2_000; topic++) {
            cluster.spread("topic-" + topic, 100, 2 * MB + topic * 1_000L, 3);
        }
        cluster.parts.forEach(part -> part.written = hour -> part.replicas.get(0) % 10 == 0 ? 0.1 : 0.01);
        cluster.join("c");
        return cluster;
    }

    /** The serial collector compacts fully only every fourth time. In between, dead objects may fill 5 % of the old generation. */
    private static long heapBytes() {
        long least = Long.MAX_VALUE;
        for (int i = 0; i < 4; i++) {
            ManagementFactory.getMemoryMXBean().gc();
            least = Math.min(
                    least,
                    ManagementFactory.getMemoryMXBean().getHeapMemoryUsage().getUsed());
        }
        return least;
    }

    private static Plan decide(ModelCluster cluster, Duty duty) {
        Supplier<Reading> survey = cluster.survey();
        long start = cpuMs();
        Reading reading = survey.get();
        long layoutMs = cpuMs() - start;
        cluster.planners.observe(reading);
        long observeMs = cpuMs() - start - layoutMs;
        Plan plan = cluster.planner(duty).advise(reading).plan();
        long totalMs = cpuMs() - start;
        System.out.printf(
                "%s: %d moves, %d problems in %d ms of CPU (layout %d, means and disks %d)%n",
                duty, plan.moves().size(), plan.unsatisfiable().size(), totalMs, layoutMs, observeMs);
        assertThat(totalMs).isLessThan(10_000);
        return plan;
    }

    private static long cpuMs() {
        return ManagementFactory.getThreadMXBean().getCurrentThreadCpuTime() / 1_000_000;
    }
}
