package io.tidemark.server.peer;

import com.google.protobuf.Message;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.tidemark.coordination.broker.ControllerChannel;
import io.tidemark.coordination.cluster.TopicSpec;
import io.tidemark.mapping.AdminMapper;
import io.tidemark.model.Endpoint;
import io.tidemark.model.ErrorCode;
import io.tidemark.model.mirror.MirrorReport;
import io.tidemark.model.tier.TierReport;
import io.tidemark.replication.DamageChannel;
import io.tidemark.replication.IsrChannel;
import io.tidemark.replication.partition.DamageReport;
import io.tidemark.replication.partition.IsrProposal;
import io.tidemark.runtime.Cancellable;
import io.tidemark.runtime.Scheduler;
import io.tidemark.server.api.AdminRoute;
import io.tidemark.server.api.ControllerCall;
import io.tidemark.server.api.ControllerCalls;
import io.tidemark.server.api.Forwarded;
import io.tidemark.server.api.LocalController;
import io.tidemark.server.api.mapping.ControllerMapper;
import io.tidemark.server.api.mapping.MirrorReportMapper;
import io.tidemark.server.api.mapping.TierReportMapper;
import io.tidemark.server.grpc.control.AdminMethods;
import io.tidemark.server.peer.UnaryCall.Unreachable;
import io.tidemark.wire.internal.v1.AllocateProducerIdsRequest;
import io.tidemark.wire.internal.v1.AllocateProducerIdsResponse;
import io.tidemark.wire.internal.v1.ControlledShutdownRequest;
import io.tidemark.wire.internal.v1.ControlledShutdownResponse;
import io.tidemark.wire.internal.v1.ControllerServiceGrpc;
import io.tidemark.wire.internal.v1.ProposeIsrRequest;
import io.tidemark.wire.internal.v1.ProposeIsrResponse;
import io.tidemark.wire.internal.v1.ProposeIsrsRequest;
import io.tidemark.wire.internal.v1.ProposeIsrsResponse;
import io.tidemark.wire.internal.v1.ReportDamageRequest;
import io.tidemark.wire.internal.v1.ReportDamageResponse;
import io.tidemark.wire.internal.v1.ReportTiersRequest;
import io.tidemark.wire.internal.v1.ReportTiersResponse;
import io.tidemark.wire.v1.CreateTopicRequest;
import io.tidemark.wire.v1.CreateTopicResponse;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * This broker's way to the controller, be it another broker or this one. One attempt for each call: callers repeat what is
 * worth repeating. Thread-safe; never blocks, never throws; each answer is given exactly once, also by this broker's own
 * controller while it cannot decide.
 */
public final class GrpcControllerChannel implements IsrChannel, DamageChannel, ControllerChannel, AdminRoute {
    private static final Logger LOG = LoggerFactory.getLogger(GrpcControllerChannel.class);

    private final Self self;
    private final LocalController local;
    private final PeerConnections connections;
    private final PeerSettings.Timeouts timeouts;
    private final Scheduler scheduler;
    private volatile @Nullable Target target;

    /** Replaced with the controller: no proposal may wait for a call to the old one, which may be silent. */
    private volatile CallBatches<Proposal> proposals = new CallBatches<>(this::sendProposals);

    /**
     * This broker as the controller knows it.
     *
     * @param brokerEpoch of the current registration
     */
    public record Self(int brokerId, LongSupplier brokerEpoch) {}

    private record Target(int brokerId, Endpoint peer) {}

    private record Proposal(ProposeIsrRequest request, Consumer<Forwarded<ProposeIsrResponse>> answer) {}

    /** @param unimplemented the result, given the reason, if the controller does not know the method */
    private record Route<Q, A>(
            MethodDescriptor<Q, A> method,
            BiConsumer<Q, Consumer<A>> local,
            Function<String, Forwarded<A>> unimplemented) {
        Route(MethodDescriptor<Q, A> method, BiConsumer<Q, Consumer<A>> local) {
            this(method, local, Forwarded.Unknown::new);
        }
    }

    /**
     * @param local asked when this broker is the controller
     * @param scheduler for timeouts
     */
    public GrpcControllerChannel(
            Self self, LocalController local, PeerConnections connections, PeerSettings settings, Scheduler scheduler) {
        this.self = self;
        this.local = local;
        this.connections = connections;
        this.timeouts = settings.timeouts();
        this.scheduler = scheduler;
    }

    /** The controller is reached there from now on. */
    public void controllerIs(int brokerId, Endpoint peer) {
        target = new Target(brokerId, peer);
        proposals = new CallBatches<>(this::sendProposals);
    }

    /** No controller is known. */
    public void noController() {
        target = null;
        proposals = new CallBatches<>(this::sendProposals);
    }

    @Override
    public void propose(IsrProposal proposal, Consumer<IsrChannel.Answer> answer) {
        ProposeIsrRequest request =
                ControllerMapper.toWire(self.brokerId(), self.brokerEpoch().getAsLong(), proposal);
        Function<ProposeIsrResponse, IsrChannel.Answer> parse = wire -> ControllerMapper.fromWire(proposal, wire);
        proposals.add(new Proposal(request, orElse(answer, parse, IsrChannel.Answer.Failed::new)));
    }

