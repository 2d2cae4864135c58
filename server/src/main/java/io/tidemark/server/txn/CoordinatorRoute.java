package io.tidemark.server.txn;

import io.tidemark.model.BrokerRegistration;
import io.tidemark.model.ErrorCode;
import io.tidemark.model.ProducerIdAndEpoch;
import io.tidemark.model.TopicPartition;
import io.tidemark.model.TxnProtocol;
import io.tidemark.replication.produce.Produce;
import io.tidemark.server.metadata.ClusterView;
import io.tidemark.txn.TxnCoordinator;
import io.tidemark.txn.TxnRequest;
import io.tidemark.txn.TxnResponse;
import java.util.SortedSet;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** Reaches the coordinator of a transactional id, on this broker or another. One attempt for each call: clients retry. */
public final class CoordinatorRoute implements Confirmations {
    private final int localBrokerId;
    private final Supplier<ClusterView> view;
    private final TxnCoordinator local;
    private final TxnPeers peers;

    public CoordinatorRoute(int localBrokerId, Supplier<ClusterView> view, TxnCoordinator local, TxnPeers peers) {
        this.localBrokerId = localBrokerId;
        this.view = view;
        this.local = local;
        this.peers = peers;
    }

    @Override
    public void confirm(
            Produce.Transaction transaction,
            ProducerIdAndEpoch producer,
            SortedSet<TopicPartition> partitions,
            Consumer<TxnResponse> callback) {
        TxnRequest request = transaction.protocol() == TxnProtocol.V1
                ? new TxnRequest.Verify(transaction.id(), producer, partitions)
                : new TxnRequest.Add(transaction.id(), producer, partitions, TxnProtocol.V2);
        local.find(transaction.id(), response -> {
            if (response instanceof TxnResponse.Located located) {
                submit(located.brokerId(), request, callback);
            } else {
                callback.accept(response);
            }
        });
    }

    private void submit(int brokerId, TxnRequest request, Consumer<TxnResponse> callback) {
        BrokerRegistration coordinator = view.get().brokers().get(brokerId);
        if (brokerId == localBrokerId) {
            local.submit(request, callback);
        } else if (coordinator != null) {
            peers.submit(coordinator, request, callback);
        } else {
            callback.accept(new TxnResponse.Failed(
                    ErrorCode.COORDINATOR_NOT_AVAILABLE, "the coordinator, broker " + brokerId + ", is not up"));
        }
    }
}
