package io.tidemark.server.grpc;

import io.grpc.Context;
import io.grpc.ForwardingServerCallListener;
import io.grpc.ServerCall;
import io.grpc.StatusRuntimeException;
import io.tidemark.runtime.Cancellable;
import io.tidemark.runtime.Scheduler;
import java.time.Duration;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Ends a stream when the token expires with which it was opened. As at a stop, the stream reads nothing more and first responds to what
 * it has taken, so that its client can go on with a new one and lose nothing. Thread-safe.
 */
final class StreamExpiry {
    /** For the open requests; a stream that is left then is aborted. */
    static final Duration GRACE = Duration.ofSeconds(30);

    /** A scheduler counts in nanoseconds. */
    private static final Duration LONGEST = Duration.ofDays(365);

    private static final Context.Key<StreamExpiry> KEY = Context.key("tidemark-stream-expiry");

    private final Scheduler scheduler;
    private final Consumer<StatusRuntimeException> abort;
    private volatile @Nullable OpenStream stream;

    // Guarded by this.
    private Cancellable timer = () -> {};
    private boolean ended;

    StreamExpiry(Scheduler scheduler, Consumer<StatusRuntimeException> abort) {
        this.scheduler = scheduler;
        this.abort = abort;
    }

    /** Takes note of the stream of the call that is beginning, if that has a token. */
    static void watch(OpenStream stream) {
        StreamExpiry expiry = KEY.get();
        if (expiry != null) {
            expiry.stream = stream;
        }
    }

    /** The context in which the service must start. */
    Context in(Context context) {
        return context.withValue(KEY, this);
    }

    /** Starts the timer, and returns the service's listener with an addition that stops it. */
    <Q> ServerCall.Listener<Q> after(Duration time, ServerCall.Listener<Q> service) {
        schedule(time.compareTo(LONGEST) < 0 ? time : LONGEST, this::expire);
        return new ForwardingServerCallListener.SimpleForwardingServerCallListener<>(service) {
            @Override
            public void onCancel() {
                end();
                super.onCancel();
            }

            @Override
            public void onComplete() {
                end();
                super.onComplete();
            }
        };
    }

    private void expire() {
        OpenStream open = stream;
        if (open == null) {
            // Health and reflection, which store nothing.
            abort.accept(Errors.tryAgain(OpenStream.TOKEN_EXPIRED));
        } else {
            schedule(GRACE, () -> abort.accept(Errors.inDoubt(OpenStream.TOKEN_EXPIRED)));
            open.expire();
        }
    }

    private synchronized void schedule(Duration delay, Runnable task) {
        if (!ended) {
            timer = scheduler.schedule(delay, task);
        }
    }

    private synchronized void end() {
        ended = true;
        timer.cancel();
    }
}
