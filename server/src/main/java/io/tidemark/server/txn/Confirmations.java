package io.tidemark.server.txn;

import io.tidemark.model.ProducerIdAndEpoch;
import io.tidemark.model.TopicPartition;
import io.tidemark.replication.produce.Produce;
import io.tidemark.txn.TxnResponse;
import java.util.SortedSet;
import java.util.function.Consumer;

/** Asks a transaction's coordinator, wherever it is, before the transaction first writes to partitions. Thread-safe; never blocks. */
@FunctionalInterface
public interface Confirmations {
    /**
     * Verifies the partitions in version 1, and adds them in version 2.
     *
     * @param callback gets {@link TxnResponse.Added} or {@link TxnResponse.Failed}, once, on any thread, within a bounded time
     */
    void confirm(
            Produce.Transaction transaction,
            ProducerIdAndEpoch producer,
            SortedSet<TopicPartition> partitions,
            Consumer<TxnResponse> callback);
}
