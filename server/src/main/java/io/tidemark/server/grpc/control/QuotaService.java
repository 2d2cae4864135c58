package io.tidemark.server.grpc.control;

import io.grpc.stub.StreamObserver;
import io.tidemark.mapping.QuotaMapper;
import io.tidemark.model.ErrorCode;
import io.tidemark.server.api.Caller;
import io.tidemark.server.api.NotAuthorizedException;
import io.tidemark.server.api.QuotaApi;
import io.tidemark.server.api.RequestMeters;
import io.tidemark.server.api.mapping.Responses;
import io.tidemark.server.grpc.CallerContext;
import io.tidemark.server.grpc.StreamContext;
import io.tidemark.server.grpc.UnaryResponder;
import io.tidemark.wire.v1.AlterQuotasRequest;
import io.tidemark.wire.v1.AlterQuotasResponse;
import io.tidemark.wire.v1.DescribeQuotasRequest;
import io.tidemark.wire.v1.DescribeQuotasResponse;
import io.tidemark.wire.v1.DescribeUsageRequest;
import io.tidemark.wire.v1.DescribeUsageResponse;
import io.tidemark.wire.v1.QuotaServiceGrpc;

/** {@link QuotaApi} over gRPC. */
public final class QuotaService extends QuotaServiceGrpc.QuotaServiceImplBase {
    private final QuotaApi api;
    private final RequestMeters meters;

    public QuotaService(QuotaApi api, StreamContext context) {
        this.api = api;
        this.meters = context.meters();
    }

    @Override
    public void describeQuotas(DescribeQuotasRequest request, StreamObserver<DescribeQuotasResponse> observer) {
        UnaryResponder<DescribeQuotasResponse> responder = new UnaryResponder<>(observer, meters.of("DescribeQuotas"));
        try {
            responder.respond(
                    DescribeQuotasResponse.newBuilder()
                            .addAllQuotas(QuotaMapper.toWire(api.describe(CallerContext.current())))
                            .build(),
                    ErrorCode.NONE);
        } catch (NotAuthorizedException e) {
            responder.deny(e);
        }
    }

    @Override
    public void alterQuotas(AlterQuotasRequest request, StreamObserver<AlterQuotasResponse> observer) {
        UnaryResponder<AlterQuotasResponse> responder = new UnaryResponder<>(observer, meters.of("AlterQuotas"));
        Caller caller = CallerContext.current();
        try {
            api.authorizeAlter(caller);
            api.alter(caller, QuotaMapper.changes(request), request.getValidateOnly(), outcome -> {
                if (outcome.error() == ErrorCode.NONE) {
                    responder.respond(
                            AlterQuotasResponse.newBuilder()
                                    .addAllBefore(QuotaMapper.toWire(outcome.before()))
                                    .build(),
                            ErrorCode.NONE);
                } else {
                    refuse(responder, outcome.error(), outcome.message());
                }
            });
        } catch (NotAuthorizedException e) {
            responder.deny(e);
        } catch (IllegalArgumentException e) {
            refuse(responder, ErrorCode.INVALID_REQUEST, String.valueOf(e.getMessage()));
        }
    }

    private static void refuse(UnaryResponder<AlterQuotasResponse> responder, ErrorCode error, String message) {
        responder.respond(Responses.withError(AlterQuotasResponse.getDefaultInstance(), error, message), error);
    }

    @Override
    public void describeUsage(DescribeUsageRequest request, StreamObserver<DescribeUsageResponse> observer) {
        UnaryResponder<DescribeUsageResponse> responder = new UnaryResponder<>(observer, meters.of("DescribeUsage"));
        try {
            responder.respond(QuotaMapper.response(api.usage(CallerContext.current())), ErrorCode.NONE);
        } catch (NotAuthorizedException e) {
            responder.deny(e);
        }
    }
}
