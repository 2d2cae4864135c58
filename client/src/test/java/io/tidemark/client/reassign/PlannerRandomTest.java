package io.tidemark.client.reassign;

import static io.tidemark.client.reassign.Layouts.GB;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What holds for every plan, on clusters drawn from seeds. */
final class PlannerRandomTest {
    private static final long FIRST_SEED = Long.getLong("tidemark.seed", 1);
    private static final int SEEDS = Integer.getInteger("tidemark.seeds", 300);

    private static final List<Function<Planner, Plan>> GOALS = List.of(
            planner -> planner.rebalance(Planner.Objective.BYTES),
            planner -> planner.rebalance(Planner.Objective.COUNT),
            planner -> planner.addBrokers(Set.of(1), Planner.Objective.BYTES),
            planner -> planner.decommission(Set.of(2)),
            planner -> planner.replace(Map.of(2, 1)),
            planner -> planner.setReplicationFactors(Map.of("t", 2)),
            Planner::repairRacks,
            Planner::leaders);

    private static void forEachSeed(Consumer<Random> property) {
        for (long seed = FIRST_SEED; seed < FIRST_SEED + SEEDS; seed++) {
            try {
                property.accept(new Random(new SplittableRandom(seed).nextLong()));
            } catch (AssertionError | RuntimeException e) {
                throw new AssertionError("replay with -Dtidemark.seed=" + seed + ": " + e, e);
            }
        }
    }

    /** Broker 1 is empty. */
    private static Layouts cluster(Random random, String racks, int partitions) {
        Layouts cluster = new Layouts(racks);
        List<Integer> brokers =
                new ArrayList<>(IntStream.rangeClosed(2, racks.length()).boxed().toList());
        for (int i = 0; i < partitions; i++) {
            Collections.shuffle(brokers, random);
            cluster.add(
                    random.nextLong(GB << random.nextInt(4)),
                    brokers.subList(0, random.nextInt(1, 4)).toArray(Integer[]::new));
        }
        return cluster;
    }

    private static Layouts cluster(Random random, String letters) {
        String racks = random.ints(random.nextInt(5, 9), 0, letters.length())
                .mapToObj(i -> letters.substring(i, i + 1))
                .collect(Collectors.joining());
        return cluster(random, racks, random.nextInt(1, 40));
    }

    @Test
    void shouldKeepTheHardRulesAndGiveTheSamePlanTwice() {
        forEachSeed(random -> {
            Layouts cluster = cluster(random, "abc-")
                    .used(1, random.nextInt(60, 90))
                    .used(5, 85)
                    .drained(3)
                    .down(4);
            ClusterLayout layout = cluster.layout();
            for (Function<Planner, Plan> goal : GOALS) {
                Plan plan = goal.apply(cluster.planner());
                assertThat(goal.apply(cluster.planner())).isEqualTo(plan);
                assertThat(PlanCheck.of(plan, layout, Layouts.RULES).remaining())
                        .isEqualTo(plan);
                assertThat(PlanEffect.of(plan, layout).brokers()).allMatch(broker -> broker.peakDiskPercent() <= 90);
                assertThat(plan.moves())
                        .extracting(Plan.Move::move)
                        .allMatch(
                                move -> Set.copyOf(move.to()).size()
                                        == move.to().size(),
                                "distinct")
                        .allMatch(move -> Collections.disjoint(move.adding(), List.of(3, 4)), "ready")
                        .allMatch(
                                move -> layout.racksOf(move.to())
                                        >= Math.min(
                                                layout.racksOf(move.from()),
                                                move.to().size()),
                                "racks");
            }
        });
    }

    @Test
    void shouldHaveNothingToMoveOnceAPlanIsCarriedOut() {
        forEachSeed(random -> GOALS.forEach(goal -> {
            Layouts cluster = cluster(random, random.nextBoolean() ? "abc" : "-");
            assertThat(goal.apply(cluster.apply(goal.apply(cluster.planner())).planner())
                            .moves())
                    .isEmpty();
        }));
    }

    @Test
    void shouldEvenOutCountsWithTheFewestCopies() {
        forEachSeed(random -> {
            Layouts cluster = cluster(random, "-");
            Plan plan = cluster.planner().rebalance(Planner.Objective.COUNT);
            List<PlanEffect.Broker> brokers =
                    PlanEffect.of(plan, cluster.layout()).brokers();
            int[] before = brokers.stream()
                    .mapToInt(each -> each.change().before().replicas())
                    .toArray();
            double mean = Arrays.stream(before).average().orElseThrow();
            int lacking = Arrays.stream(before)
                    .map(count -> Math.max(0, (int) mean - count))
                    .sum();
            int surplus = Arrays.stream(before)
                    .map(count -> Math.max(0, count - (int) Math.ceil(mean)))
                    .sum();
            assertThat(brokers).allMatch(each -> Math.abs(each.change().after().replicas() - mean) < 1);
            assertThat(plan.moves().stream()
                            .mapToInt(each -> each.move().adding().size())
                            .sum())
                    .isEqualTo(Math.max(lacking, surplus));
        });
    }

    @Test
    void shouldMoveOrListExactlyTheReplicasOfALeavingBroker() {
        forEachSeed(random -> {
            Layouts cluster = cluster(random, "abc");
            Plan plan = cluster.planner().decommission(Set.of(2));
            assertThat(plan.moves().size() + plan.unsatisfiable().size())
                    .isEqualTo(cluster.layout().partitionsOn(2).size());
            assertThat(plan.moves())
                    .extracting(Plan.Move::move)
                    .allMatch(move -> move.to()
                            .equals(Draft.replaced(move.from(), 2, move.adding().get(0))));
        });
    }

    @Test
    void shouldReachEveryRackWithOneCopyForEach() {
        forEachSeed(random -> {
            Layouts cluster = cluster(random, "abc");
            Plan plan = cluster.planner().repairRacks();
            ClusterLayout after = cluster.apply(plan).layout();
            int racks = after.racksOf(after.brokers().keySet());
            assertThat(after.partitions().values())
                    .extracting(each -> each.state().replicas())
                    .allMatch(replicas -> after.racksOf(replicas) == Math.min(racks, replicas.size()));
            assertThat(plan.moves())
                    .extracting(Plan.Move::move)
                    .allMatch(move -> move.adding().size() == after.racksOf(move.to()) - after.racksOf(move.from()));
        });
    }

    @ParameterizedTest
    @ValueSource(strings = {"----", "abcabcabcabcabcabcabcabcabcabc"})
    @Timeout(30)
    void shouldBalanceTenThousandPartitions(String racks) {
        Layouts cluster = cluster(new Random(FIRST_SEED), racks, 10_000);

        Plan plan = cluster.planner().rebalance(Planner.Objective.BYTES);

        List<PlanEffect.Share> shares = PlanEffect.of(plan, cluster.layout()).brokers().stream()
                .map(each -> each.change().after())
                .toList();
        var replicas = shares.stream().mapToInt(PlanEffect.Share::replicas).summaryStatistics();
        var leaders = shares.stream().mapToInt(PlanEffect.Share::leaders).summaryStatistics();
        var bytes = shares.stream().mapToDouble(PlanEffect.Share::bytes).summaryStatistics();
        assertThat(replicas.getMax() - replicas.getMin()).isLessThanOrEqualTo(1);
        assertThat(leaders.getMax() - leaders.getMin()).isLessThanOrEqualTo(1);
        assertThat(bytes.getMax() - bytes.getMin()).isLessThanOrEqualTo(bytes.getAverage() / 10);
    }
}
