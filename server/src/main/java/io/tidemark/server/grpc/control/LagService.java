package io.tidemark.server.grpc.control;

import io.grpc.stub.StreamObserver;
import io.tidemark.server.api.LagApi;
import io.tidemark.server.api.NotAuthorizedException;
import io.tidemark.server.api.RequestMeters;
import io.tidemark.server.api.mapping.LagMapper;
import io.tidemark.server.api.mapping.Responses;
import io.tidemark.server.grpc.CallerContext;
import io.tidemark.server.grpc.StreamContext;
import io.tidemark.server.grpc.UnaryResponder;
import io.tidemark.wire.v1.DescribeLagRequest;
import io.tidemark.wire.v1.DescribeLagResponse;
import io.tidemark.wire.v1.LagServiceGrpc;

/** {@link LagApi} over gRPC. */
public final class LagService extends LagServiceGrpc.LagServiceImplBase {
    private final LagApi api;
    private final RequestMeters meters;

    public LagService(LagApi api, StreamContext context) {
        this.api = api;
        this.meters = context.meters();
    }

    @Override
    public void describeLag(DescribeLagRequest request, StreamObserver<DescribeLagResponse> observer) {
        UnaryResponder<DescribeLagResponse> responder = new UnaryResponder<>(observer, meters.of("DescribeLag"));
        try {
            api.describe(
                    CallerContext.current(), request.getGroup(), lag -> responder.respond(toWire(lag), lag.error()));
        } catch (NotAuthorizedException e) {
            responder.deny(e);
        }
    }

    private static DescribeLagResponse toWire(LagApi.Described described) {
        DescribeLagResponse.Builder response = DescribeLagResponse.newBuilder();
        described.partitions().forEach((position, lag) -> response.addPartitions(LagMapper.toWire(position, lag)));
        described.queue().forEach(each -> response.addPartitions(LagMapper.toWire(each)));
        return Responses.withError(response.build(), described.error(), described.message());
    }
}
