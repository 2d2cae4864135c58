package io.tidemark.server.kafka.common;

import com.google.protobuf.Message;
import io.tidemark.mapping.AdminMapper;
import io.tidemark.model.ErrorCode;
import io.tidemark.runtime.Clock;
import io.tidemark.server.api.AdminRequest;
import io.tidemark.server.api.Caller;
import io.tidemark.server.api.Responder;
import io.tidemark.server.kafka.Exchange;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The admin calls of one Kafka request. They share its caller and deadline, and are cancelled when its connection closes; callbacks
 * may then never run. Thread-safe.
 */
public final class AdminCalls {
    private static final Logger LOG = LoggerFactory.getLogger(AdminCalls.class);
    private static final int DEFAULT_TIMEOUT_MS = 30_000;
    private static final int MAX_TIMEOUT_MS = 10 * 60_000;

    private final Target target;
    private final Clock clock;
    private final Exchange<?> exchange;
    private final long deadlineNs;
    private final Map<Responder<?>, Runnable> onClose = new ConcurrentHashMap<>();

    /** {@code AdminApi::call}. */
    @FunctionalInterface
    public interface Target {
        <Q, A extends Message> void call(Caller caller, AdminRequest<Q, A> kind, Q request, Responder<A> responder);
    }

    /**
     * How one call ended.
     *
     * @param response holds only the error if the call failed without a response
     */
    public record Result<A>(A response, ErrorCode error, String message) {}

    /** @param timeoutMs of the request; 30 s if it is not positive, which is how clients say that they set none */
    public AdminCalls(Target target, Clock clock, Exchange<?> exchange, int timeoutMs) {
        this.target = target;
        this.clock = clock;
        this.exchange = exchange;
        int bounded = timeoutMs <= 0 ? DEFAULT_TIMEOUT_MS : Math.min(timeoutMs, MAX_TIMEOUT_MS);
        this.deadlineNs = clock.monotonicNs() + Duration.ofMillis(bounded).toNanos();
    }

    /** Zero once the deadline has passed. */
    public Duration timeLeft() {
        return Duration.ofNanos(Math.max(0, deadlineNs - clock.monotonicNs()));
    }

    /** Makes one call, unless the deadline has passed. {@code done} runs once, on any thread. */
    public <Q, A extends Message> void one(AdminRequest<Q, A> kind, Q request, Consumer<Result<A>> done) {
        exchange.cancelOnClose(() -> onClose.keySet().forEach(this::cancel));
        Responder<A> responder = new CallResponder<>(kind, done);
        if (timeLeft().isZero()) {
            responder.fail(Responder.Failure.TIMED_OUT, "the request timed out before this part was started");
        } else {
            target.call(exchange.caller(), kind, request, responder);
        }
    }

    private void cancel(Responder<?> call) {
        Runnable action = onClose.remove(call);
        if (action != null) {
            action.run();
        }
    }

    private final class CallResponder<A extends Message> implements Responder<A> {
        private final AdminRequest<?, A> kind;
        private final Consumer<Result<A>> done;
        private final AtomicBoolean ended = new AtomicBoolean();

        CallResponder(AdminRequest<?, A> kind, Consumer<Result<A>> done) {
            this.kind = kind;
            this.done = done;
        }

        @Override
        public Duration timeLeft(Duration otherwise) {
            return AdminCalls.this.timeLeft();
        }

        @Override
        public boolean isWanted() {
            return exchange.isWanted();
        }

        @Override
        public boolean isStopping() {
            return exchange.isStopping();
        }

        @Override
        public void whenGone(Runnable action) {
            onClose.put(this, action);
            if (ended.get()) {
                onClose.remove(this);
            } else if (!exchange.isWanted()) {
                cancel(this);
            }
        }

        @Override
        public void respond(A response, ErrorCode error) {
            if (ended.compareAndSet(false, true)) {
                onClose.remove(this);
                done.accept(new Result<>(response, error, AdminMapper.errorMessage(response)));
            }
        }

        @Override
        public void fail(Failure failure, String reason) {
            respond(kind.error(failure.error(), reason), failure.error());
        }

        @Override
        public void fail(Throwable cause) {
            LOG.error("{} failed for a Kafka client", kind, cause);
            ErrorCode error = ErrorCode.UNKNOWN_SERVER_ERROR;
            respond(kind.error(error, "unexpected failure; see the broker's log"), error);
        }
    }
}
