package io.tidemark.server.autopilot;

import io.tidemark.client.reassign.ClusterLayout;
import io.tidemark.model.BrokerReplicas;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * A file system with log directories of one broker.
 *
 * @param deletingBytes the part of {@code usedBytes} that deleted replicas will free by themselves
 * @param low whether it is below its floor of free space
 */
record Volume(int broker, List<String> directories, long totalBytes, long usedBytes, long deletingBytes, boolean low) {
    /** Two readings of one file system differ by what is written in between, as a share of its size. */
    private static final double SAME = 1e-5;

    /** Directories with the same size and use are taken to share a file system. Those of unknown size are left out. */
    static List<Volume> of(BrokerReplicas report) {
        List<Volume> volumes = new ArrayList<>();
        for (BrokerReplicas.Directory each : report.directories()) {
            if (each.totalBytes() > 0) {
                Volume own = new Volume(
                        report.brokerId(),
                        List.of(each.path()),
                        each.totalBytes(),
                        each.totalBytes() - each.usableBytes(),
                        each.deletingBytes(),
                        each.low());
                Optional<Volume> shared =
                        volumes.stream().filter(own::looksLike).findFirst();
                shared.ifPresent(volumes::remove);
                volumes.add(shared.map(first -> first.with(own)).orElse(own));
            }
        }
        return volumes;
    }

    /** For people; also identifies it between readings. */
    String name() {
        return directories.getFirst() + " of broker " + broker;
    }

    long bytesAt(int percent) {
        return (long) (totalBytes / 100.0 * percent);
    }

    /** How far it is above that level once deleted replicas are freed. */
    long bytesAbove(int percent) {
        return usedBytes - deletingBytes - bytesAt(percent);
    }

    boolean holds(ClusterLayout.Partition partition) {
        BrokerReplicas.Replica copy = partition.copies().get(broker);
        return copy != null && directories.contains(copy.directory());
    }

    private boolean looksLike(Volume other) {
        return totalBytes == other.totalBytes && Math.abs(usedBytes - other.usedBytes) <= totalBytes * SAME;
    }

    private Volume with(Volume other) {
        return new Volume(
                broker,
                Stream.concat(directories.stream(), other.directories.stream()).toList(),
                totalBytes,
                usedBytes,
                deletingBytes + other.deletingBytes,
                low && other.low);
    }
}
