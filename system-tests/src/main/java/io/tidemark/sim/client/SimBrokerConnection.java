package io.tidemark.sim.client;

import com.google.protobuf.Message;
import io.tidemark.client.net.AdminRequest;
import io.tidemark.client.net.BrokerConnection;
import io.tidemark.client.net.FetchLane;
import io.tidemark.client.net.Metadata;
import io.tidemark.client.net.Reply;
import io.tidemark.client.net.Wire;
import io.tidemark.client.net.internal.QueueLane;
import io.tidemark.model.ErrorCode;
import io.tidemark.runtime.Cancellable;
import io.tidemark.sim.MessageKind;
import io.tidemark.sim.ProcessThreads;
import io.tidemark.sim.SimHost;
import io.tidemark.sim.SimNetwork;
import io.tidemark.sim.SimStream;
import io.tidemark.sim.quota.ClientConnection;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * One broker over the simulated network: produces go over one stream, the fetches of each lane over another, all else are single
 * calls.
 *
 * <p>The network says only that no answer comes, not why. So a call that found nobody at its host fails with an unknown outcome,
 * where gRPC knows that it was never sent: a client that is told less must not lose more.
 */
final class SimBrokerConnection implements BrokerConnection {
    /** Longer than the network and a live broker need; a stream that is silent for longer is broken, as by gRPC's keep-alive. */
    private static final Duration MARGIN = Duration.ofSeconds(1);

    private static final Duration CALL_TIMEOUT = Duration.ofSeconds(2);

    private final SimNetwork network;
    private final ProcessThreads threads;
    private final SimHost broker;
    private final SimClientListener listener;
    private final @Nullable GroupListener groups;
    private final SimStream produces;
    private final ClientConnection produceConnection;
    private final Set<Lane> lanes = new LinkedHashSet<>();
    private final List<QueueLane> queueLanes = new ArrayList<>();
    private boolean closed;

    SimBrokerConnection(
            SimNetwork network,
            ProcessThreads threads,
            SimHost broker,
            SimClientListener listener,
            @Nullable GroupListener groups) {
        this.network = network;
        this.threads = threads;
        this.broker = broker;
        this.listener = listener;
        this.groups = groups;
        this.produces = network.open(MessageKind.PRODUCE, threads, broker);
        this.produceConnection = listener.connect(threads);
    }

    @Override
    public void produce(Wire.ProduceCall call, Consumer<Reply<List<Wire.ProduceResult>>> answer) {
        if (refusesWhenClosed(answer)) {
            return;
        }
        produces.<List<Wire.ProduceResult>>call(
                Duration.ofMillis(call.timeoutMs()).plus(MARGIN).plus(produceConnection.lastThrottle()),
                reply -> listener.produce(produceConnection, call, reply),
                results -> answer.accept(replyOn(produceConnection, results)));
    }

    @Override
    public FetchLane openFetches() {
        Lane lane = new Lane(network.open(MessageKind.CONSUME, threads, broker));
        if (closed) {
            lane.close();
        } else {
            lanes.add(lane);
        }
        return lane;
    }

    @Override
    public QueueLane openQueue() {
        QueueLane lane = ((QueueCalls) Objects.requireNonNull(groups, "the client is in no queue")).open(broker);
        queueLanes.add(lane);
        if (closed) {
            lane.close();
        }
        return lane;
    }

    @Override
    public void metadata(Wire.MetadataCall call, Consumer<Reply<Metadata>> answer) {
        this.<Metadata, Metadata>call(
                MessageKind.METADATA,
                reply -> reply.accept(listener.metadata(call)),
                told -> answer.accept(replyOf(told)),
                answer);
    }

    @Override
    public void initProducerId(Consumer<Reply<Wire.ProducerIdentity>> answer) {
        this.<Reply<Wire.ProducerIdentity>, Wire.ProducerIdentity>call(
                MessageKind.INIT_PRODUCER, listener::initProducerId, told -> answer.accept(flat(told)), answer);
    }

