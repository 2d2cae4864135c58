package io.tidemark.server.grpc.control;

import com.google.protobuf.Message;
import io.grpc.BindableService;
import io.grpc.ServerServiceDefinition;
import io.grpc.stub.ServerCalls;
import io.grpc.stub.StreamObserver;
import io.tidemark.mapping.AdminMapper;
import io.tidemark.model.ErrorCode;
import io.tidemark.server.api.ControllerCall;
import io.tidemark.server.api.ControllerCalls;
import io.tidemark.server.api.LocalController;
import io.tidemark.server.api.RequestMeters;
import io.tidemark.server.api.mapping.ErrorCodes;
import io.tidemark.server.grpc.StreamContext;
import io.tidemark.server.grpc.UnaryResponder;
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
import io.tidemark.wire.internal.v1.ReportMirrorsRequest;
import io.tidemark.wire.internal.v1.ReportMirrorsResponse;
import io.tidemark.wire.internal.v1.ReportTiersRequest;
import io.tidemark.wire.internal.v1.ReportTiersResponse;
import io.tidemark.wire.v1.AdminServiceGrpc;

/** What brokers ask of the controller, if this one is it; else the answer is NOT_CONTROLLER. On the peers' listener only. */
public final class ControllerService extends ControllerServiceGrpc.ControllerServiceImplBase {
    private final LocalController controller;
    private final RequestMeters meters;

    public ControllerService(LocalController controller, StreamContext context) {
        this.controller = controller;
        this.meters = context.meters();
    }

    @Override
    public void proposeIsr(ProposeIsrRequest request, StreamObserver<ProposeIsrResponse> observer) {
        UnaryResponder<ProposeIsrResponse> responder = responder(observer, "ProposeIsr");
        controller.proposeIsr(request, reply -> responder.respond(reply, ErrorCodes.fromWire(reply.getError())));
    }

    @Override
    public void proposeIsrs(ProposeIsrsRequest request, StreamObserver<ProposeIsrsResponse> observer) {
        UnaryResponder<ProposeIsrsResponse> responder = responder(observer, "ProposeIsrs");
        controller.proposeIsrs(request, reply -> responder.respond(reply, firstError(reply)));
    }

    private static ErrorCode firstError(ProposeIsrsResponse reply) {
        return reply.getResultsList().stream()
                .map(result -> ErrorCodes.fromWire(result.getError()))
                .filter(error -> error != ErrorCode.NONE)
                .findFirst()
                .orElse(ErrorCode.NONE);
    }

    @Override
    public void controlledShutdown(
            ControlledShutdownRequest request, StreamObserver<ControlledShutdownResponse> observer) {
        UnaryResponder<ControlledShutdownResponse> responder = responder(observer, "ControlledShutdown");
        controller.controlledShutdown(
                request, reply -> responder.respond(reply, ErrorCodes.fromWire(reply.getError())));
    }

    @Override
    public void reportDamage(ReportDamageRequest request, StreamObserver<ReportDamageResponse> observer) {
        UnaryResponder<ReportDamageResponse> responder = responder(observer, "ReportDamage");
        controller.reportDamage(request, reply -> responder.respond(reply, ErrorCodes.fromWire(reply.getError())));
    }

    @Override
    public void reportMirrors(ReportMirrorsRequest request, StreamObserver<ReportMirrorsResponse> observer) {
        UnaryResponder<ReportMirrorsResponse> responder = responder(observer, "ReportMirrors");
        controller.reportMirrors(request, reply -> responder.respond(reply, ErrorCodes.fromWire(reply.getError())));
    }

    @Override
    public void reportTiers(ReportTiersRequest request, StreamObserver<ReportTiersResponse> observer) {
        UnaryResponder<ReportTiersResponse> responder = responder(observer, "ReportTiers");
        controller.reportTiers(request, reply -> responder.respond(reply, ErrorCodes.fromWire(reply.getError())));
    }

    @Override
    public void allocateProducerIds(
            AllocateProducerIdsRequest request, StreamObserver<AllocateProducerIdsResponse> observer) {
        UnaryResponder<AllocateProducerIdsResponse> responder = responder(observer, "AllocateProducerIds");
        controller.allocateProducerIds(
                request, reply -> responder.respond(reply, ErrorCodes.fromWire(reply.getError())));
    }

    /** The operators' calls that other brokers pass on; they go no further from here. */
    public BindableService adminCalls() {
        ServerServiceDefinition.Builder service = ServerServiceDefinition.builder(AdminServiceGrpc.SERVICE_NAME);
        ControllerCalls.ALL.forEach(call -> bind(service, call));
        return service::build;
    }

    private <Q, A extends Message> void bind(ServerServiceDefinition.Builder service, ControllerCall<Q, A> call) {
        service.addMethod(AdminMethods.of(call.kind()), ServerCalls.asyncUnaryCall((request, observer) -> {
            UnaryResponder<A> responder =
                    responder(observer, "Controller" + call.kind().name());
            controller.decide(call, request, reply -> responder.respond(reply, AdminMapper.error(reply)));
        }));
    }

    private <A> UnaryResponder<A> responder(StreamObserver<A> observer, String rpc) {
        return new UnaryResponder<>(observer, meters.of(rpc));
    }
}
