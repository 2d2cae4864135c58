package io.tidemark.server.txn;

import io.tidemark.groups.GroupEvent.CommitOffsets;
import io.tidemark.groups.Response;
import io.tidemark.model.ErrorCode;
import io.tidemark.model.ProducerIdAndEpoch;
import io.tidemark.model.TopicPartition;
import io.tidemark.replication.produce.MarkerHandler;
import io.tidemark.replication.produce.Produce;
import io.tidemark.runtime.Cancellable;
import io.tidemark.server.txn.TxnPeers.MarkerWrite;
import io.tidemark.txn.TxnCoordinator;
import io.tidemark.txn.TxnResponse;
import java.util.List;
import java.util.function.Consumer;

/** One broker's part in transactions. It authorizes nothing. Thread-safe, and never blocks; each callback runs once, on any thread. */
public interface TxnService {
    TxnCoordinator coordinator();

    /**
     * Writes markers to partitions that this broker leads.
     *
     * @param callback gets one error for each write, in order; NONE once the marker is committed
     */
    void writeMarkers(List<MarkerWrite> writes, Consumer<List<ErrorCode>> callback);

    /** As {@link io.tidemark.replication.produce.ProduceHandler#produce}, for requests with and without a transaction. */
    Cancellable produce(Produce.Request request, Consumer<List<Produce.Result>> callback);

    /** At the transaction's coordinator: a {@link io.tidemark.txn.TxnRequest.Add} of version 1 for the partition that stores the group. */
    void addGroup(String id, ProducerIdAndEpoch producer, String group, Consumer<TxnResponse> callback);

    /**
     * At the group's coordinator: commits offsets that take effect with the transaction. One of the two consumers runs.
     *
     * @param refused gets the error if the transaction's coordinator does not confirm the group; nothing was written then
     * @param callback gets the response of the group's coordinator
     */
    void commitOffsets(
            Produce.Transaction transaction,
            ProducerIdAndEpoch producer,
            CommitOffsets commit,
            Consumer<TxnResponse.Failed> refused,
            Consumer<Response> callback);

    /** Which of the writes belong to a transaction that this broker's coordinator has open, and how far their partitions are stable here. */
    void claim(List<OpenWrite> writes, Consumer<Claims> callback);

    /** As {@link MarkerHandler#producers}. */
    MarkerHandler.Producers producers(TopicPartition partition, boolean orFollower);

    /** As {@link MarkerHandler#abortOpenAt}. */
    void abortOpenAt(TopicPartition partition, long firstOffset, Consumer<ErrorCode> callback);
}
