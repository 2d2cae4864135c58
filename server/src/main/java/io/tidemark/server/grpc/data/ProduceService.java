package io.tidemark.server.grpc.data;

import io.grpc.BindableService;
import io.grpc.ServerServiceDefinition;
import io.grpc.ServiceDescriptor;
import io.grpc.stub.ServerCalls;
import io.grpc.stub.StreamObserver;
import io.tidemark.coordination.broker.ProducerIds;
import io.tidemark.mapping.BatchesMarshaller;
import io.tidemark.mapping.Received;
import io.tidemark.model.ErrorCode;
import io.tidemark.server.api.Caller;
import io.tidemark.server.api.NotAuthorizedException;
import io.tidemark.server.api.PartOrder;
import io.tidemark.server.api.ProduceApi;
import io.tidemark.server.api.RequestMeter;
import io.tidemark.server.api.StreamBounds;
import io.tidemark.server.api.mapping.ErrorCodes;
import io.tidemark.server.grpc.CallerContext;
import io.tidemark.server.grpc.OpenRequest;
import io.tidemark.server.grpc.ResponseStream;
import io.tidemark.server.grpc.StreamContext;
import io.tidemark.server.grpc.UnaryResponder;
import io.tidemark.server.quota.Throttle;
import io.tidemark.wire.v1.InitProducerIdRequest;
import io.tidemark.wire.v1.InitProducerIdResponse;
import io.tidemark.wire.v1.PartitionProduce;
import io.tidemark.wire.v1.PartitionProduceResult;
import io.tidemark.wire.v1.ProduceRequest;
import io.tidemark.wire.v1.ProduceResponse;
import io.tidemark.wire.v1.ProduceServiceGrpc;

/**
 * Takes what producers send. Requests of a stream are appended in the order of receipt, on the transport's
 * thread unless their disk is slow; each is answered exactly once, those without acknowledgement right after the append.
 */
public final class ProduceService implements BindableService {
    static final BatchesMarshaller<ProduceRequest> REQUESTS = new BatchesMarshaller<>(
            ProduceRequest.parser(), ProduceRequest.PARTITIONS_FIELD_NUMBER, PartitionProduce.BATCHES_FIELD_NUMBER);

    private final ProduceApi api;
    private final StreamContext context;
    private final RequestMeter produceMeter;
    private final RequestMeter initMeter;

    public ProduceService(ProduceApi api, StreamContext context) {
        this.api = api;
        this.context = context;
        this.produceMeter = context.meters().of("Produce");
        this.initMeter = context.meters().of("InitProducerId");
    }

    /** As the generated service, except for how a produce is parsed. */
    @Override
    public ServerServiceDefinition bindService() {
        var generated = ProduceServiceGrpc.getProduceMethod();
        var produce =
                generated.toBuilder(REQUESTS, generated.getResponseMarshaller()).build();
        var init = ProduceServiceGrpc.getInitProducerIdMethod();
        ServiceDescriptor service = ServiceDescriptor.newBuilder(ProduceServiceGrpc.SERVICE_NAME)
                .setSchemaDescriptor(ProduceServiceGrpc.getServiceDescriptor().getSchemaDescriptor())
                .addMethod(produce)
                .addMethod(init)
                .build();
        return ServerServiceDefinition.builder(service)
                .addMethod(
                        produce, BatchesMarshaller.closingRequests(ServerCalls.asyncBidiStreamingCall(this::produce)))
                .addMethod(init, ServerCalls.asyncUnaryCall(this::initProducerId))
                .build();
    }

    private StreamObserver<Received<ProduceRequest>> produce(StreamObserver<ProduceResponse> responses) {
        Caller caller = CallerContext.current();
        return new ResponseStream<>(responses, StreamBounds.PRODUCE, context, produceMeter)
                .afterWaitsForRoom(caller.throttle()::waitedForMemory)
                .read((wire, request) -> append(wire, caller, request));
    }

    private void initProducerId(InitProducerIdRequest request, StreamObserver<InitProducerIdResponse> observer) {
        UnaryResponder<InitProducerIdResponse> responder = new UnaryResponder<>(observer, initMeter);
        try {
            api.initProducerId(CallerContext.current(), result -> responder.respond(toWire(result), result.error()));
        } catch (NotAuthorizedException e) {
            responder.deny(e);
        }
    }

    /** The bytes count against the budget until they are in the log; what waits after that holds numbers only. */
    private void append(Received<ProduceRequest> wire, Caller caller, OpenRequest<ProduceResponse> request) {
        long sizeBytes = wire.message().getSerializedSize() + wire.batchesBytes();
        context.budget().charge(sizeBytes);
        try {
            long correlationId = wire.message().getCorrelationId();
            ProduceMapper.Parsed parsed = ProduceMapper.fromWire(wire, api, caller);
            PartOrder<PartitionProduceResult> order = parsed.order();
            request.waitsOn(api.produce(caller, parsed.request(), results -> {
                int throttleMs = caller.throttle().throttleTimeMs(Throttle.Kind.PRODUCE);
                respond(request, ProduceMapper.toWire(correlationId, throttleMs, order, results));
            }));
        } finally {
            context.budget().release(sizeBytes);
        }
    }

    private static void respond(OpenRequest<ProduceResponse> request, ProduceResponse response) {
        request.respond(response, ProduceMapper.firstError(response));
    }

    private static InitProducerIdResponse toWire(ProducerIds.Allocated result) {
        boolean given = result.error() == ErrorCode.NONE;
        return InitProducerIdResponse.newBuilder()
                .setError(ErrorCodes.toWire(result.error()))
                .setErrorMessage(given ? "" : "could not allocate a producer id from the controller; retry")
                .setProducerId(result.producerId())
                .setProducerEpoch(given ? 0 : -1)
                .build();
    }
}
