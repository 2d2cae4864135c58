package io.tidemark.sim.txn;

import io.tidemark.model.ProducerIdAndEpoch;
import io.tidemark.model.TopicPartition;
import io.tidemark.model.TxnState;
import io.tidemark.sim.check.BatchMark;
import io.tidemark.sim.check.Lineage;
import io.tidemark.sim.check.LogContents;
import io.tidemark.sim.check.RunChecks;
import io.tidemark.txn.StoredTxn;
import io.tidemark.txn.TxnDecision.TxnRecord;
import io.tidemark.txn.store.TxnCodec;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** The last committed value of each transactional id in the transaction topic. */
final class CoordinatorLog {
    private final List<Lineage> partitions;
    private final SortedMap<String, StoredTxn> values = new TreeMap<>();
    private final SortedMap<Long, String> idsByProducer = new TreeMap<>();

    CoordinatorLog(RunChecks cluster, List<TopicPartition> partitions) {
        this.partitions =
                partitions.stream().map(each -> new Lineage(cluster, each)).toList();
    }

    /** @param onLoss gets the id of each lost record; the id's value here is wrong until its next record */
    void follow(Consumer<String> onLoss) {
        for (Lineage partition : partitions) {
            partition.follow(
                    loss -> loss.lost().stream()
                            .flatMap(CoordinatorLog::records)
                            .forEach(record -> onLoss.accept(record.transactionalId())),
                    batch -> records(batch).forEach(this::apply));
        }
    }

    /** The transactional id that was granted the producer id; empty if none was. */
    String idOf(long producerId) {
        return idsByProducer.getOrDefault(producerId, "");
    }

    /** Whether the id has a transaction of this producer and epoch that is not complete, and includes the partition. */
    boolean hasOpen(String transactionalId, ProducerIdAndEpoch producer, TopicPartition partition) {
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
                : txn.history().getLast().producer();
    }

    private void apply(TxnRecord record) {
        StoredTxn value = values.compute(record.transactionalId(), (id, old) -> record.value());
        if (value != null) {
            idsByProducer.put(value.producer().id(), record.transactionalId());
        }
    }

    private static Stream<TxnRecord> records(BatchMark batch) {
        return batch.records().stream().flatMap(mark -> {
            String value = mark.value();
            return Stream.ofNullable(TxnCodec.decode(
                    LogContents.bytes(Objects.requireNonNull(mark.key())),
                    value == null ? null : LogContents.bytes(value)));
        });
    }
}
