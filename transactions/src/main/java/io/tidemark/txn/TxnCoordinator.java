package io.tidemark.txn;

import java.util.function.Consumer;

/**
 * The transactional ids that one broker coordinates. It authorizes nothing. Thread-safe, and never blocks; each callback runs exactly once, on
 * any thread, and must not block. Any request can fail with NOT_COORDINATOR, COORDINATOR_NOT_AVAILABLE or COORDINATOR_LOAD_IN_PROGRESS.
 */
public interface TxnCoordinator {
    /** Gives {@link TxnResponse.Located}, or FORMAT_TOO_OLD. Creates the transaction topic if there is none. */
    void find(String transactionalId, Consumer<TxnResponse> callback);

    /** Runs a request. Requests of one thread for one id are applied in order, but Describe and Abort pass those that wait. */
    void submit(TxnRequest request, Consumer<TxnResponse> callback);

    /** Gives {@link TxnResponse.Listed}, with the ids of all partitions of the transaction topic that this broker leads. */
    void list(Consumer<TxnResponse> callback);
}
