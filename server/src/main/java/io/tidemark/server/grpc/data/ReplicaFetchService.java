package io.tidemark.server.grpc.data;

import io.grpc.BindableService;
import io.grpc.ServerServiceDefinition;
import io.grpc.ServiceDescriptor;
import io.grpc.stub.ServerCalls;
import io.grpc.stub.StreamObserver;
import io.tidemark.core.buffer.ReadBufferPool;
import io.tidemark.core.buffer.ReadLease;
import io.tidemark.replication.fetch.ReplicaFetch;
import io.tidemark.server.api.ReplicaFetchPort;
import io.tidemark.server.api.RequestMeter;
import io.tidemark.server.api.StreamBounds;
import io.tidemark.server.grpc.BatchesResponse;
import io.tidemark.server.grpc.MalformedRequestException;
import io.tidemark.server.grpc.OpenRequest;
import io.tidemark.server.grpc.ResponseStream;
import io.tidemark.server.grpc.StreamContext;
import io.tidemark.wire.internal.v1.ReplicaFetchRequest;
import io.tidemark.wire.internal.v1.ReplicaFetchServiceGrpc;

/** Gives followers what they lack (walk (b)). On the peers' listener only. */
public final class ReplicaFetchService implements BindableService {
    private final ReplicaFetchPort handler;
    private final ReadBufferPool buffers;
    private final StreamContext context;
    private final RequestMeter meter;

    /** Reads batches onto the heap. */
    public ReplicaFetchService(ReplicaFetchPort handler, StreamContext context) {
        this(handler, new ReadBufferPool(0), context);
    }

    public ReplicaFetchService(ReplicaFetchPort handler, ReadBufferPool buffers, StreamContext context) {
        this.buffers = buffers;
        this.handler = handler;
        this.context = context;
        this.meter = context.meters().of("ReplicaFetch");
    }

    /** As the generated service, except for how a response is serialized. */
    @Override
    public ServerServiceDefinition bindService() {
        var fetch = BatchesResponse.method(ReplicaFetchServiceGrpc.getReplicaFetchMethod());
        ServiceDescriptor service = ServiceDescriptor.newBuilder(ReplicaFetchServiceGrpc.SERVICE_NAME)
                .setSchemaDescriptor(
                        ReplicaFetchServiceGrpc.getServiceDescriptor().getSchemaDescriptor())
                .addMethod(fetch)
                .build();
        return ServerServiceDefinition.builder(service)
                .addMethod(fetch, ServerCalls.asyncBidiStreamingCall(this::replicaFetch))
                .build();
    }

    StreamObserver<ReplicaFetchRequest> replicaFetch(StreamObserver<BatchesResponse> answers) {
        return new ResponseStream<>(answers, StreamBounds.PEER, context, meter).read(this::fetch);
    }

    private void fetch(ReplicaFetchRequest wire, OpenRequest<BatchesResponse> request) {
        long correlationId = wire.getCorrelationId();
        ReadLease lease = buffers.lease();
        request.waitsOn(handler.fetch(
                parse(wire).into(lease),
                answer -> request.respond(ReplicaFetchMapper.toWire(correlationId, answer), answer.error(), lease)));
    }

    private static ReplicaFetch.Request parse(ReplicaFetchRequest wire) {
        try {
            return ReplicaFetchMapper.fromWire(wire);
        } catch (IllegalArgumentException e) {
            throw new MalformedRequestException(e);
        }
    }
}
