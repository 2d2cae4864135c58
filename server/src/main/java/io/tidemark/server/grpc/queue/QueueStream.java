package io.tidemark.server.grpc.queue;

import io.tidemark.model.ErrorCode;
import io.tidemark.runtime.Cancellable;
import io.tidemark.runtime.Scheduler;
import io.tidemark.server.api.Caller;
import io.tidemark.server.api.SharePort;
import io.tidemark.server.quota.Throttle;
import io.tidemark.wire.v1.QueueRequest;
import io.tidemark.wire.v1.QueueResponse;
import java.time.Duration;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * One stream of QueueExchange, which is one share session, without a transport, so that the simulator runs it too. Its methods are called by
 * one thread at a time, except for {@link #end}. It holds no lock, because the port completes requests on the threads of other streams.
 */
public final class QueueStream {
    /** In this time a member can replace a stream and keep its records, as it must when its token expires. */
    public static final Duration GRACE = Duration.ofSeconds(3);

    private final SharePort port;
    private final Caller caller;
    private final Scheduler scheduler;
    private volatile SharePort.@Nullable Member member;
    private volatile @Nullable Wait outstanding;
    private volatile boolean isEnded;
    private int epoch = SharePort.OPEN;

    /** A request's wait for records, which may be ended before it has begun. */
    private static final class Wait {
        private volatile Cancellable begun = () -> {};
        private volatile boolean isOver;

        void begin(Cancellable wait) {
            begun = wait;
            if (isOver) {
                wait.cancel();
            }
        }

        void end() {
            isOver = true;
            begun.cancel();
        }
    }

    public QueueStream(SharePort port, Caller caller, Scheduler scheduler) {
        this.port = port;
        this.caller = caller;
        this.scheduler = scheduler;
    }

    /** The callback runs once, on any thread, unless the stream ends first. Every refusal is a response with an error. */
    public void handle(QueueRequest wire, Consumer<QueueResponse> callback) {
        long id = wire.getCorrelationId();
        BiConsumer<ErrorCode, String> respond = (error, why) ->
                callback.accept(QueueServiceMapper.response(id, error, why).build());
        if (wire.getEndWait()) {
            endWait();
            respond.accept(ErrorCode.NONE, "");
        } else if (outstanding != null) {
            respond.accept(ErrorCode.INVALID_REQUEST, "the response to the previous request is outstanding");
        } else if (member == null && wire.getGroup().isEmpty()) {
            // Retriable: a client does not notice that an idle stream was replaced.
            respond.accept(
                    ErrorCode.FETCH_SESSION_ID_NOT_FOUND,
                    "the first request of a stream must name the group and the member");
        } else {
            SharePort.Request request = parse(wire, respond);
            if (request != null) {
                exchange(id, request, callback);
            }
        }
    }

    /** Null after it has refused a malformed request. */
    private SharePort.@Nullable Request parse(QueueRequest wire, BiConsumer<ErrorCode, String> respond) {
        SharePort.Member sender = member;
        if (sender == null) {
            sender = new SharePort.Member(wire.getGroup(), wire.getMemberId(), this, true);
        }
        try {
            return QueueServiceMapper.request(sender, epoch, wire);
        } catch (IllegalArgumentException e) {
            respond.accept(ErrorCode.INVALID_REQUEST, String.valueOf(e.getMessage()));
            return null;
        }
    }

    private void exchange(long id, SharePort.Request request, Consumer<QueueResponse> callback) {
        Wait wait = new Wait();
        outstanding = wait;
        // Locks would expire if acknowledgements waited for the quota of bytes.
        SharePort.Fetch fetch = request.fetch();
        Throttle.Kind kind = fetch != null && fetch.maxRecords() > 0 ? Throttle.Kind.FETCH : Throttle.Kind.COORDINATION;
        member = request.member();
        caller.throttle().afterWait(kind, () -> {
            if (!isEnded) {
                wait.begin(port.exchange(caller, request, result -> callback.accept(complete(id, result))));
            }
        });
    }

    private QueueResponse complete(long id, SharePort.Result result) {
        try {
            if (result.error() == ErrorCode.NONE) {
                epoch = epoch == Integer.MAX_VALUE ? 1 : epoch + 1;
            } else if (epoch == SharePort.OPEN) {
                // Names that were refused may be of any length.
                member = null;
            }
            return QueueServiceMapper.response(id, result, caller.throttle().throttleTimeMs(Throttle.Kind.FETCH));
        } finally {
            result.release().run();
            // Last, because it publishes the epoch to the thread of the next request.
            outstanding = null;
        }
    }

    private void endWait() {
        Wait wait = outstanding;
        if (wait != null) {
            wait.end();
        }
    }

    /** The stream is over, however it ended. */
    public void end() {
        isEnded = true;
        endWait();
        if (member != null) {
            scheduler.schedule(GRACE, () -> port.onClosed(this));
        }
    }
}
