package io.tidemark.server.grpc;

import io.grpc.Context;
import io.grpc.Deadline;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.tidemark.model.ErrorCode;
import io.tidemark.server.api.NotAuthorizedException;
import io.tidemark.server.api.RequestMeter;
import io.tidemark.server.api.Responder;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The one response of a unary call, sent from any thread; later ones, and one to a caller that is gone, are dropped. */
public final class UnaryResponder<T> implements Responder<T> {
    private static final Logger LOG = LoggerFactory.getLogger(UnaryResponder.class);

    private final ServerCallStreamObserver<T> call;
    private final RequestMeter meter;
    private final long begunAtNs;
    private final @Nullable Deadline deadline;
    private final BooleanSupplier stopping = OpenCalls.stoppingOfCurrent();
    private final AtomicBoolean done = new AtomicBoolean();
    private final AtomicReference<@Nullable Runnable> whenGone = new AtomicReference<>();

    /** To be made on the call's own thread, before the service method returns. */
    public UnaryResponder(StreamObserver<T> observer, RequestMeter meter) {
        this.call = (ServerCallStreamObserver<T>) observer;
        this.meter = meter;
        this.begunAtNs = meter.nowNs();
        this.deadline = Context.current().getDeadline();
        // With a handler set, an answer to a caller that is gone is dropped instead of thrown back.
        call.setOnCancelHandler(() -> {
            if (done.compareAndSet(false, true)) {
                runWhenGone();
            }
        });
    }

    @Override
    public void whenGone(Runnable action) {
        whenGone.set(action);
        if (call.isCancelled()) {
            runWhenGone();
        }
    }

    private void runWhenGone() {
        Runnable action = whenGone.getAndSet(null);
        if (action != null) {
            action.run();
        }
    }

    @Override
    public void respond(T message, ErrorCode error) {
        if (done.compareAndSet(false, true)) {
            meter.answered(begunAtNs, error);
            deliver(() -> {
                call.onNext(message);
                call.onCompleted();
            });
        }
    }

    @Override
    public void fail(Failure failure, String reason) {
        fail(Errors.of(failure, reason), failure.error());
    }

    /** Ends the call as PERMISSION_DENIED. */
    public void deny(NotAuthorizedException refusal) {
        fail(Failure.NOT_AUTHORIZED, String.valueOf(refusal.getMessage()));
    }

    @Override
    public void fail(Throwable cause) {
        if (done.compareAndSet(false, true)) {
            meter.answered(begunAtNs, Errors.codeOf(cause));
            deliver(() -> call.onError(Errors.failed(meter.rpc(), cause)));
        }
    }

    /** Fails with a status that is made already. */
    public void fail(StatusRuntimeException status, ErrorCode reason) {
        if (done.compareAndSet(false, true)) {
            meter.answered(begunAtNs, reason);
            deliver(() -> call.onError(status));
        }
    }

    @Override
    public boolean isWanted() {
        return !done.get();
    }

    @Override
    public boolean isStopping() {
        return stopping.getAsBoolean();
    }

    @Override
    public Duration timeLeft(Duration otherwise) {
        return deadline == null ? otherwise : Duration.ofNanos(deadline.timeRemaining(TimeUnit.NANOSECONDS));
    }

    private void deliver(Runnable step) {
        try {
            step.run();
        } catch (RuntimeException e) {
            // Only a call that the transport closed meanwhile refuses its answer.
            LOG.debug("dropped the response to {}: the call is already closed", meter.rpc(), e);
        }
    }
}
