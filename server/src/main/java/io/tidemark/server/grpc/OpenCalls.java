package io.tidemark.server.grpc;

import io.grpc.Context;
import io.grpc.Contexts;
import io.grpc.ForwardingServerCall;
import io.grpc.ForwardingServerCallListener;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.tidemark.wire.internal.v1.ReplicaFetchServiceGrpc;
import io.tidemark.wire.v1.FetchServiceGrpc;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;

/**
 * Every call in progress on one listener, so that a stop can end each with a retriable status. Left to gRPC they would end as
 * CANCELLED, which says neither that a retry may help nor whether the request was carried out. Thread-safe.
 */
final class OpenCalls implements ServerInterceptor {
    private static final Context.Key<BooleanSupplier> STOPPING =
            Context.keyWithDefault("tidemark-stopping", () -> false);

    /** These store nothing and may wait for as long as the caller likes, so a stop does not wait for them. */
    private static final Set<String> LONG_POLLS = Set.of(
            FetchServiceGrpc.getFetchMethod().getFullMethodName(),
            ReplicaFetchServiceGrpc.getReplicaFetchMethod().getFullMethodName(),
            "grpc.health.v1.Health/Watch",
            "grpc.reflection.v1.ServerReflection/ServerReflectionInfo",
            "grpc.reflection.v1alpha.ServerReflection/ServerReflectionInfo");

    private final Set<Call<?, ?>> calls = ConcurrentHashMap.newKeySet();
    private volatile boolean stopping;

    /** Whether the listener of the current unary call is stopping; to be obtained on the call's own thread. */
    static BooleanSupplier stoppingOfCurrent() {
        return STOPPING.get();
    }

    /** Refuses new calls, and ends long polls. */
    void beginStop() {
        stopping = true;
        for (Call<?, ?> call : calls) {
            if (LONG_POLLS.contains(call.getMethodDescriptor().getFullMethodName())) {
                call.abort(Errors.shuttingDown());
            }
        }
    }

    /** Ends all remaining calls. Their requests may still take effect. */
    void abortAll() {
        calls.forEach(call -> call.abort(Errors.stoppedInDoubt()));
    }

    /** Ends one call, as this interceptor has passed it on. */
    static void abort(ServerCall<?, ?> call, StatusRuntimeException error) {
        ((Call<?, ?>) call).abort(error);
    }

    int count() {
        return calls.size();
    }

    @Override
    public <Q, A> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, A> transport, Metadata headers, ServerCallHandler<Q, A> next) {
        Call<Q, A> call = new Call<>(transport);
        // Added before the flag is read, so that a concurrent stop cannot miss the call.
        calls.add(call);
        if (stopping) {
            calls.remove(call);
            call.abort(Errors.shuttingDown());
            return new ServerCall.Listener<>() {};
        }
        try {
            return new Events<>(call, start(call, headers, next));
        } catch (RuntimeException e) {
            calls.remove(call);
            throw e;
        }
    }

    /** Streams do without the context, which would be attached anew for each of their messages. */
    private <Q, A> ServerCall.Listener<Q> start(Call<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
        return call.getMethodDescriptor().getType() == MethodDescriptor.MethodType.UNARY
                ? Contexts.interceptCall(Context.current().withValue(STOPPING, () -> stopping), call, headers, next)
                : next.startCall(call, headers);
    }

    /** Drops whatever the service sends after an abort. */
    private static final class Call<Q, A> extends ForwardingServerCall.SimpleForwardingServerCall<Q, A> {
        private boolean closed;
        private volatile boolean aborted;

        Call(ServerCall<Q, A> transport) {
            super(transport);
        }

        synchronized void abort(StatusRuntimeException error) {
            if (!closed) {
                aborted = true;
                close(error.getStatus(), Objects.requireNonNull(error.getTrailers()));
            }
        }

        @Override
        public synchronized void sendHeaders(Metadata headers) {
            if (!aborted) {
                super.sendHeaders(headers);
            }
        }

        @Override
        public synchronized void sendMessage(A message) {
            if (!aborted) {
                super.sendMessage(message);
            }
        }

        @Override
        public synchronized void close(Status status, Metadata trailers) {
            if (!closed) {
                closed = true;
                super.close(status, trailers);
            }
        }
    }

    /** To the service an aborted call is a cancelled one: it releases what the call waits on. */
    private final class Events<Q> extends ForwardingServerCallListener.SimpleForwardingServerCallListener<Q> {
        private final Call<Q, ?> call;

        Events(Call<Q, ?> call, ServerCall.Listener<Q> service) {
            super(service);
            this.call = call;
        }

        @Override
        public void onCancel() {
            calls.remove(call);
            super.onCancel();
        }

        @Override
        public void onComplete() {
            calls.remove(call);
            if (call.aborted) {
                super.onCancel();
            } else {
                super.onComplete();
            }
        }
    }
}
