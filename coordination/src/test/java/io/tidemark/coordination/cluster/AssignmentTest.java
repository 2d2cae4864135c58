package io.tidemark.coordination.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class AssignmentTest {
    @Test
    void shouldGoRoundTheBrokersAndShiftTheFollowers() {
        assertThat(roundRobin(List.of(1, 2, 3), 6, 2, 0))
                .containsExactly(
                        List.of(1, 2), List.of(2, 3), List.of(3, 1), List.of(1, 3), List.of(2, 1), List.of(3, 2));
    }

    @Test
    void shouldStartElsewhereForAnotherNumber() {
        assertThat(roundRobin(List.of(1, 2, 3), 1, 1, 2)).containsExactly(List.of(3));
        assertThat(roundRobin(List.of(1, 2, 3), 1, 3, Long.MIN_VALUE).get(0)).containsExactlyInAnyOrder(1, 2, 3);
    }

    @Test
    void shouldGiveDistinctBrokersAndEvenLoadForEverySize() {
        for (int brokers = 1; brokers <= 7; brokers++) {
            List<Integer> ids = IntStream.range(0, brokers).boxed().toList();
            for (int factor = 1; factor <= brokers; factor++) {
                // when
                List<List<Integer>> assignment = roundRobin(ids, brokers * 3, factor, 41L * factor);

                // then
                SortedMap<Integer, Integer> leaders = new TreeMap<>();
                SortedMap<Integer, Integer> replicas = new TreeMap<>();
                for (List<Integer> each : assignment) {
                    assertThat(each).hasSize(factor).doesNotHaveDuplicates();
                    leaders.merge(each.get(0), 1, Integer::sum);
                    each.forEach(id -> replicas.merge(id, 1, Integer::sum));
                }
                assertThat(leaders.values()).containsOnly(3);
                assertThat(replicas.values()).containsOnly(3 * factor);
            }
        }
    }

    @ParameterizedTest
    @CsvSource({
        "aabbcc,3",
        "aabbcc,2",
        "abcabc,3",
        "aaabbb,2",
        "aaabbb,4",
        "aaabbc,3",
        "aaaab,2",
        "aab,3",
        "aaabbbccc,3"
    })
    void shouldUseAsManyRacksAsItCanAndLoadTheBrokersOfEachEvenly(String rackOfEach, int factor) {
        SortedMap<Integer, String> racks = new TreeMap<>();
        rackOfEach.chars().forEach(rack -> racks.put(racks.size(), Character.toString(rack)));
        long usable = Math.min(factor, rackOfEach.chars().distinct().count());
        for (long random = 0; random < 30; random++) {
            List<List<Integer>> assignment = Assignment.spread(racks, List.of(), racks.size() * 4, factor, random);

            for (List<Integer> replicas : assignment) {
                assertThat(replicas).hasSize(factor).doesNotHaveDuplicates();
                assertThat(replicas.stream().map(racks::get).distinct().count()).isEqualTo(usable);
            }
            List<Integer> all = assignment.stream().flatMap(List::stream).toList();
            racks.forEach((broker, rack) -> {
                assertThat(assignment)
                        .filteredOn(replicas -> replicas.get(0).equals(broker))
                        .hasSize(4);
                assertThat(Collections.frequency(all, broker) - Collections.frequency(all, rackOfEach.indexOf(rack)))
                        .isBetween(-1, 1);
            });
        }
    }

    @Test
    void shouldGiveNewPartitionsToTheBrokersThatHaveLeastOfTheTopic() {
        assertThat(Assignment.spread(withoutRacks(List.of(1, 2, 3, 4)), List.of(List.of(1, 2), List.of(2, 1)), 2, 2, 0))
                .containsExactly(List.of(3, 4), List.of(4, 3));
    }

    private static List<List<Integer>> roundRobin(List<Integer> brokers, int partitions, int factor, long random) {
        return Assignment.spread(withoutRacks(brokers), List.of(), partitions, factor, random);
    }

    private static SortedMap<Integer, String> withoutRacks(List<Integer> brokers) {
        SortedMap<Integer, String> racks = new TreeMap<>();
        brokers.forEach(id -> racks.put(id, ""));
        return racks;
    }
}
