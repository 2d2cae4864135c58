package io.tidemark.sim.client;

import com.google.protobuf.Message;
import io.tidemark.client.net.AdminRequest;
import io.tidemark.client.net.Reply;
import io.tidemark.client.net.internal.QueueLane;
import io.tidemark.client.net.internal.QueueWire;
import io.tidemark.client.net.internal.QueueWireMapper;
import io.tidemark.model.ErrorCode;
import io.tidemark.runtime.Cancellable;
import io.tidemark.server.api.BrokerApi;
import io.tidemark.server.api.Caller;
import io.tidemark.server.api.SharePort;
import io.tidemark.server.grpc.group.GroupMethods;
import io.tidemark.server.grpc.queue.QueueService;
import io.tidemark.server.grpc.queue.QueueStream;
import io.tidemark.sim.MessageKind;
import io.tidemark.sim.ProcessThreads;
import io.tidemark.sim.SimHost;
import io.tidemark.sim.SimNetwork;
import io.tidemark.sim.SimStream;
import io.tidemark.wire.v1.QueueHeartbeatRequest;
import io.tidemark.wire.v1.QueueRequest;
import io.tidemark.wire.v1.QueueResponse;
import java.time.Duration;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Carries the calls of a queue's member to the brokers' side of QueueService: pass it to {@link SimClientTransport}. Heartbeats travel as
 * GROUP messages, and streams as CONSUME messages.
 */
public final class QueueCalls implements GroupListener {
    /** Longer than a coordinator waits for a write. */
    private static final Duration HEARTBEAT_TIMEOUT = Duration.ofMillis(700);

    /** A stream that is silent for so long is broken, as by gRPC's keep-alive. */
    private static final Duration STREAM_TIMEOUT = Duration.ofSeconds(2);

    /** How soon a broker notices that a stream is gone. */
    private static final Duration HANG_UP = Duration.ofMillis(500);

    private final SimNetwork network;
    private final ProcessThreads client;
    private final Function<SimHost, SharePort> ports;

    /** @param ports gives the port of the process that runs on a host, which a check may wrap; called once for each stream */
    public QueueCalls(SimNetwork network, ProcessThreads client, Function<SimHost, SharePort> ports) {
        this.network = network;
        this.client = client;
        this.ports = ports;
    }

    @Override
    public <Q, A extends Message> void call(
            SimHost broker, AdminRequest<Q, A, ?> request, Consumer<@Nullable A> response) {
        network.<A>call(
                new SimNetwork.Route(MessageKind.GROUP, client, broker, HEARTBEAT_TIMEOUT),
                reply -> {
                    if (broker.running().servesClients()) {
                        var _ = serve(broker.running().api(), request, reply);
                    } else {
                        reply.accept(null);
                    }
                },
                response);
    }

    @SuppressWarnings("unchecked") // a request type belongs to one method
    private static <Q, A extends Message> Cancellable serve(
            BrokerApi api, AdminRequest<Q, A, ?> request, Consumer<A> reply) {
        return request.message() instanceof QueueHeartbeatRequest heartbeat
                ? QueueService.heartbeat(
                        api.groups(), Caller.ANONYMOUS, heartbeat, response -> reply.accept((A) response))
                : new GroupMethods(api.groups(), api.metadata())
                        .call(Caller.ANONYMOUS, "", request.method(), request.message(), reply);
    }

    QueueLane open(SimHost broker) {
        return new Lane(broker);
    }

    /** Both ends of one stream. Its requests may arrive after it has broken, but as over TCP, in order and at most once. */
    private final class Lane implements QueueLane {
        private final SimHost broker;
        private final SimStream stream;
        private long lastSent;
        private boolean isClosed;

        // At the broker.
        private @Nullable ProcessThreads server;
        private @Nullable QueueStream session;
        private long lastServed;

        Lane(SimHost broker) {
            this.broker = broker;
            this.stream = network.open(MessageKind.CONSUME, client, broker);
        }

        @Override
        public void exchange(QueueWire.Call call, Consumer<Reply<QueueWire.Result>> callback) {
            send(QueueWireMapper.request(++lastSent, call), callback);
        }

        @Override
        public void endWait() {
            send(QueueWireMapper.endWait(++lastSent), reply -> {});
        }

        @Override
        public void close() {
            isClosed = true;
            stream.close();
        }

        private void send(QueueRequest request, Consumer<Reply<QueueWire.Result>> callback) {
            stream.<QueueResponse>call(
                    STREAM_TIMEOUT,
                    reply -> onRequest(request, reply),
                    response -> callback.accept(
                            response == null
                                    ? Reply.failed(
                                            ErrorCode.REQUEST_TIMED_OUT, "no response from broker " + broker.id())
                                    : QueueWireMapper.reply(response)));
        }

        private void onRequest(QueueRequest request, Consumer<@Nullable QueueResponse> reply) {
            ProcessThreads threads = Objects.requireNonNull(broker.threads());
            boolean isNext = broker.running().servesClients() && request.getCorrelationId() == lastServed + 1;
            if (isNext && session == null) {
                server = threads;
                session = new QueueStream(ports.apply(broker), Caller.ANONYMOUS, threads);
                watch(threads, session);
            }
            if (isNext && session != null && threads.equals(server)) {
                lastServed++;
                session.handle(request, reply);
            } else {
                reply.accept(null);
            }
        }

        private void watch(ProcessThreads threads, QueueStream watched) {
            var _ = threads.schedule(HANG_UP, () -> {
                if (isClosed || !client.isAlive()) {
                    watched.end();
                } else {
                    watch(threads, watched);
                }
            });
        }
    }
}
