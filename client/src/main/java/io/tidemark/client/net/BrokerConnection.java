package io.tidemark.client.net;

import com.google.protobuf.Message;
import io.tidemark.client.net.internal.QueueLane;
import io.tidemark.runtime.Cancellable;
import java.util.List;
import java.util.function.Consumer;

/**
 * A client's connection to one broker. No method blocks or throws. Each callback runs exactly once, on any thread, with
 * a failure if the connection is lost. Produce requests share one stream and are sent in call order; so are the fetches
 * of each lane.
 */
public interface BrokerConnection extends AutoCloseable {
    void produce(Wire.ProduceCall call, Consumer<Reply<List<Wire.ProduceResult>>> answer);

    /**
     * The time since the produce requests in flight last made progress: their bytes moved, or the oldest got its response.
     * {@code Long.MAX_VALUE} if that is not known. A request's timeout runs from then.
     */
    default long producesIdleNs() {
        return Long.MAX_VALUE;
    }

    /** The time since a slow message last moved in either direction; {@code Long.MAX_VALUE} if that is not known. */
    default long idleNs() {
        return Long.MAX_VALUE;
    }

    /** Opens a fetch stream for one reader, which must close it. Closing the connection closes it too. */
    FetchLane openFetches();

    /** The same for one member of a queue. Only a transport that lacks queues throws. */
    default QueueLane openQueue() {
        throw new UnsupportedOperationException("this transport has no queues");
    }

    void metadata(Wire.MetadataCall call, Consumer<Reply<Metadata>> answer);

    void initProducerId(Consumer<Reply<Wire.ProducerIdentity>> answer);

    /**
     * Looks up offsets. The results are in the order of the queries.
     *
     * @return a handle that cancels the request; a reply that arrives afterwards must be ignored
     */
    Cancellable listOffsets(List<Wire.OffsetQuery> queries, Consumer<Reply<List<Wire.OffsetResult>>> answer);

    /** Sends one of {@link AdminRequests}. The broker forwards it if another broker has to handle it. */
    <Q, A extends Message, T> void admin(AdminRequest<Q, A, T> request, Consumer<Reply<T>> answer);

    /** A unary call of GroupService, LagService or TransactionService, which this broker serves itself. */
    default <Q, A extends Message, T> void group(AdminRequest<Q, A, T> request, Consumer<Reply<T>> answer) {
        admin(request, answer);
    }

    /** Reconnects a broken connection at once, skipping any backoff. Called when metadata lists the broker as live. */
    void reconnect();

    /** Fails the requests in flight, and releases the connection. Idempotent. */
    @Override
    void close();
}
