package io.tidemark.client.net;

import com.google.protobuf.Message;
import io.tidemark.runtime.Cancellable;
import java.util.List;
import java.util.function.Consumer;

/**
 * One broker, as a client reaches it. Nothing blocks or throws; each answer is given exactly once, on any thread, also after
 * a loss (then as a failure). Produces go over one stream, in the order of the calls; so do the fetches of each lane.
 */
public interface BrokerConnection extends AutoCloseable {
    void produce(Wire.ProduceCall call, Consumer<Reply<List<Wire.ProduceResult>>> answer);

    /** A lane for one reader's fetches, which it closes when it is done; the connection's end closes it too. */
    FetchLane openFetches();

    void metadata(Wire.MetadataCall call, Consumer<Reply<Metadata>> answer);

    void initProducerId(Consumer<Reply<Wire.ProducerIdentity>> answer);

    /**
     * Answers in the order of the queries.
     *
     * @return calls it off: what comes then, if anything, means nothing
     */
    Cancellable listOffsets(List<Wire.OffsetQuery> queries, Consumer<Reply<List<Wire.OffsetResult>>> answer);

    /** Any of {@link AdminRequests}; the broker passes it on to whoever decides. */
    <Q, A extends Message, T> void admin(AdminRequest<Q, A, T> request, Consumer<Reply<T>> answer);

    /** A unary call of GroupService, LagService or TransactionService, which this broker serves itself. */
    default <Q, A extends Message, T> void group(AdminRequest<Q, A, T> request, Consumer<Reply<T>> answer) {
        admin(request, answer);
    }

    /** The broker is up, by the news: if the connection is broken it is tried at once, whatever pause it is in. */
    void reconnect();

    /** Fails what is open and releases the connection. Idempotent. */
    @Override
    void close();
}
