package io.tidemark.server.grpc.data;

import io.grpc.stub.StreamObserver;
import io.tidemark.mapping.BrokersMapper;
import io.tidemark.model.ErrorCode;
import io.tidemark.server.api.ClusterMetadata;
import io.tidemark.server.api.MetadataApi;
import io.tidemark.server.api.NotAuthorizedException;
import io.tidemark.server.api.RequestMeter;
import io.tidemark.server.api.RequestMeters;
import io.tidemark.server.api.mapping.Responses;
import io.tidemark.server.grpc.CallerContext;
import io.tidemark.server.grpc.StreamContext;
import io.tidemark.server.grpc.UnaryResponder;
import io.tidemark.wire.v1.DescribeConfigsRequest;
import io.tidemark.wire.v1.DescribeConfigsResponse;
import io.tidemark.wire.v1.MetadataRequest;
import io.tidemark.wire.v1.MetadataResponse;
import io.tidemark.wire.v1.MetadataServiceGrpc;

/** {@link MetadataApi} over gRPC. */
public final class MetadataService extends MetadataServiceGrpc.MetadataServiceImplBase {
    private final MetadataApi api;
    private final RequestMeter meter;
    private final RequestMeters meters;

    public MetadataService(MetadataApi api, StreamContext context) {
        this.api = api;
        this.meters = context.meters();
        this.meter = context.meters().of("Metadata");
    }

    @Override
    public void metadata(MetadataRequest request, StreamObserver<MetadataResponse> observer) {
        UnaryResponder<MetadataResponse> responder = new UnaryResponder<>(observer, meter);
        try {
            ClusterMetadata cluster = api.describe(CallerContext.current(), MetadataMapper.fromWire(request));
            responder.respond(MetadataMapper.toWire(cluster), ErrorCode.NONE);
        } catch (NotAuthorizedException e) {
            responder.deny(e);
        }
    }

    @Override
    public void describeConfigs(DescribeConfigsRequest request, StreamObserver<DescribeConfigsResponse> observer) {
        UnaryResponder<DescribeConfigsResponse> responder =
                new UnaryResponder<>(observer, meters.of("DescribeConfigs"));
        String topic = request.getTopic().isEmpty() ? null : request.getTopic();
        if (request.getPendingRestart()) {
            api.pendingRestart(CallerContext.current(), topic, responder);
            return;
        }
        try {
            MetadataApi.Configs configs = api.configs(CallerContext.current(), topic);
            responder.respond(
                    configs.error() == ErrorCode.NONE
                            ? BrokersMapper.entriesToWire(configs.entries())
                            : Responses.withError(
                                    DescribeConfigsResponse.getDefaultInstance(), configs.error(), configs.message()),
                    configs.error());
        } catch (NotAuthorizedException e) {
            responder.deny(e);
        }
    }
}
