package io.tidemark.sim.txn;

import io.tidemark.model.ProducerIdAndEpoch;
import io.tidemark.model.TopicPartition;
import io.tidemark.model.TxnState;
import io.tidemark.sim.check.BatchMark;
import io.tidemark.sim.check.LogContents;
import io.tidemark.sim.check.RecordMark;
import io.tidemark.sim.check.RunChecks;
import io.tidemark.txn.StoredTxn;
import io.tidemark.txn.TxnDecision.TxnRecord;
import io.tidemark.txn.store.TxnCodec;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;

/** The last committed value of each transactional id in the transaction topic. */
final class CoordinatorLog {
    private final RunChecks cluster;
    private final SortedMap<TopicPartition, Integer> batchesRead = new TreeMap<>();
    private final SortedMap<String, StoredTxn> values = new TreeMap<>();

    CoordinatorLog(RunChecks cluster, List<TopicPartition> partitions) {
        this.cluster = cluster;
        partitions.forEach(partition -> batchesRead.put(partition, 0));
    }

    /** Whether the id has a transaction of this producer and epoch that is not complete, and includes the partition. */
    boolean hasOpen(String transactionalId, ProducerIdAndEpoch producer, TopicPartition partition) {
        batchesRead.replaceAll(this::readFrom);
        StoredTxn txn = values.get(transactionalId);
        return txn != null
                && txn.state().isOpen()
                && txn.partitions().contains(partition)
                && writerOf(txn).equals(producer);
    }

    /** A decision may have raised the epoch. */
    private static ProducerIdAndEpoch writerOf(StoredTxn txn) {
        return txn.state() == TxnState.ONGOING
                ? txn.producer()
                : txn.history().get(txn.history().size() - 1).producer();
    }

    private int readFrom(TopicPartition partition, int first) {
        int next = first;
        for (BatchMark batch : cluster.committed(partition, first)) {
            batch.records().forEach(this::apply);
            next++;
        }
        return next;
    }

    private void apply(RecordMark mark) {
        String value = mark.value();
        TxnRecord record = TxnCodec.decode(
                LogContents.bytes(Objects.requireNonNull(mark.key())), value == null ? null : LogContents.bytes(value));
        if (record != null) {
            values.compute(record.transactionalId(), (id, old) -> record.value());
        }
    }
}
