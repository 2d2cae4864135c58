package io.tidemark.server.grpc.control;

import com.google.protobuf.Message;
import io.grpc.BindableService;
import io.grpc.ServerServiceDefinition;
import io.grpc.stub.ServerCalls;
import io.tidemark.server.api.AdminApi;
import io.tidemark.server.api.AdminRequest;
import io.tidemark.server.api.RequestMeters;
import io.tidemark.server.grpc.CallerContext;
import io.tidemark.server.grpc.StreamContext;
import io.tidemark.server.grpc.UnaryResponder;
import io.tidemark.wire.v1.AdminServiceGrpc;

/** {@link AdminApi} over gRPC. */
public final class AdminService implements BindableService {
    private final AdminApi api;
    private final RequestMeters meters;

    public AdminService(AdminApi api, StreamContext context) {
        this.api = api;
        this.meters = context.meters();
    }

    /** Throws if an rpc of the contract is not served. */
    @Override
    public ServerServiceDefinition bindService() {
        ServerServiceDefinition.Builder service =
                ServerServiceDefinition.builder(AdminServiceGrpc.getServiceDescriptor());
        AdminRequest.ALL.forEach(kind -> bind(service, kind));
        return service.build();
    }

    private <Q, A extends Message> void bind(ServerServiceDefinition.Builder service, AdminRequest<Q, A> kind) {
        service.addMethod(
                AdminMethods.of(kind),
                ServerCalls.asyncUnaryCall((request, observer) -> api.call(
                        CallerContext.current(),
                        kind,
                        request,
                        new UnaryResponder<>(observer, meters.of(kind.name())))));
    }
}
