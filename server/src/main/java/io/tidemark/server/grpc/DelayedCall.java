package io.tidemark.server.grpc;

import io.grpc.Context;
import io.grpc.ForwardingServerCall;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.StatusRuntimeException;
import java.util.Objects;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A call whose service starts later. Nothing is read until then, so no message has to be kept. It is created, started and notified on
 * the connection's event loop.
 */
final class DelayedCall<Q, A> extends ForwardingServerCall.SimpleForwardingServerCall<Q, A> {
    private final Context context = Context.current();
    private Runnable onWaitOver = () -> {};
    private ServerCall.@Nullable Listener<Q> service;
    private boolean ready;
    private boolean halfClosed;

    // Guarded by this: a service may ask for messages on any thread.
    private boolean holding = true;
    private int requested;

    DelayedCall(ServerCall<Q, A> call) {
        super(call);
    }

    /** @param waitOver runs once, when the service starts or the call ends before that */
    ServerCall.Listener<Q> listener(Runnable waitOver) {
        onWaitOver = waitOver;
        return new Events();
    }

    /** Starts the service with this call, unless the call has ended. */
    void start(Function<ServerCall<Q, A>, ServerCall.Listener<Q>> starter) {
        if (service != null) {
            return;
        }
        endWait();
        try {
            context.run(() -> replayTo(starter.apply(this)));
        } catch (RuntimeException e) {
            StatusRuntimeException error = Errors.failed(getMethodDescriptor().getFullMethodName(), e);
            close(error.getStatus(), Objects.requireNonNullElseGet(error.getTrailers(), Metadata::new));
            return;
        }
        int wanted;
        synchronized (this) {
            holding = false;
            wanted = requested;
        }
        if (wanted > 0) {
            super.request(wanted);
        }
    }

    private void replayTo(ServerCall.Listener<Q> started) {
        service = started;
        if (ready) {
            started.onReady();
        }
        if (halfClosed) {
            started.onHalfClose();
        }
    }

    /** Outside of its own callbacks, gRPC delivers a message within this method: before the service's start has returned. */
    @Override
    public void request(int messages) {
        synchronized (this) {
            if (holding) {
                requested += messages;
                return;
            }
        }
        super.request(messages);
    }

    private ServerCall.Listener<Q> endWait() {
        if (service == null) {
            service = new ServerCall.Listener<>() {};
            onWaitOver.run();
            onWaitOver = () -> {};
        }
        return Objects.requireNonNull(service);
    }

    private final class Events extends ServerCall.Listener<Q> {
        @Override
        public void onMessage(Q message) {
            Objects.requireNonNull(service).onMessage(message);
        }

        @Override
        public void onReady() {
            ready = true;
            if (service != null) {
                service.onReady();
            }
        }

        @Override
        public void onHalfClose() {
            halfClosed = true;
            if (service != null) {
                service.onHalfClose();
            }
        }

        @Override
        public void onCancel() {
            endWait().onCancel();
        }

        @Override
        public void onComplete() {
            endWait().onComplete();
        }
    }
}
