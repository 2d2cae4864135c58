package io.tidemark.txn;

import io.tidemark.model.ProducerIdAndEpoch;
import io.tidemark.model.TopicPartition;
import io.tidemark.model.TxnProtocol;
import java.util.SortedSet;
import org.jspecify.annotations.Nullable;

/** A request to the coordinator of a transactional id. Each may be repeated after a lost response. */
public sealed interface TxnRequest {
    String transactionalId();

    /**
     * Aborts the open transaction, if there is one, and gets {@link TxnResponse.Granted} with a new epoch.
     *
     * @param current of a producer that recovers from an error (KIP-360); null from a new one, which fences all others
     */
    record Init(
            String transactionalId, int timeoutMs, @Nullable ProducerIdAndEpoch current) implements TxnRequest {}

    /** Adds partitions, and begins a transaction if none is open. Gets {@link TxnResponse.Added}. A group counts as its partition of the offsets topic. */
    record Add(
            String transactionalId,
            ProducerIdAndEpoch producer,
            SortedSet<TopicPartition> partitions,
            TxnProtocol protocol)
            implements TxnRequest {}

    /** Gets {@link TxnResponse.Added} if the ongoing transaction has all the partitions, else INVALID_TXN_STATE. For leaders, in version 1. */
    record Verify(String transactionalId, ProducerIdAndEpoch producer, SortedSet<TopicPartition> partitions)
            implements TxnRequest {}

    /** Gets {@link TxnResponse.Granted} once the decision is committed. */
    record End(String transactionalId, ProducerIdAndEpoch producer, boolean commit, TxnProtocol protocol)
            implements TxnRequest {}

    /** Gets {@link TxnResponse.Described}. A decided transaction shows only the partitions that may lack its marker. */
    record Describe(String transactionalId) implements TxnRequest {}

    /** An operator aborts the ongoing transaction and fences its producer. Gets {@link TxnResponse.Described}, with the state before. A repeated one gets that too, and any other INVALID_TXN_STATE. */
    record Abort(String transactionalId, boolean validateOnly) implements TxnRequest {}
}
