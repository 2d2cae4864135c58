package io.tidemark.server.autopilot;

import io.tidemark.client.reassign.ClusterLayout;
import io.tidemark.model.AutopilotStatus.Duty;
import io.tidemark.model.BrokerReplicas;
import io.tidemark.model.SafetyRule;
import io.tidemark.model.SafetyRules;
import io.tidemark.model.TopicPartition;
import io.tidemark.model.internal.AutopilotSettings;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.ToLongFunction;

/**
 * How much room each broker has for a duty (A4). A broker picks the directory of a new replica itself, so its room is that of its
 * tightest one. Pure.
 */
final class DiskSpace {
    /** The points between the level that starts a relief, the one that ends it, and the one up to which tuning fills. */
    private static final int MARGIN = 5;

    private static final int REBUILD_PERCENT = 90;
    private static final Duration HOUR = Duration.ofHours(1);

    /** Covers the indexes and snapshots of new replicas, which no reported size includes: about 0.5 % of a log by default. */
    private static final int RESERVE_PERCENT = 1;

    private final SafetyRules rules;
    private final SortedMap<Integer, List<Volume>> volumes = new TreeMap<>();

    /** By broker, how much its present and promised replicas have yet to grow. */
    private final Map<Integer, Long> owed = new HashMap<>();

    private final Deque<Hour> day = new ArrayDeque<>();

    /** When each receiver last lost a duty's move for lack of room, within the last day. */
    private final Map<Receiver, Long> overfilledNanos = new HashMap<>();

    private record Receiver(int broker, Duty duty) {}

    /** @param peaks the most bytes used, by the volume's name, as if the replicas that came later had been there */
    private record Hour(long startNanos, Map<String, Long> peaks) {}

    DiskSpace(SafetyRules rules) {
        this.rules = rules;
    }

    /** How full the duty may make a disk. */
    static int limitPercent(Duty duty, AutopilotSettings settings) {
        return switch (duty) {
            case REBUILD -> Math.max(REBUILD_PERCENT, settings.diskPercent());
            case DISK, RACKS -> settings.diskPercent() - MARGIN;
            case LEADERS, FILL, LOAD -> settings.diskPercent() - 2 * MARGIN;
        };
    }

    static boolean isTiered(ClusterLayout.Partition partition) {
        for (BrokerReplicas.Replica copy : partition.copies().values()) {
            if (copy.tier().isPresent()) {
                return true;
            }
        }
        return false;
    }

    /** 0 for a stray, which a new replica does not continue. */
    static long sizeOn(ClusterLayout.Partition partition, int broker) {
        BrokerReplicas.Replica copy = partition.copies().get(broker);
        return copy == null || copy.role() == BrokerReplicas.Role.STRAY ? 0 : copy.sizeBytes();
    }

    void observe(Reading reading, Map<TopicPartition, Sighting> earlier) {
        volumes.clear();
        reading.reports().forEach((id, report) -> volumes.put(id, Volume.of(report)));
        raisePeaks(earlier, reading.layout());
        notePeaks(reading.nanos(), reading.view().settings());
        long dayNanos = reading.view().settings().scaled(TrafficMeans.DAY).toNanos();
        overfilledNanos.values().removeIf(at -> reading.nanos() - at >= dayNanos);
        owed.clear();
        for (ClusterLayout.Partition partition : reading.layout().partitions().values()) {
            if (partition.state().isr().size() < partition.state().replicas().size() || isTiered(partition)) {
                partition.state().replicas().forEach(id -> owed.merge(id, growth(partition, id), Long::sum));
            }
        }
        reading.view().runs().stream()
                .flatMap(run -> MoveLimits.open(run.status()))
                .forEach(move -> reading.layout()
                        .partitionOf(move)
                        .ifPresent(partition -> move.adding().stream()
                                .filter(id -> !partition.state().replicas().contains(id))
                                .forEach(id -> owed.merge(id, growth(partition, id), Long::sum))));
    }

    /** Of the brokers that responded. */
    List<Volume> volumes() {
        return volumes.values().stream().flatMap(List::stream).toList();
    }

    /** Empty if the broker did not report the replica. */
    Optional<Volume> volumeOf(ClusterLayout.Partition partition, int broker) {
        return volumes.getOrDefault(broker, List.of()).stream()
                .filter(volume -> volume.holds(partition))
                .findFirst();
    }

