package io.tidemark.client.admin;

import io.tidemark.client.TidemarkException;
import io.tidemark.client.net.Wire;
import io.tidemark.model.ActiveProducer;
import io.tidemark.model.ErrorCode;
import io.tidemark.model.TopicNames;
import io.tidemark.model.TopicPartition;
import io.tidemark.model.TxnDescription;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * Describes and aborts transactions. Obtained from {@link Admin#transactions}. Thread-safe. Requests are retried until
 * the admin's timeout, and futures fail with a {@link TidemarkException}.
 */
public final class TransactionAdmin {
    private final Admin admin;
    private final CoordinatorCalls calls;

    TransactionAdmin(Admin admin, CoordinatorCalls calls) {
        this.admin = admin;
        this.calls = calls;
    }

    /** Returns a view that waits this long for a coordinator, instead of the admin's timeout. It is closed with the admin. */
    public TransactionAdmin withTimeout(Duration timeout) {
        return new TransactionAdmin(admin, calls.withTimeout(timeout));
    }

    /**
     * Lists the transactional ids that the caller may describe, from all brokers. If the list may still be incomplete
     * at the timeout, {@link TransactionList#problems} says why.
     */
    public CompletableFuture<TransactionList> list() {
        return calls.list(TopicNames.TRANSACTIONS, TransactionAdminMapper.list(), TxnDescription::transactionalId)
                .thenApply(list ->
                        new TransactionList(list.items(), list.problems(), list.leadersChecked(), list.hidesSome()));
    }

    /** Describes a transactional id; empty if the coordinator does not know it. */
    public CompletableFuture<Optional<TxnDescription>> describe(String id) {
        return calls.find(id, TransactionAdminMapper.describe(id), ErrorCode.TRANSACTIONAL_ID_NOT_FOUND);
    }

    /**
     * Aborts the ongoing transaction, fences its producer, and returns the transaction as it was. Fails with INVALID_TXN_STATE if none is
     * ongoing, which is also the outcome of a retry after a lost response.
     */
    public CompletableFuture<TxnDescription> abort(String id, Wire.Effect effect) {
        return calls.call(id, TransactionAdminMapper.abort(id, effect));
    }

    /** The idempotent and transactional producers that a partition's leader knows. */
    public CompletableFuture<List<ActiveProducer>> producers(TopicPartition partition) {
        return admin.calls().sendToLeader(partition, TransactionAdminMapper.producers(partition));
    }

    /**
     * Aborts the open transaction that begins at this offset, in this partition only, and returns the offset. <b>That breaks atomicity if
     * the transaction commits elsewhere</b>, so first check {@link TransactionList#openOf} in a list that lacks no open transaction. Fails with
     * INVALID_TXN_STATE if none begins there, which is also the outcome of a retry after a lost response.
     */
    public CompletableFuture<Long> abortHanging(TopicPartition partition, long firstOffset) {
        return admin.calls().sendToLeader(partition, TransactionAdminMapper.abortHanging(partition, firstOffset));
    }

    /** On the loop. */
    void close() {
        calls.close();
    }
}