    @Override
    public Cancellable listOffsets(List<Wire.OffsetQuery> queries, Consumer<Reply<List<Wire.OffsetResult>>> answer) {
        CancellableAnswer<Reply<List<Wire.OffsetResult>>> wanted = new CancellableAnswer<>(answer);
        this.<List<Wire.OffsetResult>, List<Wire.OffsetResult>>call(
                MessageKind.LIST_OFFSETS,
                reply -> listener.listOffsets(queries, reply),
                told -> wanted.accept(replyOf(told)),
                wanted);
        return wanted;
    }

    @Override
    public <Q, A extends Message, T> void admin(AdminRequest<Q, A, T> request, Consumer<Reply<T>> answer) {
        this.<A, T>call(
                MessageKind.ADMIN,
                reply -> listener.admin(request.method(), request.message(), reply),
                told -> answer.accept(told == null ? unanswered() : request.reply(told, String.valueOf(broker.id()))),
                answer);
    }

    @Override
    public <Q, A extends Message, T> void group(AdminRequest<Q, A, T> request, Consumer<Reply<T>> answer) {
        if (!refusesWhenClosed(answer)) {
            Objects.requireNonNull(groups, "the client is in no group")
                    .call(
                            broker,
                            request,
                            response -> answer.accept(
                                    response == null
                                            ? unanswered()
                                            : request.reply(response, String.valueOf(broker.id()))));
        }
    }

    /** Streams open themselves anew with the next request, whatever was before. */
    @Override
    public void reconnect() {}

    @Override
    public void close() {
        closed = true;
        produces.close();
        List.copyOf(lanes).forEach(Lane::close);
        queueLanes.forEach(QueueLane::close);
    }

    /** @param answer told if the call is not made at all */
    private <A, T> void call(
            MessageKind kind,
            Consumer<Consumer<@Nullable A>> serve,
            Consumer<@Nullable A> told,
            Consumer<Reply<T>> answer) {
        if (!refusesWhenClosed(answer)) {
            network.<A>call(new SimNetwork.Route(kind, threads, broker, CALL_TIMEOUT), serve, told);
        }
    }

    private <T> boolean refusesWhenClosed(Consumer<Reply<T>> answer) {
        if (closed) {
            answer.accept(Reply.failed(
                    ErrorCode.BROKER_NOT_AVAILABLE, "the connection to broker " + broker.id() + " is closed"));
        }
        return closed;
    }

    private <T> Reply<T> replyOf(@Nullable T value) {
        return value == null ? unanswered() : Reply.of(value);
    }

    /** On a stream, no answer means that it has broken. */
    private <T> Reply<T> replyOn(ClientConnection connection, @Nullable T value) {
        if (value == null) {
            connection.reset();
        }
        return replyOf(value);
    }

    private <T> Reply<T> flat(@Nullable Reply<T> reply) {
        return reply == null ? unanswered() : reply;
    }

    private <T> Reply<T> unanswered() {
        return Reply.failed(ErrorCode.REQUEST_TIMED_OUT, "no answer from broker " + broker.id());
    }

    /** One reader's fetches. */
    private final class Lane implements FetchLane {
        private final SimStream stream;
        private final ClientConnection connection = listener.connect(threads);

        Lane(SimStream stream) {
            this.stream = stream;
        }

        @Override
        public void fetch(Wire.FetchCall call, Consumer<Reply<List<Wire.FetchResult>>> answer) {
            stream.<List<Wire.FetchResult>>call(
                    Duration.ofMillis(call.maxWaitMs()).plus(MARGIN).plus(connection.lastThrottle()),
                    reply -> listener.fetch(connection, call, reply),
                    results -> answer.accept(replyOn(connection, results)));
        }

        @Override
        public void close() {
            lanes.remove(this);
            stream.close();
        }
    }

    /** An answer that can be called off. */
    private static final class CancellableAnswer<T> implements Consumer<T>, Cancellable {
        private final Consumer<T> answer;
        private boolean cancelled;

        CancellableAnswer(Consumer<T> answer) {
            this.answer = answer;
        }

        @Override
        public void accept(T given) {
            if (!cancelled) {
                answer.accept(given);
            }
        }

        @Override
        public void cancel() {
            cancelled = true;
        }
    }
}
