package io.tidemark.coordination.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Arrays;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Placement when brokers are nearly full. */
final class TightAssignmentTest {
    @Test
    void shouldFindAPlacementWheneverThereIsOne() {
        for (int seed = 0; seed < 2_000; seed++) {
            Random random = new Random(seed);
            int partitions = 1 + random.nextInt(12);
            int[] room = random.ints(1 + random.nextInt(6), 0, 14).toArray();
            SortedMap<Integer, String> racks = new TreeMap<>();
            IntStream.range(0, room.length).forEach(id -> racks.put(id, "rack-" + random.nextInt(3)));
            int factor =
                    Arrays.stream(room).map(free -> Math.min(free, partitions)).sum() / partitions;
            if (factor == 0) {
                continue;
            }

            List<List<Integer>> placed =
                    Assignment.spreadWithin(racks, List.of(), partitions, factor, seed, id -> room[id]);

            assertThat(placed)
                    .as("seed %d", seed)
                    .hasSize(partitions)
                    .allMatch(replicas -> replicas.size() == factor && new HashSet<>(replicas).size() == factor);
            List<Integer> all = placed.stream().flatMap(List::stream).toList();
            assertThat(racks.keySet()).as("seed %d", seed).allMatch(id -> Collections.frequency(all, id) <= room[id]);
        }
    }

    @Test
    void shouldKeepRacksApartAndSpreadLeaders() {
        SortedMap<Integer, String> racks = new TreeMap<>(Map.of(1, "a", 2, "b", 3, "a", 4, "c", 5, "a"));

        List<List<Integer>> placed = TightAssignment.spread(racks, 30, 3, id -> id == 1 ? 2 : 100);

        assertThat(placed)
                .allSatisfy(replicas -> assertThat(replicas).map(racks::get).containsExactlyInAnyOrder("a", "b", "c"));
        List<Integer> leaders = placed.stream().map(replicas -> replicas.get(0)).toList();
        assertThat(List.of(2, 3, 4, 5))
                .allSatisfy(id -> assertThat(Collections.frequency(leaders, id)).isBetween(4, 11));
    }
}
