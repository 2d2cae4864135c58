package io.tidemark.server.grpc.control;

import io.grpc.stub.StreamObserver;
import io.tidemark.mapping.UserMapper;
import io.tidemark.model.ErrorCode;
import io.tidemark.server.api.Caller;
import io.tidemark.server.api.NotAuthorizedException;
import io.tidemark.server.api.RequestMeters;
import io.tidemark.server.api.UserApi;
import io.tidemark.server.api.mapping.Responses;
import io.tidemark.server.grpc.CallerContext;
import io.tidemark.server.grpc.StreamContext;
import io.tidemark.server.grpc.UnaryResponder;
import io.tidemark.wire.v1.AlterUserRequest;
import io.tidemark.wire.v1.AlterUserResponse;
import io.tidemark.wire.v1.DescribeUsersRequest;
import io.tidemark.wire.v1.DescribeUsersResponse;
import io.tidemark.wire.v1.UserServiceGrpc;
import java.util.List;

/** {@link UserApi} over gRPC. */
public final class UserService extends UserServiceGrpc.UserServiceImplBase {
    private final UserApi api;
    private final RequestMeters meters;

    public UserService(UserApi api, StreamContext context) {
        this.api = api;
        this.meters = context.meters();
    }

    @Override
    public void describeUsers(DescribeUsersRequest request, StreamObserver<DescribeUsersResponse> observer) {
        UnaryResponder<DescribeUsersResponse> responder = new UnaryResponder<>(observer, meters.of("DescribeUsers"));
        try {
            responder.respond(UserMapper.toWire(api.describe(CallerContext.current())), ErrorCode.NONE);
        } catch (NotAuthorizedException e) {
            responder.deny(e);
        }
    }

    @Override
    public void alterUser(AlterUserRequest request, StreamObserver<AlterUserResponse> observer) {
        alter(request, false, new UnaryResponder<>(observer, meters.of("AlterUser")));
    }

    @Override
    public void validateAlterUser(AlterUserRequest request, StreamObserver<AlterUserResponse> observer) {
        alter(request, true, new UnaryResponder<>(observer, meters.of("ValidateAlterUser")));
    }

    private void alter(AlterUserRequest request, boolean validateOnly, UnaryResponder<AlterUserResponse> responder) {
        Caller caller = CallerContext.current();
        try {
            api.authorizeAlter(caller);
            api.alter(caller, List.of(UserMapper.change(request)), validateOnly, outcome -> {
                if (outcome.error() == ErrorCode.NONE) {
                    responder.respond(UserMapper.toWire(outcome.results().getFirst()), ErrorCode.NONE);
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

    private static void refuse(UnaryResponder<AlterUserResponse> responder, ErrorCode error, String message) {
        responder.respond(Responses.withError(AlterUserResponse.getDefaultInstance(), error, message), error);
    }
}
