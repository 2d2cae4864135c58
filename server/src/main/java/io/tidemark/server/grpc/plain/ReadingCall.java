package io.tidemark.server.grpc.plain;

import io.grpc.StatusRuntimeException;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.tidemark.model.Access;
import io.tidemark.model.ErrorCode;
import io.tidemark.record.LogRecord;
import io.tidemark.runtime.Cancellable;
import io.tidemark.runtime.EventLoop;
import io.tidemark.server.api.Caller;
import io.tidemark.server.api.RequestMeter;
import io.tidemark.server.grpc.MalformedRequestException;
import io.tidemark.server.grpc.OpenStream;
import io.tidemark.server.grpc.OpenStreams;
import io.tidemark.server.quota.Throttle;
import io.tidemark.wire.v1.Isolation;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * What the subscribers of the plain API share: the limit on their number, the first message, credit, and the end. Lives on
 * the port's loop, where the transport's events arrive as tasks; so there is one writer and no lock.
 *
 * <p>Records are asked for one slice at a time, only while the transport is ready (grpc/grpc-java#7584) and the credit allows
 * some; nothing is fetched for a caller that does not read. So it holds at most {@link #SLICE_BYTES} that were fetched, or one
 * batch of each leader where that is larger, and what one slice puts into the transport; and there are at most {@link
 * #MAX_READING} (docs/decisions/0004 has the product).
 */
abstract class ReadingCall<Q, A> implements OpenStream {
    /** Of records in one message; a larger record comes alone. */
    static final long SLICE_BYTES = 256 << 10;

    /** Of one broker. */
    public static final int MAX_READING = 512;

    /** A call that says nothing must not keep others out. */
    static final Duration START_WITHIN = Duration.ofSeconds(30);

    private static final Logger LOG = LoggerFactory.getLogger(ReadingCall.class);

    final ServerCallStreamObserver<A> call;
    final EventLoop loop;

    private final OpenStreams streams;
    private final RequestMeter meter;
    private final Throttle throttle;
    private final AtomicInteger reading;
    private final long begunAtNs;
    private final CompletableFuture<Void> left = new CompletableFuture<>();

    private SubscribePort.@Nullable Reading source;
    private Cancellable startTimer = () -> {};
    private Credit credit = new Credit(0);
    private long demandedBytes;
    private long tooHeavyBytes;
    private boolean sendsEmptySlices;
    private boolean isThrottled;
    private boolean ended;

    /** @param reading counts those that read */
    ReadingCall(
            StreamObserver<A> answers,
            EventLoop loop,
            OpenStreams streams,
            RequestMeter meter,
            AtomicInteger reading,
            Throttle throttle) {
        this.throttle = throttle;
        this.call = (ServerCallStreamObserver<A>) answers;
        this.loop = loop;
        this.streams = streams;
        this.meter = meter;
        this.reading = reading;
        this.begunAtNs = meter.nowNs();
    }

    /** Handles a message; throws {@link MalformedRequestException} to end the call. */
    abstract void handle(Q message);

    /** The caller has closed its side, after a start. */
    abstract void onHalfClose();

    /** The credit does not suffice for the next record. */
    void onOutOfCredit() {}

    /** Releases what the call holds besides its reading, and then runs {@code done}. */
    void release(Runnable done) {
        done.run();
    }

    /** To be called before the service method returns. */
    void begin() {
        int number = reading.incrementAndGet();
        call.disableAutoRequest();
        call.setOnReadyHandler(() -> loop.execute(this::flow));
        call.setOnCancelHandler(() -> loop.execute(() -> end(ErrorCode.NONE, () -> {})));
        streams.add(this);
        loop.execute(() -> opened(number));
    }

    private void opened(int number) {
        if (ended) {
            return;
        }
        if (number > MAX_READING) {
            refuse(ErrorCode.THROTTLED, "the broker has " + MAX_READING + " subscribers, which is its limit");
            return;
        }
        startTimer = loop.schedule(START_WITHIN, () -> {
            if (source == null) {
                refuse(
                        ErrorCode.INVALID_REQUEST,
                        "the first message must have a start, and none came within " + START_WITHIN.toSeconds() + " s");
            }
        });
        call.request(1);
    }

    /** The incoming side: one message at a time. */
    StreamObserver<Q> requests() {
        return new StreamObserver<>() {
            @Override
            public void onNext(Q message) {
                loop.execute(() -> take(message));
            }

            @Override
            public void onError(Throwable cause) {
                // The caller cancelled or is gone: the cancel handler has done everything.
                LOG.debug("the caller of {} cancelled or disconnected: {}", meter.rpc(), cause.getMessage());
            }

            @Override
            public void onCompleted() {
                loop.execute(ReadingCall.this::halfClosed);
            }
        };
    }

    @Override
    public void finish(@Nullable StatusRuntimeException error) {
        loop.execute(() -> end(ErrorCode.BROKER_SHUTTING_DOWN, () -> {
            if (error == null) {
                call.onCompleted();
            } else {
                call.onError(error);
            }
        }));
    }

    @Override
    public void expire() {
        loop.execute(() -> refuse(ErrorCode.BROKER_NOT_AVAILABLE, TOKEN_EXPIRED));
    }

    private void take(Q message) {
        if (ended) {
            return;
        }
        try {
            handle(message);
        } catch (MalformedRequestException e) {
            refuse(ErrorCode.INVALID_REQUEST, String.valueOf(e.getMessage()));
            return;
        }
        call.request(1);
    }

    void requireFirst() {
        if (source != null) {
            throw PlainMapper.malformed("only the first message may have a start");
        }
    }

    /** @param isolation a caller that names none may not expect responses without records */
    void read(SubscribePort.Reading opened, long creditBytes, Isolation isolation) {
        sendsEmptySlices = isolation != Isolation.ISOLATION_UNSPECIFIED;
        credit = new Credit(creditBytes);
        source = opened;
        startTimer.cancel();
        opened.start();
        flow();
    }

    void grant(long bytes) {
        if (source == null) {
            throw PlainMapper.malformed("the first message must have a start");
        }
        if (!credit.isBounded()) {
            throw PlainMapper.malformed("a subscription without credit_bytes takes no credit");
        }
        if (bytes < 1) {
            throw PlainMapper.malformed("credit must be at least 1 byte");
        }
        if (!credit.tryGrant(bytes)) {
            throw PlainMapper.malformed("the sum of the credit does not fit 64 bits");
        }
        flow();
    }

    private void halfClosed() {
        if (source == null) {
            refuse(ErrorCode.INVALID_REQUEST, "the first message must have a start");
        } else {
            onHalfClose();
        }
    }

    /** Sends the response that has these records. */
    void send(List<LogRecord> records, A response) {
        demandedBytes = 0;
        tooHeavyBytes = 0;
        long sizeBytes = records.stream().mapToLong(PlainMapper::weightBytes).sum();
        credit.spend(sizeBytes);
        throttle.fetched(sizeBytes);
        write(() -> call.onNext(response));
        flow();
    }

    /** An empty slice uses up the demand like any other, so that responses do not pile up for a caller that does not read. */
    void sendIfWanted(Plain.Slice slice, SubscribePort.Listener sender) {
        if (sendsEmptySlices && source != null) {
            source.demand(0);
            sender.onRecords(slice);
        }
    }

    public void onTooHeavy(long weightBytes) {
        tooHeavyBytes = weightBytes;
        flow();
    }

    public void onEnd() {
        end(ErrorCode.NONE, call::onCompleted);
    }

    public void onFailure(Plain.Failure failure) {
        end(failure.error(), () -> sendStatus(failure));
    }

    void sendStatus(Plain.Failure failure) {
        call.onError(PlainErrors.status(meter.rpc(), failure));
    }

    /** Asks for the next slice, if it may be sent. */
    void flow() {
        SubscribePort.Reading from = source;
        if (ended || from == null || isThrottled) {
            return;
        }
        long waitNs = throttle.waitNs(Throttle.Kind.FETCH);
        if (waitNs > 0) {
            isThrottled = true;
            loop.schedule(Duration.ofNanos(waitNs), () -> {
                isThrottled = false;
                flow();
            });
            return;
        }
        long allowedBytes = Math.min(Math.min(SLICE_BYTES, throttle.fetchMaxBytes()), credit.leftBytes());
        if (tooHeavyBytes > 0) {
            allowedBytes = credit.admits(tooHeavyBytes) ? tooHeavyBytes : 0;
        }
        if (allowedBytes <= 0) {
            onOutOfCredit();
        } else if (call.isReady() && allowedBytes != demandedBytes) {
            demandedBytes = allowedBytes;
            from.demand(allowedBytes);
        }
    }

    /** Completes when the call has ended and its member has left. */
    CompletableFuture<Void> left() {
        return left;
    }

    boolean endIfDenied(Caller caller, String group, Collection<String> topics) {
        Optional<String> denied = topics.stream()
                .flatMap(topic -> caller.refusal(Access.Operation.READ, topic).stream())
                .findFirst()
                .or(() -> caller.refusal(Access.toGroup(Access.Operation.READ, group)));
        denied.ifPresent(why -> refuse(ErrorCode.AUTHORIZATION_FAILED, why));
        return denied.isPresent();
    }

    void refuse(ErrorCode error, String why) {
        onFailure(Plain.Failure.read(error, why));
    }

    void end(ErrorCode error, Runnable last) {
        if (ended) {
            return;
        }
        ended = true;
        startTimer.cancel();
        SubscribePort.Reading open = source;
        if (open != null) {
            open.close();
        }
        release(() -> {
            streams.remove(this);
            reading.decrementAndGet();
            meter.answered(begunAtNs, error);
            write(last);
            left.complete(null);
        });
    }

    void write(Runnable step) {
        try {
            step.run();
        } catch (RuntimeException e) {
            // The transport closed the call first, and its cancel callback says the rest.
            LOG.debug("{} was closed already", meter.rpc(), e);
        }
    }
}
