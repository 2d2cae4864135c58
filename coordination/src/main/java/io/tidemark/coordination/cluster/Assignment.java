package io.tidemark.coordination.cluster;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.IntUnaryOperator;

/**
 * Where the replicas of new partitions go. The brokers stand in a ring in which racks take turns. First replicas go round it, to
 * those that have the fewest of the topic. The others follow with a shift that grows by one each time round, so that the
 * followers of one broker's leaders are spread over all others; but a rack with fewer copies of the partition always comes first.
 */
final class Assignment {
    private final SortedMap<Integer, String> racks;
    private final List<Integer> ring;
    private final SortedMap<Integer, Integer> firsts = new TreeMap<>();
    private final SortedMap<Integer, Integer> copies = new TreeMap<>();

    /** The ring alone gives every broker its share, unless racks or earlier partitions disturb it: then copies are counted. */
    private final boolean countsCopies;

    private Assignment(SortedMap<Integer, String> racks, List<List<Integer>> existing) {
        this.racks = racks;
        this.ring = ring(racks);
        this.countsCopies = !existing.isEmpty() || new TreeSet<>(racks.values()).size() > 1;
        for (List<Integer> replicas : existing) {
            firsts.merge(replicas.getFirst(), 1, Integer::sum);
            replicas.forEach(broker -> copies.merge(broker, 1, Integer::sum));
        }
    }

    /**
     * @param racks of the brokers to choose from, at least {@code replicationFactor}; those without a rack count as one rack
     * @param existing the assignment of the partitions that the topic has already
     * @param random any number: chooses where to start and the first shift
     * @return for each new partition its brokers in order of preference
     */
    static List<List<Integer>> spread(
            SortedMap<Integer, String> racks,
            List<List<Integer>> existing,
            int partitions,
            int replicationFactor,
            long random) {
        Assignment assignment = new Assignment(racks, existing);
        int count = racks.size();
        int firstShift = Math.floorMod(Math.floorDiv(random, (long) count), Math.max(1, count - 1));
        List<List<Integer>> all = new ArrayList<>();
        for (int partition = 0; partition < partitions; partition++) {
            all.add(new ArrayList<>(List.of(assignment.takeFirst(Math.floorMod(random, count) + partition))));
        }
        for (int partition = 0; partition < partitions; partition++) {
            assignment.fill(all.get(partition), replicationFactor, firstShift + partition / count);
        }
        if (assignment.countsCopies) {
            all.forEach(assignment::level);
        }
        return all;
    }

    /**
     * As {@link #spread}, giving no broker more than it has room for; together they have enough.
     *
     * @param room how many more replicas a broker takes
     */
    static List<List<Integer>> spreadWithin(
            SortedMap<Integer, String> racks,
            List<List<Integer>> existing,
            int partitions,
            int replicationFactor,
            long random,
            IntUnaryOperator room) {
        SortedMap<Integer, String> open = new TreeMap<>(racks);
        open.keySet().removeIf(broker -> room.applyAsInt(broker) == 0);
        List<List<Integer>> even = spread(open, existing, partitions, replicationFactor, random);
        return TightAssignment.fits(even, room)
                ? even
                : TightAssignment.spread(open, partitions, replicationFactor, room);
    }

    /** What is wrong with an operator's assignment, if anything. */
    static Optional<String> objection(List<List<Integer>> assignment, int replicationFactor, Set<Integer> brokers) {
        for (List<Integer> replicas : assignment) {
            if (replicas.size() != replicationFactor) {
                return Optional.of("each partition needs " + replicationFactor + " replicas, not " + replicas.size());
            }
            if (new TreeSet<>(replicas).size() < replicas.size()) {
                return Optional.of(replicas + " names a broker twice");
            }
            if (!brokers.containsAll(replicas)) {
                return Optional.of(replicas + " names a broker that takes no new replicas; these do: " + brokers);
            }
        }
        return Optional.empty();
    }

    private int takeFirst(int from) {
        int first =
                Collections.min(rotated(ring, from), Comparator.comparingInt(broker -> firsts.getOrDefault(broker, 0)));
        firsts.merge(first, 1, Integer::sum);
        copies.merge(first, 1, Integer::sum);
        return first;
    }

    private void fill(List<Integer> replicas, int replicationFactor, int shift) {
        List<Integer> candidates =
                rotated(rotated(ring, ring.indexOf(replicas.getFirst())).subList(1, ring.size()), shift);
        Comparator<Integer> better = Comparator.<Integer>comparingLong(broker -> inRackOf(broker, replicas))
                .thenComparingInt(broker -> countsCopies ? copies.getOrDefault(broker, 0) : 0);
        while (replicas.size() < replicationFactor) {
            Integer next = Collections.min(candidates, better);
            candidates.remove(/* element */ next);
            replicas.add(next);
            copies.merge(next, 1, Integer::sum);
        }
    }

    /** The last partitions had little choice: a follower gives way to a broker of its rack that ended with two copies fewer. */
    private void level(List<Integer> replicas) {
        for (int index = 1; index < replicas.size(); index++) {
            for (int other : ring) {
                int follower = replicas.get(index);
                if (copies.getOrDefault(follower, 0) - copies.getOrDefault(other, 0) > 1
                        && Objects.equals(racks.get(other), racks.get(follower))
                        && !replicas.contains(other)) {
                    replicas.set(index, other);
                    copies.merge(follower, -1, Integer::sum);
                    copies.merge(other, 1, Integer::sum);
                }
            }
        }
    }

    private long inRackOf(int broker, List<Integer> replicas) {
        return replicas.stream()
                .filter(other -> Objects.equals(racks.get(other), racks.get(broker)))
                .count();
    }

    /** The first broker of each rack, then the second of each, and so on. */
    private static List<Integer> ring(SortedMap<Integer, String> racks) {
        SortedMap<String, Integer> seen = new TreeMap<>();
        SortedMap<Integer, SortedMap<String, Integer>> turns = new TreeMap<>();
        racks.forEach(
                (broker, rack) -> turns.computeIfAbsent(seen.merge(rack, 1, Integer::sum), turn -> new TreeMap<>())
                        .put(rack, broker));
        return turns.values().stream().flatMap(turn -> turn.values().stream()).toList();
    }

    private static List<Integer> rotated(List<Integer> brokers, int from) {
        List<Integer> rotated = new ArrayList<>(brokers);
        Collections.rotate(rotated, -from);
        return rotated;
    }
}
