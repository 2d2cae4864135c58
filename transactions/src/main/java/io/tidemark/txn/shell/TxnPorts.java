package io.tidemark.txn.shell;

import io.tidemark.model.TopicPartition;
import io.tidemark.model.TxnMarker;
import io.tidemark.txn.TxnResponse;
import java.util.OptionalLong;
import java.util.SortedSet;
import java.util.function.Consumer;

/** What the coordinator needs of its broker. Thread-safe; never blocks. Each callback runs exactly once, on any thread, within a bounded time. */
public interface TxnPorts {
    /** Implements {@link io.tidemark.txn.TxnCoordinator#find}. */
    void find(String transactionalId, Consumer<TxnResponse> callback);

    /** An id that no other producer gets; empty if there is none now. */
    void newProducerId(Consumer<OptionalLong> callback);

    /** Whether this broker's metadata has the partition. */
    boolean exists(TopicPartition partition);

    /** One attempt. The callback gets the partitions that are done: the marker is committed there, or the topic was deleted. */
    void writeMarker(
            TxnMarker marker, SortedSet<TopicPartition> partitions, Consumer<SortedSet<TopicPartition>> callback);
}
