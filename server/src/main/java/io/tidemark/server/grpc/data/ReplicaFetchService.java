package io.tidemark.server.grpc.data;

import io.grpc.stub.StreamObserver;
import io.tidemark.core.buffer.ReadBufferPool;
import io.tidemark.core.buffer.ReadLease;
import io.tidemark.replication.fetch.ReplicaFetch;
import io.tidemark.server.api.ReplicaFetchPort;
import io.tidemark.server.api.RequestMeter;
import io.tidemark.server.api.StreamBounds;
import io.tidemark.server.grpc.MalformedRequestException;
import io.tidemark.server.grpc.OpenRequest;
import io.tidemark.server.grpc.ResponseStream;
import io.tidemark.server.grpc.StreamContext;
import io.tidemark.wire.internal.v1.ReplicaFetchRequest;
import io.tidemark.wire.internal.v1.ReplicaFetchResponse;
import io.tidemark.wire.internal.v1.ReplicaFetchServiceGrpc;

/** Gives followers what they lack (walk (b)). On the peers' listener only. */
public final class ReplicaFetchService extends ReplicaFetchServiceGrpc.ReplicaFetchServiceImplBase {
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

    @Override
    public StreamObserver<ReplicaFetchRequest> replicaFetch(StreamObserver<ReplicaFetchResponse> answers) {
        return new ResponseStream<>(answers, StreamBounds.PEER, context, meter).read(this::fetch);
    }

    private void fetch(ReplicaFetchRequest wire, OpenRequest<ReplicaFetchResponse> request) {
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
