package io.tidemark.groups.assign;

import static io.tidemark.groups.assign.Group.topic;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.groups.assign.Assignor.Member;
import java.lang.management.ManagementFactory;
import java.util.List;
import java.util.Random;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

final class RangeAssignorTest {
    private static final int ROUNDS = Integer.getInteger("tidemark.rounds", 500);

    private final Assignor assignor = new RangeAssignor();
    private final Random random = Group.seeded();
    private final Group group = new Group();

    @Test
    void shouldOrderStaticMembersFirstAndSplitEqualTopicsAlike() {
        group.withTopics(7, 7);
        group.join("a", null, IntStream.of(0, 1));
        group.join("b", "second", IntStream.of(0, 1));
        group.join("c", "first", IntStream.of(0, 1));

        group.assign(assignor);

        for (int number = 0; number < 2; number++) {
            assertThat(group.partitions("c", topic(number))).containsExactly(0, 1, 2);
            assertThat(group.partitions("b", topic(number))).containsExactly(3, 4);
            assertThat(group.partitions("a", topic(number))).containsExactly(5, 6);
        }
    }

    @Test
    void shouldSplitEachTopicIntoContiguousRangesOfAlmostEqualSize() {
        for (int round = 0; round < ROUNDS; round++) {
            group.change(random, false);

            group.assign(assignor);

            group.partitionCounts.forEach((topic, count) -> {
                List<String> subscribers = group.members.keySet().stream()
                        .filter(id -> group.member(id).topics().contains(topic))
                        .toList();
                for (String id : subscribers) {
                    SortedSet<Integer> range = group.partitions(id, topic);
                    assertThat(range.size() - count / subscribers.size()).isBetween(0, 1);
                    assertThat(range).hasSize(range.isEmpty() ? 0 : range.last() - range.first() + 1);
                }
            });
        }
    }

    @Test
    void shouldKeepAllRangesWhenStaticMembersRestart() {
        for (int round = 0; round < ROUNDS; round++) {
            group.change(random, false);
            group.assign(assignor);
            Group restarted = new Group();
            restarted.partitionCounts.putAll(group.partitionCounts);
            TreeMap<String, String> newIds = new TreeMap<>();
            group.members.forEach((id, member) -> {
                String newId = member.instanceId() == null ? id : "m" + random.nextLong();
                newIds.put(id, newId);
                Member fresh = new Member(member.instanceId(), member.topics(), new TreeMap<>());
                restarted.members.put(newId, member.instanceId() == null ? member : fresh);
            });

            var result = restarted.assign(assignor);

            newIds.forEach((id, newId) ->
                    assertThat(result.get(newId)).isEqualTo(group.member(id).previous()));
        }
    }

    @Test
    void shouldGiveAReplacementTheRangesOfTheMemberThatLeft() {
        group.withTopics(5, 14, 14);
        IntStream.range(0, 6).forEach(i -> group.join("m" + i, null, IntStream.range(0, 3)));
        for (int round = 0; round < ROUNDS; round++) {
            var expected = new TreeMap<>(group.assign(assignor));
            String old = List.copyOf(expected.keySet()).get(random.nextInt(expected.size()));
            String replacement = "m" + random.nextLong();
            group.members.remove(old);
            group.join(replacement, null, IntStream.range(0, 3));
            expected.put(replacement, expected.remove(old));

            assertThat(group.assign(assignor)).isEqualTo(expected);
        }
    }

    @Test
    void shouldAssign100000PartitionsTo1000MembersQuickly() {
        group.withTopics(IntStream.generate(() -> 1000).limit(100).toArray());
        IntStream.range(0, 1000).forEach(i -> group.join("m" + i, null, IntStream.range(0, 100)));

        long start = ManagementFactory.getThreadMXBean().getCurrentThreadCpuTime();
        var result = assignor.assign(group.members, group.partitionCounts);
        long cpuMillis = (ManagementFactory.getThreadMXBean().getCurrentThreadCpuTime() - start) / 1_000_000;

        System.out.println("range: " + cpuMillis + " ms of CPU");
        assertThat(cpuMillis).isLessThan(1000);
        assertThat(result.values()).map(Group::size).containsOnly(100);
    }
}
