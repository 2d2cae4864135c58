package io.tidemark.groups.assign;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.groups.assign.Assignor.Member;
import io.tidemark.model.TopicId;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** The input of an assignor. Each result is checked for completeness and becomes the previous assignment. */
final class Group {
    static final long SEED = Long.getLong("tidemark.seed", 848);
    private static final int TOPICS = 6;

    final SortedMap<String, Member> members = new TreeMap<>();
    final SortedMap<TopicId, Integer> partitionCounts = new TreeMap<>();

    static Random seeded() {
        System.out.println("-Dtidemark.seed=" + SEED);
        return new Random(SEED);
    }

    static TopicId topic(int number) {
        return new TopicId(1, number);
    }

    Group withTopics(int... counts) {
        for (int i = 0; i < counts.length; i++) {
            partitionCounts.put(topic(i), counts[i]);
        }
        return this;
    }

    void join(String id, @Nullable String instanceId, IntStream topics) {
        members.put(
                id,
                new Member(
                        instanceId, new TreeSet<>(topics.mapToObj(Group::topic).toList()), new TreeMap<>()));
    }

    /** Up to three times: a member joins, leaves or subscribes anew, or a topic is resized or deleted. */
    void change(Random random, boolean equalSubscriptions) {
        for (int left = random.nextInt(1, 4); left > 0; left--) {
            String id = "m" + random.nextInt(12);
            Member old = members.get(id);
            switch (random.nextInt(8)) {
                case 0, 1 -> members.remove(id);
                case 2 -> partitionCounts.remove(topic(random.nextInt(TOPICS)));
                case 3, 4 -> partitionCounts.put(topic(random.nextInt(TOPICS)), random.nextInt(1, 25));
                default -> {
                    join(
                            id,
                            random.nextBoolean() ? null : "i" + random.nextLong(),
                            IntStream.range(0, TOPICS).filter(topic -> equalSubscriptions || random.nextInt(3) == 0));
                    if (old != null) {
                        member(id).previous().putAll(old.previous());
                    }
                }
            }
        }
    }

    Member member(String id) {
        return Objects.requireNonNull(members.get(id));
    }

    SortedSet<Integer> partitions(String id, TopicId topic) {
        return member(id).previous().getOrDefault(topic, new TreeSet<>());
    }

    static int size(Map<TopicId, SortedSet<Integer>> assignment) {
        return assignment.values().stream().mapToInt(SortedSet::size).sum();
    }

    SortedMap<String, SortedMap<TopicId, SortedSet<Integer>>> assign(Assignor assignor) {
        var result = assignor.assign(members, partitionCounts);
        assertThat(List.copyOf(result.keySet())).isEqualTo(List.copyOf(members.keySet()));
        Map<TopicId, List<Integer>> assigned = new HashMap<>();
        Map<TopicId, List<Integer>> expected = new HashMap<>();
        result.forEach((id, assignment) -> {
            Member member = member(id);
            assertThat(member.topics().containsAll(assignment.keySet()))
                    .as("only subscribed topics")
                    .isTrue();
            assertThat(assignment.containsValue(new TreeSet<Integer>()))
                    .as("an empty set")
                    .isFalse();
            assignment.forEach((topic, partitions) ->
                    assigned.computeIfAbsent(topic, key -> new ArrayList<>()).addAll(partitions));
            members.put(id, new Member(member.instanceId(), member.topics(), assignment));
        });
        assigned.values().forEach(partitions -> partitions.sort(null));
        partitionCounts.forEach((topic, count) -> {
            if (members.values().stream().anyMatch(member -> member.topics().contains(topic))) {
                expected.put(topic, IntStream.range(0, count).boxed().toList());
            }
        });
        assertThat(assigned).as("each partition once").isEqualTo(expected);
        return result;
    }
}
