package io.tidemark.coordination.cluster;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.IntUnaryOperator;
import java.util.stream.Stream;

/**
 * Places new partitions when some broker has no room for the share that {@link Assignment} gives it. It succeeds whenever any
 * placement does.
 *
 * <p>First each broker gets a quota, as even as its room allows. Then the brokers, rack by rack, deal their quotas out to the
 * partitions in turn. No quota exceeds the number of partitions, so no broker meets a partition twice, and a rack does only if
 * the other racks are full.
 */
final class TightAssignment {
    private TightAssignment() {}

    /** Whether no broker gets more replicas than it has room for. */
    static boolean fits(List<List<Integer>> assignment, IntUnaryOperator room) {
        SortedMap<Integer, Integer> counts = new TreeMap<>();
        assignment.forEach(replicas -> replicas.forEach(id -> counts.merge(id, 1, Integer::sum)));
        return counts.entrySet().stream().allMatch(each -> each.getValue() <= room.applyAsInt(each.getKey()));
    }

    /**
     * For each new partition its brokers in order of preference.
     *
     * @param racks of the brokers to choose from, which together have room for all replicas
     * @param room how many more replicas a broker takes
     */
    static List<List<Integer>> spread(
            SortedMap<Integer, String> racks, int partitions, int replicationFactor, IntUnaryOperator room) {
        List<Quota> quotas = quotas(racks, partitions, replicationFactor, room);
        quotas.sort(Comparator.comparing(quota -> quota.rack));
        List<List<Quota>> dealt =
                Stream.<List<Quota>>generate(ArrayList::new).limit(partitions).toList();
        int next = 0;
        for (Quota quota : quotas) {
            for (int copy = 0; copy < quota.replicas; copy++) {
                dealt.get(next++ % partitions).add(quota);
            }
        }
        List<List<Integer>> assignment = new ArrayList<>();
        for (List<Quota> holders : dealt) {
            holders.forEach(quota -> quota.credit++);
            Quota leader = Collections.max(holders, Comparator.comparingInt(quota -> quota.credit));
            leader.credit -= replicationFactor;
            Collections.rotate(holders, -holders.indexOf(leader));
            assignment.add(holders.stream().map(quota -> quota.broker).toList());
        }
        return assignment;
    }

    private static List<Quota> quotas(
            SortedMap<Integer, String> racks, int partitions, int replicationFactor, IntUnaryOperator room) {
        List<Quota> quotas = new ArrayList<>();
        racks.forEach(
                (broker, rack) -> quotas.add(new Quota(broker, rack, Math.min(partitions, room.applyAsInt(broker)))));
        SortedMap<String, Integer> byRack = new TreeMap<>();
        Comparator<Quota> better = Comparator.<Quota>comparingInt(
                        quota -> byRack.getOrDefault(quota.rack, 0) / partitions)
                .thenComparingInt(quota -> quota.replicas);
        for (int given = 0; given < partitions * replicationFactor; given++) {
            Quota least = quotas.stream()
                    .filter(quota -> quota.replicas < quota.room)
                    .min(better)
                    .orElseThrow();
            least.replicas++;
            byRack.merge(least.rack, 1, Integer::sum);
        }
        return quotas;
    }

    /** One broker's part of the new replicas. */
    private static final class Quota {
        private final int broker;
        private final String rack;
        private final int room;
        private int replicas;

        /** Earned by replicas and spent on leaders, so that each broker leads the same share of what it holds. */
        private int credit;

        Quota(int broker, String rack, int room) {
            this.broker = broker;
            this.rack = rack;
            this.room = room;
        }
    }
}