    /** What a new replica takes in the end. A tiered one copies only the tail, and then grows as large as the others. */
    long footprint(ClusterLayout.Partition partition) {
        long bytes = partition.sizeBytes();
        if (isTiered(partition) && rules.keeps(SafetyRule.PLAN_COUNTS_LOCAL_SIZE)) {
            for (int broker : partition.state().isr()) {
                bytes = Math.max(bytes, sizeOn(partition, broker));
            }
        }
        return bytes;
    }

    /** What the broker's replica lacks of the footprint. */
    long growth(ClusterLayout.Partition partition, int broker) {
        return Math.max(0, footprint(partition) - sizeOn(partition, broker));
    }

    /** The broker with the disk that the duty must reckon with. */
    ClusterLayout.Broker asReceiver(ClusterLayout.Broker broker, Duty duty, AutopilotSettings settings) {
        int limit = limitPercent(duty, settings);
        ToLongFunction<Volume> used = duty.isRepair() ? Volume::usedBytes : this::peak;
        return volumes.getOrDefault(broker.id(), List.of()).stream()
                // A low directory gets no new replica, but only a rebuild is urgent enough for such a broker.
                .filter(volume -> duty != Duty.REBUILD || !volume.low())
                .min(Comparator.comparing((Volume volume) -> !volume.low())
                        .thenComparingLong(volume -> volume.bytesAt(limit) - used.applyAsLong(volume)))
                .map(volume -> new ClusterLayout.Broker(
                        broker.id(),
                        broker.rack(),
                        broker.availability(),
                        volume.totalBytes(),
                        used.applyAsLong(volume) + owed.getOrDefault(broker.id(), 0L),
                        volume.low(),
                        broker.freeReplicas()))
                .orElse(broker);
    }

    /** A move of the duty to that broker is cancelled for lack of room. */
    void onOverfilled(int broker, Duty duty, long nanos) {
        overfilledNanos.put(new Receiver(broker, duty), nanos);
    }

    /**
     * A receiver as a new plan must see it. One that a copy has overfilled has room again once that copy is deleted; without a reserve it
     * would get the same move, and lose it, forever.
     */
    ClusterLayout.Broker withReserve(ClusterLayout.Broker broker, Duty duty) {
        if (!overfilledNanos.containsKey(new Receiver(broker.id(), duty))) {
            return broker;
        }
        return new ClusterLayout.Broker(
                broker.id(),
                broker.rack(),
                broker.availability(),
                broker.diskBytes(),
                broker.usedBytes() + broker.diskBytes() / 100 * RESERVE_PERCENT,
                broker.diskLow(),
                broker.freeReplicas());
    }

    /** Adds what moves have brought. Otherwise each plan at a quiet hour would hand out the same room again. */
    private void raisePeaks(Map<TopicPartition, Sighting> earlier, ClusterLayout layout) {
        for (ClusterLayout.Partition now : layout.partitions().values()) {
            Sighting before = earlier.get(now.name());
            for (int id : now.state().replicas()) {
                long brought = before == null ? 0 : before.copiedUntil(now, id);
                if (brought > 0) {
                    volumeOf(now, id)
                            .map(Volume::name)
                            .ifPresent(name -> day.forEach(
                                    hour -> hour.peaks().computeIfPresent(name, (key, peak) -> peak + brought)));
                }
            }
        }
    }

    private void notePeaks(long nanos, AutopilotSettings settings) {
        long keptNanos = settings.scaled(TrafficMeans.DAY.plus(HOUR)).toNanos();
        day.removeIf(hour -> nanos - hour.startNanos() > keptNanos);
        if (day.isEmpty()
                || nanos - day.getLast().startNanos() >= settings.scaled(HOUR).toNanos()) {
            day.add(new Hour(nanos, new HashMap<>()));
        }
        volumes().forEach(volume -> day.getLast().peaks().merge(volume.name(), volume.usedBytes(), Math::max));
    }

    private long peak(Volume volume) {
        String name = volume.name();
        return day.stream()
                .mapToLong(hour -> hour.peaks().getOrDefault(name, 0L))
                .reduce(0, Math::max);
    }
}