    private void sendProposals(List<Proposal> batch, Runnable onEnded) {
        if (batch.size() == 1) {
            sendAlone(batch.getFirst(), onEnded);
            return;
        }
        Route<ProposeIsrsRequest, ProposeIsrsResponse> route =
                new Route<>(ControllerServiceGrpc.getProposeIsrsMethod(), local::proposeIsrs, Forwarded.NotSent::new);
        ProposeIsrsRequest request = ProposeIsrsRequest.newBuilder()
                .setBrokerId(self.brokerId())
                .addAllProposals(batch.stream().map(Proposal::request).toList())
                .build();
        call(route, request, timeouts.controller(), outcome -> {
            onEnded.run();
            if (outcome instanceof Forwarded.NotSent<ProposeIsrsResponse>) {
                // An older controller takes them one by one.
                batch.forEach(proposal -> sendAlone(proposal, () -> {}));
            } else {
                answerEach(batch, outcome);
            }
        });
    }

    private void sendAlone(Proposal proposal, Runnable onEnded) {
        Route<ProposeIsrRequest, ProposeIsrResponse> route =
                new Route<>(ControllerServiceGrpc.getProposeIsrMethod(), local::proposeIsr);
        call(route, proposal.request(), timeouts.controller(), outcome -> {
            onEnded.run();
            proposal.answer().accept(outcome);
        });
    }

    /** A callback that throws must not cost the others their answers, without which they are never repeated. */
    private static void answerEach(List<Proposal> batch, Forwarded<ProposeIsrsResponse> outcome) {
        List<ProposeIsrResponse> results = outcome instanceof Forwarded.Answered<ProposeIsrsResponse> answered
                ? answered.message().getResultsList()
                : List.of();
        RuntimeException failure = null;
        for (int i = 0; i < batch.size(); i++) {
            Forwarded<ProposeIsrResponse> result = results.size() == batch.size()
                    ? new Forwarded.Answered<>(results.get(i))
                    : new Forwarded.Unknown<>(whyUnanswered(outcome, results.size(), batch.size()));
            try {
                batch.get(i).answer().accept(result);
            } catch (RuntimeException e) {
                if (failure == null) {
                    failure = e;
                } else if (!e.equals(failure)) {
                    failure.addSuppressed(e);
                }
            }
        }
        if (failure != null) {
            throw failure;
        }
    }

    private static String whyUnanswered(Forwarded<ProposeIsrsResponse> outcome, int results, int proposals) {
        return outcome instanceof Forwarded.Unknown<ProposeIsrsResponse> unknown
                ? unknown.reason()
                : "the controller sent " + results + " results for " + proposals + " proposals";
    }

    @Override
    public void report(DamageReport report, Consumer<ErrorCode> answer) {
        Route<ReportDamageRequest, ReportDamageResponse> route =
                new Route<>(ControllerServiceGrpc.getReportDamageMethod(), local::reportDamage);
        ReportDamageRequest request =
                ControllerMapper.toWire(self.brokerId(), self.brokerEpoch().getAsLong(), report);
        Function<ErrorCode, ErrorCode> failed = Function.identity();
        call(route, request, timeouts.controller(), orElse(answer, ControllerMapper::fromWire, failed));
    }

    @Override
    public void controlledShutdown(long brokerEpoch, Consumer<ShutdownAnswer> answer) {
        Route<ControlledShutdownRequest, ControlledShutdownResponse> route =
                new Route<>(ControllerServiceGrpc.getControlledShutdownMethod(), local::controlledShutdown);
        ControlledShutdownRequest request = ControlledShutdownRequest.newBuilder()
                .setBrokerId(self.brokerId())
                .setBrokerEpoch(brokerEpoch)
                .build();
        Function<ErrorCode, ShutdownAnswer> failed = error -> new ShutdownAnswer(error, List.of());
        call(route, request, timeouts.controlledShutdown(), orElse(answer, ControllerMapper::fromWire, failed));
    }

    @Override
    public void allocateProducerIds(long brokerEpoch, Consumer<ProducerIdsAnswer> answer) {
        Route<AllocateProducerIdsRequest, AllocateProducerIdsResponse> route =
                new Route<>(ControllerServiceGrpc.getAllocateProducerIdsMethod(), local::allocateProducerIds);
        AllocateProducerIdsRequest request = AllocateProducerIdsRequest.newBuilder()
                .setBrokerId(self.brokerId())
                .setBrokerEpoch(brokerEpoch)
                .build();
        Function<ErrorCode, ProducerIdsAnswer> failed = error -> new ProducerIdsAnswer(error, -1, 0);
        call(route, request, timeouts.controller(), orElse(answer, ControllerMapper::fromWire, failed));
    }

