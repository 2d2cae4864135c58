package io.tidemark.sim.queue;

import io.tidemark.core.log.Log;
import io.tidemark.model.TopicPartition;
import io.tidemark.model.TxnMarker;
import io.tidemark.sim.check.BatchMark;
import io.tidemark.sim.check.LogContents;
import io.tidemark.sim.check.RecordMark;
import io.tidemark.sim.check.ReplicaMirror;
import io.tidemark.sim.check.RunChecks;
import io.tidemark.sim.check.TxnMark;
import io.tidemark.sim.excuse.Excuse;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;

/** Every batch that was ever committed in a partition of the queue, and what the log was free to remove. */
final class SourceLog {
    final TopicPartition partition;

    private final SimQueue queue;
    private final RunChecks cluster;
    private final List<BatchMark> batches = new ArrayList<>();
    private long highestStart;
    private long lowestLost = Long.MAX_VALUE;

    SourceLog(SimQueue queue, TopicPartition partition) {
        this.queue = queue;
        this.cluster = queue.cluster.checks();
        this.partition = partition;
    }

    void follow() {
        batches.addAll(cluster.durability().committed(partition, batches.size()));
        for (ReplicaMirror mirror : cluster.mirrors().of(partition)) {
            if (mirror.leads()) {
                queue.cluster
                        .partitionOf(mirror.brokerId(), partition)
                        .ifPresent(leader -> highestStart =
                                Math.max(highestStart, leader.tier().logStartOffset()));
            }
        }
    }

    /** More than one only after a loss. */
    List<BatchMark> at(long offset) {
        return batches.stream().filter(batch -> batch.recordAt(offset) != null).toList();
    }

    /** What the leader has on its disk, and before that the batches that it has evicted or deleted and that no loss may have taken. */
    List<BatchMark> remaining() {
        Log local = queue.cluster.currentLeader(partition).orElseThrow().log();
        List<RecordMark> notOwed = cluster.durability().notOwed(partition);
        Stream<BatchMark> earlier = batches.stream()
                .filter(batch -> batch.lastOffset() < local.startOffset())
                .filter(batch -> batch.records().stream().noneMatch(notOwed::contains));
        return Stream.concat(earlier, LogContents.read(local, 0).stream()).toList();
    }

    /** Whether the log has lost a committed record at or below the offset; if so, the run uses the excuse. */
    boolean excusesTruncation(long offset) {
        if (offset < lowestLost && !cluster.durability().isIntact(partition)) {
            cluster.durability()
                    .notOwed(partition)
                    .forEach(record -> lowestLost = Math.min(lowestLost, record.offset()));
        }
        return cluster.excuses().useIf(Excuse.TRUNCATED_QUEUE, offset >= lowestLost);
    }

    /** Checks W6. */
    void checkDelivered(RecordMark record) {
        boolean isDeliverable = at(record.offset()).stream()
                .filter(batch -> batch.records().contains(record) && !isMarker(batch))
                .anyMatch(batch ->
                        batch.transaction() == null || !queue.settings.readsCommitted() || hasOutcome(batch, true));
        if (!isDeliverable && !cluster.durability().wasCommittedInVain(partition, record)) {
            throw QueueRule.W6.violation("offset " + record.offset() + " of " + partition
                    + " is delivered, but is a marker or not committed");
        }
    }

    /** Whether the queue may pass that offset of the batch without any member's word. */
    boolean maySkip(BatchMark batch, long offset) {
        return isMarker(batch)
                || (queue.settings.readsCommitted() && hasOutcome(batch, false))
                || mayBeRemoved(batch, offset);
    }

    boolean mayBeRemoved(BatchMark batch, long offset) {
        if (offset < highestStart) {
            return true;
        }
        String key = Objects.requireNonNull(batch.recordAt(offset)).key();
        return queue.compacted.contains(partition.topic())
                && (hasOutcome(batch, false)
                        || Stream.concat(
                                        batches.stream().flatMap(each -> each.records().stream()),
                                        cluster.durability().notOwed(partition).stream())
                                .anyMatch(later -> later.offset() > offset && Objects.equals(later.key(), key)));
    }

    static boolean isMarker(BatchMark batch) {
        TxnMark mark = batch.transaction();
        return mark != null && mark.isControl();
    }

    /** The producer's next marker decides. If the log has lost that one, so does the one after it. */
    boolean hasOutcome(BatchMark batch, boolean isCommit) {
        TxnMark own = batch.transaction();
        for (BatchMark later : batches) {
            TxnMark mark = later.transaction();
            TxnMarker marker = mark == null ? null : mark.marker();
            boolean ends = own != null
                    && marker != null
                    && marker.producer().id() == own.producer().id()
                    && later.baseOffset() > batch.lastOffset();
            if (ends && Objects.requireNonNull(marker).commit() == isCommit) {
                return true;
            } else if (ends && !cluster.durability().notOwed(partition).containsAll(later.records())) {
                return false;
            }
        }
        return false;
    }
}
