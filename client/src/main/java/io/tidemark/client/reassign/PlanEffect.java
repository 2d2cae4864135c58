package io.tidemark.client.reassign;

import io.tidemark.model.PartitionMove;
import io.tidemark.model.TopicPartition;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/** What a plan does to each broker. */
public record PlanEffect(List<Broker> brokers) {
    /** Replicas, preferred leaders and bytes of a broker or a rack. */
    public record Share(int replicas, int leaders, long bytes) {
        private static final Share NONE = new Share(0, 0, 0);

        Share plus(Share other) {
            return new Share(replicas + other.replicas, leaders + other.leaders, bytes + other.bytes);
        }
    }

    /** A share before and after the plan. */
    public record Change(Share before, Share after) {}

    /**
     * One broker, live or not.
     *
     * @param outBytes what it sends as the present leader of moving partitions
     * @param peakDiskPercent as {@link PlacementRules} bounds it; 0 if it is not known
     */
    public record Broker(int id, String rack, Change change, long inBytes, long outBytes, double peakDiskPercent) {}

    /** The effect of a plan whose moves start from this layout. */
    public static PlanEffect of(Plan plan, ClusterLayout layout) {
        Map<TopicPartition, List<Integer>> targets = new HashMap<>();
        plan.moves()
                .forEach(
                        each -> targets.put(each.move().partition(), each.move().to()));
        SortedMap<Integer, Share> before = new TreeMap<>();
        Map<Integer, Share> after = new HashMap<>();
        Map<Integer, Long> in = new HashMap<>();
        Map<Integer, Long> out = new HashMap<>();
        layout.brokers().keySet().forEach(id -> before.put(id, Share.NONE));
        for (ClusterLayout.Partition partition : layout.partitions().values()) {
            PartitionMove move = partition.moveTo(
                    targets.getOrDefault(partition.name(), partition.state().replicas()));
            count(before, move.from(), partition.sizeBytes());
            count(after, move.to(), partition.sizeBytes());
            for (int id : move.adding()) {
                in.merge(id, partition.sizeBytes(), Long::sum);
                out.merge(partition.state().leader(), partition.sizeBytes(), Long::sum);
            }
        }
        List<Broker> brokers = new ArrayList<>();
        before.forEach((id, share) -> {
            ClusterLayout.Broker live = layout.brokers().get(id);
            long inBytes = in.getOrDefault(id, 0L);
            brokers.add(new Broker(
                    id,
                    layout.rackOf(id),
                    new Change(share, after.getOrDefault(id, Share.NONE)),
                    inBytes,
                    out.getOrDefault(id, 0L),
                    live == null ? 0 : live.percentWith(inBytes)));
        });
        return new PlanEffect(List.copyOf(brokers));
    }

    /** The sums of each rack, by its name. */
    public SortedMap<String, Change> racks() {
        SortedMap<String, Change> racks = new TreeMap<>();
        brokers.forEach(broker -> racks.merge(
                broker.rack(),
                broker.change(),
                (a, b) -> new Change(a.before().plus(b.before()), a.after().plus(b.after()))));
        racks.remove("");
        return racks;
    }

    /** How long the busiest broker needs at a positive throttle, without what is produced meanwhile. */
    public long secondsAt(long bytesPerSecond) {
        long most = brokers.stream()
                .mapToLong(broker -> Math.max(broker.inBytes(), broker.outBytes()))
                .max()
                .orElse(0);
        return (long) Math.ceil((double) most / bytesPerSecond);
    }

    private static void count(Map<Integer, Share> shares, List<Integer> replicas, long sizeBytes) {
        replicas.forEach(id ->
                shares.merge(id, new Share(1, id.equals(replicas.getFirst()) ? 1 : 0, sizeBytes), Share::plus));
    }
}
