package io.tidemark.coordination.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.model.TopicId;
import java.util.Comparator;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What the controller's decisions cost in a cluster of ten times the size. Prints CPU time too, but judges only allocation. */
@Tag("slow")
final class DecisionCostTest {
    private static final int RUNS = 7;

    @Test
    void shouldGrowLinearlyWithTopics() {
        compare("1,000 to 10,000 topics of 10", cluster(1_000, 10), cluster(10_000, 10));
    }

    @Test
    void shouldGrowLinearlyWithTheirPartitions() {
        compare("100 topics of 100 to 1,000", cluster(100, 100), cluster(100, 1_000));
    }

    private static LargeCluster cluster(int topics, int partitionsEach) {
        return new LargeCluster(topics, 20, partitionsEach, 3, new TreeMap<>());
    }

    private static void compare(String sizes, LargeCluster usual, LargeCluster tenfold) {
        SortedMap<String, Consumer<LargeCluster>> work = new TreeMap<>();
        TopicSpec spec = new TopicSpec("new", 10, 3, new TreeMap<>());
        SortedMap<String, String> override = new TreeMap<>(Map.of("retention.ms", "1000"));
        work.put(
                "create a topic",
                cluster -> cluster.decide(new ClusterEvent.TopicCreationRequested(1, spec, new TopicId(2, 2), 0)));
        work.put(
                "alter a topic",
                cluster -> cluster.decide(new ClusterEvent.TopicConfigsRequested(
                        1, cluster.name(0), override, new TreeSet<>(), ClusterEvent.Effect.APPLIED)));
        work.put("fail over", LargeCluster::failOver);
        work.put(
                "lose a broker",
                cluster -> cluster.decide(new ClusterEvent.BrokerDied(
                        1, cluster.state().registrations().get(1).brokerEpoch())));
        work.put(
                "make a full push",
                cluster -> assertThat(ClusterUpdates.full(cluster.state(), 1).full())
                        .isTrue());
        work.forEach((what, step) -> {
            LargeCluster.Cost large = fastest(() -> step.accept(tenfold));
            LargeCluster.Cost small = fastest(() -> step.accept(usual));
            System.out.println(sizes + ", " + what + ": " + small + " to " + large);
            assertThat(large.bytes()).as(what).isLessThan(11 * small.bytes());
        });
    }

    private static LargeCluster.Cost fastest(Runnable work) {
        return Stream.generate(() -> LargeCluster.cost(work))
                .limit(RUNS)
                .min(Comparator.comparingLong(LargeCluster.Cost::cpuNs))
                .orElseThrow();
    }
}
