package io.tidemark.groups.assign;

import static io.tidemark.groups.assign.Group.topic;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.groups.assign.Assignor.Member;
import io.tidemark.model.TopicId;
import java.lang.management.ManagementFactory;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiPredicate;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class UniformAssignorTest {
    private static final int ROUNDS = Integer.getInteger("tidemark.rounds", 500);

    private final Assignor assignor = new UniformAssignor();
    private final Random random = Group.seeded();
    private final Group group = new Group();

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void shouldBeCompleteBalancedDeterministicAndStable(boolean equalSubscriptions) {
        for (int round = 0; round < ROUNDS; round++) {
            group.change(random, equalSubscriptions);
            var first = new UniformAssignor().assign(group.members, group.partitionCounts);

            assertThat(group.assign(assignor)).as("the same input").isEqualTo(first);
            assertBalanced();
            assertThat(group.assign(assignor)).as("its own result as input").isEqualTo(first);
        }
    }

    @Test
    void shouldMoveAsFewPartitionsAsPossibleWithEqualSubscriptions() {
        for (int round = 0; round < ROUNDS; round++) {
            group.change(random, true);
            Map<String, Member> before = new TreeMap<>(group.members);
            int total = group.partitionCounts.values().stream()
                    .mapToInt(count -> count)
                    .sum();
            int[] owned = before.values().stream()
                    .mapToInt(member -> count(
                            member.previous(),
                            (topic, partition) -> partition < group.partitionCounts.getOrDefault(topic, 0)))
                    .sorted()
                    .toArray();
            // At best, those who own the most get the larger shares.
            int best = IntStream.range(0, owned.length)
                    .map(i -> Math.min(owned[i], (total + i) / owned.length))
                    .sum();

            group.assign(assignor);

            assertThat(kept(before)).isEqualTo(best);
        }
    }

    @Test
    void shouldMoveOnlyWhatANewMemberTakesWithDifferentSubscriptions() {
        group.withTopics(12, 12, 5);
        group.join("a", null, IntStream.of(0));
        group.join("b", null, IntStream.of(0, 1));
        group.join("c", null, IntStream.of(2));
        group.assign(assignor);
        Map<String, Member> before = new TreeMap<>(group.members);
        group.join("d", null, IntStream.of(0, 1));

        assertThat(group.assign(assignor).values()).map(Group::size).containsExactly(8, 8, 5, 8);
        assertThat(kept(before)).isEqualTo(29 - 8);
    }

    @Test
    void shouldSpreadEachTopicOverTheMembers() {
        group.withTopics(6, 6);
        group.join("a", null, IntStream.of(0, 1));
        group.assign(assignor);
        group.join("b", null, IntStream.of(0, 1));

        group.assign(assignor);

        assertThat(group.partitions("b", topic(0))).hasSize(3);
        assertThat(group.partitions("b", topic(1))).hasSize(3);
    }

    @Test
    void shouldRepairAPreviousAssignmentWithTwoOwnersOrUnknownPartitions() {
        group.withTopics(4);
        for (String id : List.of("a", "b")) {
            group.join(id, null, IntStream.of(0));
            group.member(id).previous().put(topic(0), new TreeSet<>(List.of(-1, 0, 1, 2, 9)));
        }

        assertThat(group.assign(assignor).values()).map(Group::size).containsExactly(2, 2);
    }

    /** Half of the members own everything when the other half joins. */
    @ParameterizedTest
    @ValueSource(strings = {"equal", "random", "nested", "chain"})
    void shouldAssign100000PartitionsTo1000MembersQuickly(String subscriptions) {
        int topics = subscriptions.equals("chain") ? 1000 : 100;
        group.withTopics(
                IntStream.generate(() -> 100_000 / topics).limit(topics).toArray());
        for (int i = 0; i < 1000; i++) {
            group.join(
                    "m" + i,
                    null,
                    switch (subscriptions) {
                        case "random" -> random.ints(10, 0, topics);
                        case "nested" -> IntStream.rangeClosed(0, i / 10);
                        case "chain" -> IntStream.range(i, i + 20);
                        default -> IntStream.range(0, topics);
                    });
            if (i == 499) {
                group.assign(assignor);
            }
        }

        long start = ManagementFactory.getThreadMXBean().getCurrentThreadCpuTime();
        var result = assignor.assign(group.members, group.partitionCounts);
        long cpuMillis = (ManagementFactory.getThreadMXBean().getCurrentThreadCpuTime() - start) / 1_000_000;

        System.out.println(subscriptions + ": " + cpuMillis + " ms of CPU");
        assertThat(cpuMillis).isLessThan(1000);
        assertThat(group.assign(assignor)).isEqualTo(result);
        assertBalanced();
    }

    private void assertBalanced() {
        Map<TopicId, Integer> lightest = new HashMap<>();
        for (Member member : group.members.values()) {
            int load = Group.size(member.previous());
            member.topics().forEach(topic -> lightest.merge(topic, load, Math::min));
        }
        group.members.forEach((id, member) -> {
            int least = member.previous().keySet().stream()
                    .mapToInt(topic -> lightest.getOrDefault(topic, 0))
                    .min()
                    .orElse(0);
            assertThat(Group.size(member.previous())).as(id).isLessThan(least + 2);
        });
    }

    private int kept(Map<String, Member> before) {
        return before.entrySet().stream()
                .mapToInt(old -> count(
                        old.getValue().previous(),
                        (topic, partition) ->
                                group.partitions(old.getKey(), topic).contains(partition)))
                .sum();
    }

    private static int count(SortedMap<TopicId, SortedSet<Integer>> assignment, BiPredicate<TopicId, Integer> test) {
        return (int) assignment.entrySet().stream()
                .flatMap(topic -> topic.getValue().stream().filter(partition -> test.test(topic.getKey(), partition)))
                .count();
    }
}
