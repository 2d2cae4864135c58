package io.tidemark.server.grpc;

import io.grpc.Context;
import io.grpc.Contexts;
import io.grpc.Deadline;
import io.grpc.ForwardingServerCall;
import io.grpc.ForwardingServerCallListener;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.StatusRuntimeException;
import io.tidemark.runtime.Clock;
import io.tidemark.server.api.Caller;
import io.tidemark.server.quota.ClientName;
import io.tidemark.server.quota.LoopLoad;
import io.tidemark.server.quota.Throttle;
import io.tidemark.server.quota.Throttle.Kind;
import io.tidemark.server.quota.Throttling;
import io.tidemark.wire.v1.AdminServiceGrpc;
import io.tidemark.wire.v1.FetchServiceGrpc;
import io.tidemark.wire.v1.GroupServiceGrpc;
import io.tidemark.wire.v1.MetadataServiceGrpc;
import io.tidemark.wire.v1.PlainServiceGrpc;
import io.tidemark.wire.v1.ProduceServiceGrpc;
import io.tidemark.wire.v1.QueueServiceGrpc;
import io.tidemark.wire.v1.TransactionServiceGrpc;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.LongSupplier;

/**
 * Gives each call of a client its {@link Throttle}, and charges it the time of its handlers. A stream of records is not read while it
 * must wait. A unary call waits for the turn of its connection, and most are refused if no wait can cover that. Services hold back reads themselves.
 */
final class CallThrottles implements ServerInterceptor {
    private static final Map<String, Kind> KINDS = new HashMap<>();

    static {
        add(
                Kind.PRODUCE,
                ProduceServiceGrpc.getProduceMethod(),
                PlainServiceGrpc.getPublishMethod(),
                PlainServiceGrpc.getPublishStreamMethod());
        add(
                Kind.FETCH,
                FetchServiceGrpc.getFetchMethod(),
                QueueServiceGrpc.getQueueExchangeMethod(),
                PlainServiceGrpc.getSubscribeMethod(),
                PlainServiceGrpc.getSubscribeQueueMethod(),
                PlainServiceGrpc.getSubscribeGroupMethod());
        add(
                Kind.PARTITION_CHANGE,
                AdminServiceGrpc.getCreateTopicMethod(),
                AdminServiceGrpc.getAddPartitionsMethod(),
                AdminServiceGrpc.getDeleteTopicMethod());
        add(
                Kind.COORDINATION,
                GroupServiceGrpc.getHeartbeatMethod(),
                QueueServiceGrpc.getQueueHeartbeatMethod(),
                GroupServiceGrpc.getCommitOffsetsMethod(),
                TransactionServiceGrpc.getCommitTransactionOffsetsMethod(),
                TransactionServiceGrpc.getEndTransactionMethod());
    }

    private final Throttling throttling;
    private final Clock clock;

    CallThrottles(Throttling throttling, Clock clock) {
        this.throttling = throttling;
        this.clock = clock;
    }

    private static void add(Kind kind, MethodDescriptor<?, ?>... methods) {
        for (MethodDescriptor<?, ?> method : methods) {
            KINDS.put(method.getFullMethodName(), kind);
        }
    }

    @Override
    public <Q, A> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
        Caller caller = CallerContext.current();
        ClientChannel channel = ClientChannel.of(call.getAttributes());
        String method = call.getMethodDescriptor().getFullMethodName();
        if (channel == null || caller.passesOnForOthers() || isExempt(method)) {
            return next.startCall(call, headers);
        }
        Kind kind = KINDS.getOrDefault(method, Kind.OTHER);
        boolean isUnary = call.getMethodDescriptor().getType().clientSendsOneMessage();
        Function<ClientName, Throttle> open =
                client -> throttling.open(client, LoopLoad.ofThisThread(), channel::later);
        Throttle throttle =
                isUnary ? channel.throttles().of(caller.clientName(), open) : open.apply(caller.clientName());
        ServerCall<Q, A> paced = call;
        if (isUnary) {
            long dueNs = throttle.waitNs(kind);
            Duration debt = Duration.ofNanos(throttle.debtNs(kind));
            long waitNs = Math.min(Math.min(dueNs, debt.toNanos()), halfOfTimeLeftNs());
            // Partitions are refused for the whole debt, as on the Kafka listener.
            if (debt.compareTo(Throttle.MAX_WAIT) > 0
                    && mayRefuse(kind, method)
                    && (waitNs < dueNs || throttle.isFarAhead(kind) || kind == Kind.PARTITION_CHANGE)) {
                StatusRuntimeException refusal = Errors.aboveQuota(debt);
                call.close(refusal.getStatus(), refusal.getTrailers());
                return new ServerCall.Listener<>() {};
            }
            paced = new Paced<>(call, channel, () -> waitNs);
        } else if (kind != Kind.FETCH) {
            paced = new Paced<>(call, channel, () -> throttle.waitNs(kind));
        }
        Context context = CallerContext.with(caller.throttledBy(throttle));
        return new Timed<>(Contexts.interceptCall(context, paced, headers, next), throttle, kind);
    }

    /** Health checks must not fail for a quota, and an operator must be able to correct one. */
    private static boolean isExempt(String method) {
        return method.startsWith("grpc.") || method.startsWith("tidemark.v1.QuotaService/");
    }

    /** A member must stay in its group. A client asks for metadata before any other call, even one that corrects its quota. */
    private static boolean mayRefuse(Kind kind, String method) {
        return kind != Kind.COORDINATION
                && !method.equals(MetadataServiceGrpc.getMetadataMethod().getFullMethodName());
    }

    private static long halfOfTimeLeftNs() {
        Deadline deadline = Context.current().getDeadline();
        return deadline == null ? Long.MAX_VALUE : deadline.timeRemaining(TimeUnit.NANOSECONDS) / 2;
    }

    /** Asks the transport for messages only after the wait. */
    private static final class Paced<Q, A> extends ForwardingServerCall.SimpleForwardingServerCall<Q, A> {
        private final ClientChannel channel;
        private final LongSupplier waitsNs;

        Paced(ServerCall<Q, A> call, ClientChannel channel, LongSupplier waitsNs) {
            super(call);
            this.channel = channel;
            this.waitsNs = waitsNs;
        }

        @Override
        public void request(int messages) {
            long waitNs = waitsNs.getAsLong();
            if (waitNs > 0) {
                channel.later(Duration.ofNanos(waitNs), () -> super.request(messages));
            } else {
                super.request(messages);
            }
        }
    }

    /** The handler of a unary call runs at the half-close. */
    private final class Timed<Q> extends ForwardingServerCallListener.SimpleForwardingServerCallListener<Q> {
        private final Throttle throttle;
        private final Kind kind;

        Timed(ServerCall.Listener<Q> service, Throttle throttle, Kind kind) {
            super(service);
            this.throttle = throttle;
            this.kind = kind;
        }

        @Override
        public void onMessage(Q message) {
            long startNs = clock.monotonicNs();
            super.onMessage(message);
            throttle.handled(kind, clock.monotonicNs() - startNs);
        }

        @Override
        public void onHalfClose() {
            long startNs = clock.monotonicNs();
            super.onHalfClose();
            throttle.spent(kind, clock.monotonicNs() - startNs);
        }
    }
}
