package io.tidemark.client.reassign;

import io.tidemark.model.PartitionMove;
import io.tidemark.model.ReassignmentStatus;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;

/**
 * A reassignment's copy rate, and the rate at which producers add to the data to copy. Both are exponentially decaying
 * averages with a time constant of 30 s. Bytes and seconds decay alike, so the first samples weigh no more than the
 * time that they cover.
 */
public record CopyRate(double copiedBytes, double inflowBytes, double seconds) {
    /** The rate before two samples have been compared. */
    public static final CopyRate UNKNOWN = new CopyRate(0, 0, 0);

    private static final double FADE_SECONDS = 30;

    /** Returns the rate updated with the progress between two samples of one reassignment. */
    public CopyRate next(CopyProgress before, CopyProgress now, double elapsedSeconds) {
        long copied = 0;
        long inflow = 0;
        for (int i = 0; i < now.moves().size(); i++) {
            CopyProgress.Move then = before.moves().get(i);
            CopyProgress.Move move = now.moves().get(i);
            long appended = then.leftBytes().size()
                    * now.layout()
                            .partitionOf(move.status().move())
                            .map(each -> each.appendedSince(before.layout()))
                            .orElse(0L);
            inflow += appended;
            if (then.source() >= 0 && move.source() >= 0 && move.status().step() != ReassignmentStatus.Step.QUEUED) {
                copied += Math.max(0, then.bytesLeft() + appended - move.bytesLeft());
            }
        }
        double fade = Math.exp(-elapsedSeconds / FADE_SECONDS);
        return new CopyRate(copiedBytes * fade + copied, inflowBytes * fade + inflow, seconds * fade + elapsedSeconds);
    }

    public long bytesPerSecond() {
        return seconds == 0 ? 0 : Math.round(copiedBytes / seconds);
    }

    public long inflowBytesPerSecond() {
        return seconds == 0 ? 0 : Math.round(inflowBytes / seconds);
    }

    /** {@code left / (rate - inflow)}; empty unless the reassignment runs and gains on the producers. */
    public Optional<Long> etaSeconds(CopyProgress progress) {
        double gain = (double) bytesPerSecond() - inflowBytesPerSecond();
        boolean ends = gain > 0 && progress.isKnown() && progress.status().state() == ReassignmentStatus.State.RUNNING;
        return ends ? Optional.of((long) Math.ceil(progress.bytesLeft() / gain)) : Optional.empty();
    }

    /**
     * The bytes that the busiest broker would have sent or received between two layouts just to keep up with producers, had its {@code batchSize}
     * busiest moves run together. A throttle has to allow more for the moves to end.
     */
    public static long bytesToKeepUp(
            List<PartitionMove> moves, int batchSize, ClusterLayout before, ClusterLayout now) {
        return ofBusiestBroker(moves, batchSize, now, partition -> partition.appendedSince(before));
    }

    static long ofBusiestBroker(
            List<PartitionMove> moves,
            int batchSize,
            ClusterLayout now,
            ToLongFunction<ClusterLayout.Partition> inflow) {
        Map<Integer, List<Long>> in = new HashMap<>();
        Map<Integer, List<Long>> out = new HashMap<>();
        moves.forEach(move -> now.partitionOf(move).ifPresent(partition -> {
            long appended = inflow.applyAsLong(partition);
            move.adding()
                    .forEach(id ->
                            in.computeIfAbsent(id, broker -> new ArrayList<>()).add(appended));
            out.computeIfAbsent(partition.state().leader(), broker -> new ArrayList<>())
                    .add(appended * move.adding().size());
        }));
        return Stream.concat(in.values().stream(), out.values().stream())
                .mapToLong(flows -> flows.stream()
                        .sorted(Comparator.reverseOrder())
                        .limit(batchSize)
                        .reduce(0L, Long::sum))
                .max()
                .orElse(0);
    }
}