    @Override
    public <Q, A extends Message> void forward(
            ControllerCall<Q, A> call, Q request, Duration timeout, Consumer<Forwarded<A>> answer) {
        Route<Q, A> route = new Route<>(
                AdminMethods.of(call.kind()),
                (asked, to) -> local.decide(call, asked, to),
                reason -> new Forwarded.Answered<>(call.refusal(ErrorCode.INVALID_REQUEST, reason)));
        call(route, request, timeout, answer);
    }

    /** The response is of no use: a leader repeats its report until a push shows the result. */
    public void reportMirrors(List<MirrorReport> reports) {
        call(
                new Route<>(ControllerServiceGrpc.getReportMirrorsMethod(), local::reportMirrors),
                MirrorReportMapper.toWire(self.brokerId(), reports),
                timeouts.controller(),
                outcome -> {});
    }

    /** As {@link #reportMirrors}. The callback runs only if the controller is of a version without this call. */
    public void reportTiers(List<TierReport> reports, Runnable ifUnsupported) {
        Route<ReportTiersRequest, ReportTiersResponse> route =
                new Route<>(ControllerServiceGrpc.getReportTiersMethod(), local::reportTiers, reason -> {
                    ifUnsupported.run();
                    return new Forwarded.NotSent<>(reason);
                });
        call(route, TierReportMapper.toWire(self.brokerId(), reports), timeouts.controller(), outcome -> {});
    }

    /** Asks once, in this broker's own name. The callback gets the error and its message. */
    public void createTopic(TopicSpec topic, BiConsumer<ErrorCode, String> callback) {
        CreateTopicRequest request = CreateTopicRequest.newBuilder()
                .setName(topic.name())
                .setPartitions(topic.partitions())
                .setReplicationFactor(topic.replicationFactor())
                .putAllConfigs(topic.configs())
                .build();
        forward(ControllerCalls.CREATE_TOPIC, request, Duration.ofSeconds(10), outcome -> {
            if (outcome instanceof Forwarded.Answered<CreateTopicResponse> response) {
                callback.accept(AdminMapper.error(response.message()), AdminMapper.errorMessage(response.message()));
            } else {
                callback.accept(ErrorCode.NOT_CONTROLLER, "no controller responded");
            }
        });
    }

    private <Q, A> void call(Route<Q, A> route, Q request, Duration timeout, Consumer<Forwarded<A>> answer) {
        Target controller = target;
        if (controller == null) {
            answer.accept(new Forwarded.NotSent<>("no controller is known"));
        } else if (controller.brokerId() == self.brokerId()) {
            callLocal(route, request, timeout, answer);
        } else {
            var _ = UnaryCall.send(
                    new UnaryCall.Target<>(
                            connections.to(controller.brokerId(), controller.peer()),
                            route.method(),
                            timeout,
                            Unreachable.FAIL_AT_ONCE),
                    request,
                    message -> answer.accept(new Forwarded.Answered<>(message)),
                    status -> answer.accept(failed(route, controller, status)));
        }
    }

    private static <A> Forwarded<A> failed(Route<?, A> route, Target controller, Status status) {
        String who = "controller " + controller.brokerId() + " at " + controller.peer();
        if (status.getCode() == Status.Code.UNIMPLEMENTED) {
            return route.unimplemented()
                    .apply(who + " runs an older version without "
                            + route.method().getBareMethodName() + "; upgrade it first");
        }
        return new Forwarded.Unknown<>(
                who + ": " + status.getCode() + (status.getDescription() == null ? "" : " " + status.getDescription()));
    }

    /** The controller's loop answers only when a decision is committed, which ZooKeeper may delay without end. */
    private <Q, A> void callLocal(Route<Q, A> route, Q request, Duration timeout, Consumer<Forwarded<A>> answer) {
        AtomicBoolean done = new AtomicBoolean();
        Cancellable timer = scheduler.schedule(timeout, () -> {
            if (done.compareAndSet(false, true)) {
                answer.accept(new Forwarded.Unknown<>("no decision within " + timeout.toMillis() + " ms"));
            }
        });
        route.local().accept(request, message -> {
            if (done.compareAndSet(false, true)) {
                timer.cancel();
                answer.accept(new Forwarded.Answered<>(message));
            }
        });
    }

    private static <A, R> Consumer<Forwarded<A>> orElse(
            Consumer<R> answer, Function<A, R> parse, Function<ErrorCode, R> failed) {
        return reply -> {
            if (reply instanceof Forwarded.Answered<A> answered) {
                answer.accept(parsed(answered.message(), parse, failed));
            } else if (reply instanceof Forwarded.NotSent<A>) {
                answer.accept(failed.apply(ErrorCode.NOT_CONTROLLER));
            } else {
                LOG.debug("a call to the controller has no result: {}", reply);
                answer.accept(failed.apply(ErrorCode.REQUEST_TIMED_OUT));
            }
        };
    }

    private static <A, R> R parsed(A message, Function<A, R> parse, Function<ErrorCode, R> failed) {
        try {
            return parse.apply(message);
        } catch (IllegalArgumentException e) {
            return failed.apply(ErrorCode.UNKNOWN_SERVER_ERROR);
        }
    }
}
