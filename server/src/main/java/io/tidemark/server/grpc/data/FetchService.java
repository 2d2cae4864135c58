package io.tidemark.server.grpc.data;

import io.grpc.BindableService;
import io.grpc.ServerServiceDefinition;
import io.grpc.ServiceDescriptor;
import io.grpc.stub.ServerCalls;
import io.grpc.stub.StreamObserver;
import io.tidemark.core.buffer.ReadLease;
import io.tidemark.server.api.Caller;
import io.tidemark.server.api.FetchApi;
import io.tidemark.server.api.NotAuthorizedException;
import io.tidemark.server.api.OffsetsApi;
import io.tidemark.server.api.PartOrder;
import io.tidemark.server.api.RequestMeter;
import io.tidemark.server.api.StreamBounds;
import io.tidemark.server.grpc.BatchesResponse;
import io.tidemark.server.grpc.BatchesResponse.Part;
import io.tidemark.server.grpc.CallerContext;
import io.tidemark.server.grpc.OpenRequest;
import io.tidemark.server.grpc.ResponseStream;
import io.tidemark.server.grpc.StreamContext;
import io.tidemark.server.grpc.UnaryResponder;
import io.tidemark.server.quota.Throttle;
import io.tidemark.wire.v1.FetchPartitionResult;
import io.tidemark.wire.v1.FetchRequest;
import io.tidemark.wire.v1.FetchServiceGrpc;
import io.tidemark.wire.v1.ListOffsetsPartition;
import io.tidemark.wire.v1.ListOffsetsRequest;
import io.tidemark.wire.v1.ListOffsetsResponse;
import java.util.List;

/** {@link FetchApi} and {@link OffsetsApi} over gRPC. A waiting fetch is cancelled when its consumer disconnects. */
public final class FetchService implements BindableService {
    private final FetchApi fetches;
    private final OffsetsApi offsets;
    private final StreamContext context;
    private final RequestMeter fetchMeter;
    private final RequestMeter offsetsMeter;

    public FetchService(FetchApi fetches, OffsetsApi offsets, StreamContext context) {
        this.fetches = fetches;
        this.offsets = offsets;
        this.context = context;
        this.fetchMeter = context.meters().of("Fetch");
        this.offsetsMeter = context.meters().of("ListOffsets");
    }

    /** As the generated service, except for how a fetch's response is serialized. */
    @Override
    public ServerServiceDefinition bindService() {
        var fetch = BatchesResponse.method(FetchServiceGrpc.getFetchMethod());
        var list = FetchServiceGrpc.getListOffsetsMethod();
        ServiceDescriptor service = ServiceDescriptor.newBuilder(FetchServiceGrpc.SERVICE_NAME)
                .setSchemaDescriptor(FetchServiceGrpc.getServiceDescriptor().getSchemaDescriptor())
                .addMethod(fetch)
                .addMethod(list)
                .build();
        return ServerServiceDefinition.builder(service)
                .addMethod(fetch, ServerCalls.asyncBidiStreamingCall(this::fetch))
                .addMethod(list, ServerCalls.asyncUnaryCall(this::listOffsets))
                .build();
    }

    StreamObserver<FetchRequest> fetch(StreamObserver<BatchesResponse> responses) {
        Caller caller = CallerContext.current();
        return new ResponseStream<>(responses, StreamBounds.FETCH, context, fetchMeter)
                .read((wire, request) -> caller.throttle().afterWait(Throttle.Kind.FETCH, () -> {
                    try {
                        fetch(wire, caller, request);
                    } catch (RuntimeException e) {
                        request.fail(e);
                    }
                }));
    }

    private void listOffsets(ListOffsetsRequest request, StreamObserver<ListOffsetsResponse> observer) {
        UnaryResponder<ListOffsetsResponse> responder = new UnaryResponder<>(observer, offsetsMeter);
        Caller caller = CallerContext.current();
        try {
            offsets.authorizeAll(
                    caller,
                    request.getPartitionsList().stream()
                            .map(ListOffsetsPartition::getTopic)
                            .toList());
            OffsetsMapper mapper = new OffsetsMapper(request);
            offsets.list(caller, mapper.queries(), responder::isWanted, lookups -> {
                ListOffsetsResponse response = mapper.toWire(lookups);
                responder.respond(response, OffsetsMapper.firstError(response));
            });
        } catch (NotAuthorizedException e) {
            responder.deny(e);
        } catch (RuntimeException e) {
            responder.fail(e);
        }
    }

    private void fetch(FetchRequest wire, Caller caller, OpenRequest<BatchesResponse> request) {
        long correlationId = wire.getCorrelationId();
        FetchMapper.Parsed parsed = FetchMapper.fromWire(wire, fetches, caller);
        PartOrder<Part<FetchPartitionResult>> order = parsed.order();
        ReadLease lease = parsed.request().lease();
        request.waitsOn(fetches.fetch(caller, parsed.request(), results -> {
            List<Part<FetchPartitionResult>> parts = order.merge(results, FetchMapper::toWire);
            int throttleMs = caller.throttle().throttleTimeMs(Throttle.Kind.FETCH);
            request.respond(FetchMapper.toWire(correlationId, throttleMs, parts), FetchMapper.firstError(parts), lease);
        }));
    }
}
