package io.tidemark.sim.check;

import io.tidemark.model.TopicPartition;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * Follows a partition's committed batches across losses. A loss takes effect when a leader commits a batch that does not continue the last
 * one; the invariants have checked by then that what it replaces is excused. A coordinator does so before its first response.
 */
public final class Lineage {
    private final RunChecks cluster;
    private final TopicPartition partition;

    /** The batch that was committed last at each offset. Those beyond {@link #end} can return with another replica. */
    private final NavigableMap<Long, BatchMark> latest = new TreeMap<>();

    private int seen;
    private long end;

    /**
     * @param kept the log from which the partition goes on
     * @param lost the batches that it has lost, or has got back
     */
    public record Loss(List<BatchMark> kept, List<BatchMark> lost) {}

    public Lineage(RunChecks cluster, TopicPartition partition) {
        this.cluster = cluster;
        this.partition = partition;
    }

    /** Reports what has happened since the last call, in order, and returns whether anything has. */
    public boolean follow(Consumer<Loss> onLoss, Consumer<BatchMark> onCommitted) {
        List<BatchMark> batches = cluster.durability().committed(partition, seen);
        for (BatchMark batch : batches) {
            seen++;
            if (!cluster.durability().isIntact(partition)) {
                continueAt(batch.baseOffset(), onLoss);
                between(batch.baseOffset(), batch.lastOffset() + 1).forEach(old -> latest.remove(old.baseOffset()));
            }
            latest.put(batch.baseOffset(), batch);
            end = batch.lastOffset() + 1;
            onCommitted.accept(batch);
        }
        return !batches.isEmpty();
    }

    /** The log ends at that offset. Reports a loss if that is news, and a disaster explains it. */
    public void continueAt(long offset, Consumer<Loss> onLoss) {
        if (offset != end && !cluster.durability().isIntact(partition)) {
            List<BatchMark> kept = latest.values().stream()
                    .filter(batch -> batch.lastOffset() < offset)
                    .toList();
            onLoss.accept(new Loss(kept, between(Math.min(offset, end), Math.max(offset, end))));
            end = offset;
        }
    }

    private List<BatchMark> between(long from, long to) {
        return latest.headMap(to).values().stream()
                .filter(batch -> batch.lastOffset() >= from)
                .toList();
    }
}
