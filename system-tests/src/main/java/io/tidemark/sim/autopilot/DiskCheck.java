package io.tidemark.sim.autopilot;

import io.tidemark.model.AutopilotStatus.Duty;
import io.tidemark.model.PartitionState;
import io.tidemark.model.TopicPartition;
import io.tidemark.sim.SimCluster;
import io.tidemark.sim.SimHost;
import io.tidemark.sim.check.StoredMove;
import java.util.ArrayDeque;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.ToLongFunction;
import java.util.stream.LongStream;

/**
 * No reassignment takes a receiver's disk past its duty's limit (A4). A plan rests on a reading of some age, so each disk and each
 * partition counts with its lowest size of that time. A tiered partition counts with its local size.
 */
final class DiskCheck {
    static final int RELIEVED_ABOVE_PERCENT = 80;

    private static final double ALL_PERCENT = 100;
    /** What can come and go between two samples. */
    private static final int TOLERANCE_PERCENT = 1;

    private final SimCluster cluster;
    private final Awareness awareness;
    private final int diskBytes;
    private final long oldestReadingMs;
    private final ArrayDeque<Sample> samples = new ArrayDeque<>();

    private record Sample(long atMs, SortedMap<Integer, Long> used, SortedMap<TopicPartition, Long> sizes) {}

    DiskCheck(SimCluster cluster, Awareness awareness, int diskBytes, long oldestReadingMs) {
        this.cluster = cluster;
        this.awareness = awareness;
        this.diskBytes = diskBytes;
        this.oldestReadingMs = oldestReadingMs;
    }

    static int limitPercent(Duty duty) {
        return switch (duty) {
            case REBUILD -> 90;
            case DISK, RACKS -> 75;
            case LEADERS, FILL, LOAD -> 70;
        };
    }

    void sample(Stored now) {
        Sample sample = new Sample(awareness.nowMs(), new TreeMap<>(), new TreeMap<>());
        cluster.hosts().forEach((id, host) -> sample.used.put(id, host.gauge().usedBytes(host.disk())));
        now.states()
                .forEach((partition, state) ->
                        sample.sizes.put(partition, sizes(state).min().orElse(0)));
        samples.add(sample);
        while (samples.element().atMs < awareness.untilMs() - oldestReadingMs) {
            samples.remove();
        }
    }

    /** Of the in-sync copies that run. */
    LongStream sizes(PartitionState state) {
        return state.isrIds().stream()
                .flatMap(id -> cluster.partitionOf(id, state.partition()).stream())
                .mapToLong(replica -> replica.log().sizeBytes());
    }

    /** How full the disk would be now with so much more on it. */
    double percent(int brokerId, long moreBytes) {
        SimHost host = cluster.machine(brokerId);
        return (host.gauge().usedBytes(host.disk()) + moreBytes) * ALL_PERCENT / diskBytes;
    }

    /** What leaves a receiver is not subtracted, since that move may come last. */
    void onStored(List<StoredMove> moves, Duty duty) {
        SortedMap<Integer, Long> planned = new TreeMap<>();
        for (StoredMove move : moves) {
            for (int id : move.move().adding()) {
                planned.putIfAbsent(id, lowest(sample -> sample.used.getOrDefault(id, 0L)));
                long bytes =
                        planned.merge(id, lowest(sample -> sample.sizes.getOrDefault(move.partition(), 0L)), Long::sum);
                double percent = bytes * ALL_PERCENT / diskBytes;
                MoveRule.A4.require(
                        percent <= limitPercent(duty) + TOLERANCE_PERCENT,
                        () -> move + " takes the disk of broker " + id + " to " + Math.round(percent) + " %");
            }
        }
    }

    private long lowest(ToLongFunction<Sample> bytes) {
        return samples.stream().mapToLong(bytes).min().orElse(0);
    }
}
