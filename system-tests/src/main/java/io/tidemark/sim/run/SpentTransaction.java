package io.tidemark.sim.run;

import io.tidemark.model.Acks;
import io.tidemark.model.ProducerIdAndEpoch;
import io.tidemark.model.TopicPartition;
import io.tidemark.model.TxnMarker;
import io.tidemark.model.TxnProtocol;
import io.tidemark.record.ProducerStamp;
import io.tidemark.record.RecordBatch;
import io.tidemark.replication.partition.LeaderAppend;
import io.tidemark.replication.partition.Partition;
import io.tidemark.sim.SimCluster;
import io.tidemark.sim.check.BatchMark;
import io.tidemark.sim.check.RecordMark;
import io.tidemark.sim.mirror.ProducedBatch;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Objects;
import java.util.function.Supplier;

/** A committed transaction of one record in {@link DeletionWorkload#KEYS}, whose marker stays only as long as that record. */
final class SpentTransaction {
    private static final TopicPartition KEYS = DeletionWorkload.KEYS;
    private static final String KEY = "transactional";
    private static final ProducerIdAndEpoch PRODUCER = new ProducerIdAndEpoch(7, (short) 0);

    /** Between the record and the marker, so that a response which is under way does not reach the marker. */
    private static final int SPACERS = 4;

    private final SimCluster cluster;
    private final DeletionWorkload workload;
    private final Partition leader;
    private boolean isForgotten;

    private SpentTransaction(SimCluster cluster, DeletionWorkload workload) {
        this.cluster = cluster;
        this.workload = workload;
        this.leader = cluster.currentLeader(KEYS).orElseThrow();
    }

    /** It stands in for the coordinator. The partition's leader must stay the same. */
    static SpentTransaction write(SimCluster cluster, DeletionWorkload workload) {
        SpentTransaction transaction = new SpentTransaction(cluster, workload);
        transaction.write();
        return transaction;
    }

    private void write() {
        append(() ->
                leader.appendTransactional(batch(ProducedBatch.Kind.TRANSACTIONAL, 0, KEY), -1, TxnProtocol.V1, 1, 0));
        for (int spacer = 0; spacer < SPACERS; spacer++) {
            workload.put("spacer-" + spacer);
        }
        append(() -> leader.appendMarker(
                new TxnMarker(PRODUCER, true, 0, 1), cluster.world().clock().wallMs()));
        // A producer's last batch is never removed.
        append(() -> leader.appendAsLeader(batch(ProducedBatch.Kind.PLAIN, 1, "later"), -1, Acks.ALL));
    }

    /** Writes the record's key again. Repeated, it rolls the segments that the cleaner waits for. */
    void supersede() {
        workload.put(KEY);
        isForgotten = Objects.requireNonNull(
                        cluster.checks().reread(KEYS, leader.view().leader()))
                .stream()
                .map(BatchMark::transaction)
                .noneMatch(mark -> mark != null && mark.isControl());
    }

    /** Whether the leader lacked the marker at the last {@link #supersede}. */
    boolean isForgotten() {
        return isForgotten;
    }

    private ByteBuffer batch(ProducedBatch.Kind kind, int sequence, String key) {
        ProducerStamp stamp = new ProducerStamp(PRODUCER.id(), PRODUCER.epoch(), sequence);
        return ProducedBatch.of(kind, stamp, cluster.world().clock().wallMs(), List.of(new RecordMark(0, key, key)))
                .bytes(0, RecordBatch.NO_EPOCH);
    }

    private void append(Supplier<LeaderAppend> write) {
        workload.at(KEYS, broker -> {
            LeaderAppend outcome = write.get();
            if (!(outcome instanceof LeaderAppend.Appended appended)) {
                throw new IllegalStateException("the finale's transaction is refused with " + outcome);
            }
            broker.replication().local().signals().appended(KEYS);
            broker.replication().local().signals().advanced(KEYS, appended.advance());
        });
    }
}
