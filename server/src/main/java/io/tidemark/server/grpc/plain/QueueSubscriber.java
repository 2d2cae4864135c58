package io.tidemark.server.grpc.plain;

import io.grpc.StatusRuntimeException;
import io.grpc.stub.StreamObserver;
import io.tidemark.model.ErrorCode;
import io.tidemark.runtime.Cancellable;
import io.tidemark.runtime.EventLoop;
import io.tidemark.server.api.Caller;
import io.tidemark.server.api.RequestMeter;
import io.tidemark.server.grpc.OpenStreams;
import io.tidemark.wire.v1.Isolation;
import io.tidemark.wire.v1.QueueAck;
import io.tidemark.wire.v1.QueueSubscription;
import io.tidemark.wire.v1.SubscribeQueueRequest;
import io.tidemark.wire.v1.SubscribeQueueResponse;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalInt;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * One call of {@code SubscribeQueue}. The port acts in this broker's name, so the caller's rights are checked here: at the start, for each
 * delivery and each ack, and periodically. Confirmations need no bound of their own, since deliveries stop when the caller does not read.
 */
final class QueueSubscriber extends ReadingCall<SubscribeQueueRequest, SubscribeQueueResponse>
        implements QueuePort.Events {
    /** Half of what a stopping broker waits for its subscribers. */
    static final Duration DRAIN_AT_STOP = Duration.ofSeconds(1);

    /** Within the 30 s for which a stream outlasts its token. */
    private static final Duration DRAIN_AT_EXPIRY = Duration.ofSeconds(20);

    private final QueuePort port;
    private final Caller caller;
    private final Map<Long, Unacknowledged> unacknowledged = new HashMap<>();
    private QueuePort.@Nullable Worker worker;
    private String group = "";
    private Cancellable rightsCheck = () -> {};
    private @Nullable Runnable afterDrain;
    private int maxRecords;
    private long lastId;

    /** Whether the transport and the caller's quota allow a response with records. */
    private boolean maySend;

    private record Unacknowledged(String topic, QueuePort.Receipt receipt) {}

    /** What all calls have in common. */
    record Shared(QueuePort port, EventLoop loop, OpenStreams streams, RequestMeter meter, AtomicInteger reading) {}

    QueueSubscriber(StreamObserver<SubscribeQueueResponse> responses, Shared shared, Caller caller) {
        super(responses, shared.loop(), shared.streams(), shared.meter(), shared.reading(), caller.throttle());
        this.port = shared.port();
        this.caller = caller;
    }

    @Override
    void handle(SubscribeQueueRequest message) {
        switch (message.getMessageCase()) {
            case START -> start(message.getStart());
            case ACK -> ack(message.getAck());
            case MESSAGE_NOT_SET -> throw PlainMapper.malformed("a message needs a start or an ack");
        }
    }

    private void start(QueueSubscription wire) {
        requireFirst();
        QueuePort.Selection selection = PlainQueueMapper.selection(wire, caller.host());
        maxRecords = PlainQueueMapper.maxRecords(wire);
        group = selection.group();
        if (endIfDenied(caller, group, selection.topics())) {
            return;
        }
        worker = port.work(selection, this).orElse(null);
        if (worker == null) {
            refuse(ErrorCode.BROKER_NOT_AVAILABLE, "the broker is starting or stopping");
            return;
        }
        if (caller.isRestricted()) {
            rightsCheck = loop.scheduleEvery(
                    GroupSubscriber.RIGHTS_CHECK_PERIOD, () -> endIfDenied(caller, group, selection.topics()));
        }
        read(new Flow(), 0, Isolation.ISOLATION_UNSPECIFIED);
    }

    private void ack(QueueAck wire) {
        PlainMapper.require(worker != null, "the first message must have a start");
        QueuePort.Outcome outcome = PlainQueueMapper.outcome(wire);
        OptionalInt delayMs = PlainQueueMapper.delayMs(wire);
        long id = wire.getDeliveryId();
        Unacknowledged delivery = unacknowledged.remove(id);
        if (delivery == null) {
            throw PlainMapper.malformed("this call has no unacknowledged delivery " + id);
        }
        if (!endIfDenied(caller, group, List.of(delivery.topic()))) {
            delivery.receipt()
                    .acknowledge(
                            outcome,
                            delayMs,
                            error -> write(() -> call.onNext(PlainQueueMapper.confirmation(id, error))));
            proceed();
        }
    }

    @Override
    public void onDeliveries(List<QueuePort.Delivery> deliveries) {
        List<String> topics = deliveries.stream()
                .map(each -> each.partition().topic())
                .distinct()
                .toList();
        if (endIfDenied(caller, group, topics)) {
            return;
        }
        SubscribeQueueResponse.Builder response = SubscribeQueueResponse.newBuilder();
        for (QueuePort.Delivery each : deliveries) {
            unacknowledged.put(++lastId, new Unacknowledged(each.partition().topic(), each.receipt()));
            response.addDeliveries(PlainQueueMapper.delivery(lastId, each));
        }
        maySend = false;
        send(deliveries.stream().map(QueuePort.Delivery::record).toList(), response.build());
    }

    private void proceed() {
        if (worker != null) {
            worker.demand(maySend && afterDrain == null ? maxRecords - unacknowledged.size() : 0);
        }
        if (afterDrain != null && unacknowledged.isEmpty()) {
            afterDrain.run();
        }
    }

    @Override
    public void finish(@Nullable StatusRuntimeException error) {
        drain(DRAIN_AT_STOP, () -> super.finish(error));
    }

    @Override
    public void expire() {
        drain(DRAIN_AT_EXPIRY, super::expire);
    }

    /** Lets the caller finish what it has, which would be delivered again otherwise. Only the first end of a call has an effect. */
    private void drain(Duration limit, Runnable end) {
        loop.execute(() -> {
            afterDrain = end;
            loop.schedule(limit, end);
            proceed();
        });
    }

    @Override
    void onHalfClose() {
        onEnd();
    }

    @Override
    void release(Runnable done) {
        if (worker == null) {
            done.run();
        } else {
            worker.leave(done);
        }
    }

    /** Turns the demand for bytes into one for records. */
    private final class Flow implements SubscribePort.Reading {
        @Override
        public void start() {
            Objects.requireNonNull(worker).start();
        }

        @Override
        public void demand(long bytes) {
            maySend = bytes > 0;
            proceed();
        }

        @Override
        public void close() {
            rightsCheck.cancel();
        }
    }
}
