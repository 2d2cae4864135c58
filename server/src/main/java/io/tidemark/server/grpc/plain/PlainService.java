package io.tidemark.server.grpc.plain;

import io.grpc.stub.StreamObserver;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.tidemark.model.Access;
import io.tidemark.model.ErrorCode;
import io.tidemark.runtime.Cancellable;
import io.tidemark.runtime.Scheduler;
import io.tidemark.server.api.Caller;
import io.tidemark.server.api.InFlightBytes;
import io.tidemark.server.api.RequestMeter;
import io.tidemark.server.grpc.CallerContext;
import io.tidemark.server.grpc.Errors;
import io.tidemark.server.grpc.MalformedRequestException;
import io.tidemark.server.grpc.StreamContext;
import io.tidemark.server.grpc.UnaryResponder;
import io.tidemark.wire.v1.PlainServiceGrpc;
import io.tidemark.wire.v1.PublishRequest;
import io.tidemark.wire.v1.PublishResponse;
import io.tidemark.wire.v1.PublishStreamResponse;
import io.tidemark.wire.v1.SubscribeGroupRequest;
import io.tidemark.wire.v1.SubscribeGroupResponse;
import io.tidemark.wire.v1.SubscribeQueueRequest;
import io.tidemark.wire.v1.SubscribeQueueResponse;
import io.tidemark.wire.v1.SubscribeRequest;
import io.tidemark.wire.v1.SubscribeResponse;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Records in, records out, for programs that have nothing but generated stubs ({@code plain.proto} is the
 * reference, docs/decisions/0004 the reason for the two ports).
 *
 * <p><b>Memory.</b> Records to publish are charged, from their receipt to their answer, to a budget of this service: at the
 * budget a unary call is refused with RESOURCE_EXHAUSTED, and a stream is not read on. It is not the budget of the listener's
 * other requests: a publish waits for an answer to a produce request, maybe of this very listener, which must therefore never
 * wait for publishes. One stream holds at most {@link PublishStream#MAX_OPEN_BYTES} and one record, one subscriber {@link
 * Subscriber#SLICE_BYTES} fetched and as many in the transport, or one batch of each leader where that is larger.
 */
public final class PlainService extends PlainServiceGrpc.PlainServiceImplBase {
    private static final Logger LOG = LoggerFactory.getLogger(PlainService.class);

    private final PublishPort publishes;
    private final SubscribePort subscriptions;
    private final GroupPort groups;
    private final QueuePort queues;
    private final StreamContext context;
    private final Scheduler scheduler;
    private final OpenPublishes open = new OpenPublishes();
    private final AtomicInteger subscribers = new AtomicInteger();
    private final Set<ReadingCall<?, ?>> members = ConcurrentHashMap.newKeySet();
    private final RequestMeter publishMeter;
    private final RequestMeter streamMeter;
    private final RequestMeter subscribeMeter;
    private final RequestMeter groupMeter;
    private final RequestMeter queueMeter;

    /**
     * @param scheduler for pauses while a stream's record finds no room
     * @param context of the listener, with a budget of its own
     */
    public PlainService(
            PublishPort publishes,
            SubscribePort subscriptions,
            GroupPort groups,
            QueuePort queues,
            StreamContext context,
            Scheduler scheduler) {
        this.publishes = publishes;
        this.subscriptions = subscriptions;
        this.groups = groups;
        this.queues = queues;
        this.context = context;
        this.scheduler = scheduler;
        this.publishMeter = context.meters().of("Publish");
        this.streamMeter = context.meters().of("PublishStream");
        this.subscribeMeter = context.meters().of("Subscribe");
        this.groupMeter = context.meters().of("SubscribeGroup");
        this.queueMeter = context.meters().of("SubscribeQueue");
    }

    /** Shows what callers hold. */
    public void meter(MeterRegistry registry) {
        Gauge.builder("tidemark.plain.inflight", context.budget(), InFlightBytes::bytes)
                .baseUnit("bytes")
                .register(registry);
        Gauge.builder("tidemark.plain.publishes", open, OpenPublishes::count).register(registry);
        Gauge.builder("tidemark.plain.subscribers", subscribers, AtomicInteger::get)
                .register(registry);
    }

    /**
     * The first step of a stop: publishes that come are refused with UNAVAILABLE, streams are read no further, and what was taken
     * is answered; waits for that at most {@code limit}.
     */
    public void stopPublishing(Duration limit) {
        open.stop(limit);
    }

    /**
     * Ends the calls that read in groups, and waits at most {@code limit} until their members have committed and left. To be called
     * before the listener stops, because this broker may be their coordinator.
     */
    public void leaveGroups(Duration limit) {
        List<ReadingCall<?, ?>> leaving = List.copyOf(members);
        leaving.forEach(member -> member.finish(Errors.shuttingDown()));
        try {
            CompletableFuture.allOf(leaving.stream().map(ReadingCall::left).toArray(CompletableFuture[]::new))
                    .get(limit.toNanos(), TimeUnit.NANOSECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (ExecutionException | TimeoutException e) {
            LOG.info("{} subscribers have not left their groups after {} ms", members.size(), limit.toMillis());
        }
    }

    @Override
    public void publish(PublishRequest wire, StreamObserver<PublishResponse> observer) {
        UnaryResponder<PublishResponse> responder = new UnaryResponder<>(observer, publishMeter);
        Plain.Publication publication;
        try {
            publication = PlainMapper.publication(wire, PlainMapper.acks(wire));
        } catch (MalformedRequestException e) {
            refuse(responder, ErrorCode.INVALID_REQUEST, String.valueOf(e.getMessage()), wire.getTopic());
            return;
        }
        if (!context.budget().hasRoom()) {
            refuse(responder, ErrorCode.THROTTLED, "the broker's publish buffer is full; retry", wire.getTopic());
        } else if (!open.tryBegin()) {
            refuse(responder, ErrorCode.BROKER_SHUTTING_DOWN, "the broker is stopping", wire.getTopic());
        } else {
            publish(publication, wire.getSerializedSize(), responder);
        }
    }

    private void publish(Plain.Publication publication, long sizeBytes, UnaryResponder<PublishResponse> responder) {
        AtomicBoolean released = new AtomicBoolean();
        Runnable release = () -> {
            if (released.compareAndSet(false, true)) {
                context.budget().release(sizeBytes);
                open.end();
            }
        };
        context.budget().charge(sizeBytes);
        Cancellable publishing;
        try {
            Caller caller = CallerContext.current();
            caller.throttle().produced(sizeBytes);
            publishing = publishesOf(caller).publish(publication, outcome -> {
                answer(responder, outcome);
                release.run();
            });
        } catch (RuntimeException e) {
            // A defect: the caller is told, and what the record held is free.
            release.run();
            responder.fail(e);
            return;
        }
        responder.whenGone(() -> {
            publishing.cancel();
            release.run();
        });
    }

    /** Behind the port a record travels in this broker's name, so the caller's right is checked here, for each. */
    private PublishPort publishesOf(Caller caller) {
        return (publication, answer) -> {
            Optional<String> denied = caller.refusal(Access.Operation.WRITE, publication.topic());
            if (denied.isEmpty()) {
                return publishes.publish(publication, answer);
            }
            answer.accept(new Plain.Outcome.Refused(
                    Plain.Failure.write(ErrorCode.AUTHORIZATION_FAILED, denied.get(), publication.topic())));
            return () -> {};
        };
    }

    private static void answer(UnaryResponder<PublishResponse> responder, Plain.Outcome outcome) {
        if (outcome instanceof Plain.Outcome.Published published) {
            responder.respond(
                    PublishResponse.newBuilder()
                            .setPartition(published.partition())
                            .setOffset(published.offset())
                            .build(),
                    ErrorCode.NONE);
        } else if (outcome instanceof Plain.Outcome.Refused refused) {
            fail(responder, refused.failure());
        }
    }

    private static void refuse(UnaryResponder<PublishResponse> responder, ErrorCode error, String why, String topic) {
        fail(responder, Plain.Failure.write(error, why, topic));
    }

    private static void fail(UnaryResponder<PublishResponse> responder, Plain.Failure failure) {
        responder.fail(PlainErrors.status("Publish", failure), failure.error());
    }

    @Override
    public StreamObserver<PublishRequest> publishStream(StreamObserver<PublishStreamResponse> answer) {
        Caller caller = CallerContext.current();
        PublishStream stream = new PublishStream(
                answer, publishesOf(caller), caller.throttle(), context, streamMeter, scheduler, open);
        stream.begin();
        return stream;
    }

    @Override
    public StreamObserver<SubscribeRequest> subscribe(StreamObserver<SubscribeResponse> answers) {
        Subscriber subscriber = new Subscriber(
                answers, subscriptions, context.streams(), subscribeMeter, subscribers, CallerContext.current());
        subscriber.begin();
        return subscriber.requests();
    }

    @Override
    public StreamObserver<SubscribeGroupRequest> subscribeGroup(StreamObserver<SubscribeGroupResponse> responses) {
        GroupSubscriber subscriber = new GroupSubscriber(
                responses,
                new GroupSubscriber.Shared(groups, subscriptions.loop(), context.streams(), groupMeter, subscribers),
                CallerContext.current(),
                CallerContext.host());
        return beginMember(subscriber);
    }

    @Override
    public StreamObserver<SubscribeQueueRequest> subscribeQueue(StreamObserver<SubscribeQueueResponse> responses) {
        return beginMember(new QueueSubscriber(
                responses,
                new QueueSubscriber.Shared(queues, subscriptions.loop(), context.streams(), queueMeter, subscribers),
                CallerContext.current()));
    }

    private <Q> StreamObserver<Q> beginMember(ReadingCall<Q, ?> subscriber) {
        members.add(subscriber);
        var _ = subscriber.left().thenRun(() -> members.remove(subscriber));
        subscriber.begin();
        return subscriber.requests();
    }
}
