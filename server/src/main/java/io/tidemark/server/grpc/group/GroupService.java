package io.tidemark.server.grpc.group;

import com.google.protobuf.Message;
import io.grpc.BindableService;
import io.grpc.MethodDescriptor;
import io.grpc.ServerServiceDefinition;
import io.grpc.stub.ServerCalls;
import io.tidemark.mapping.AdminMapper;
import io.tidemark.server.api.RequestMeter;
import io.tidemark.server.api.RequestMeters;
import io.tidemark.server.grpc.CallerContext;
import io.tidemark.server.grpc.StreamContext;
import io.tidemark.server.grpc.UnaryResponder;
import io.tidemark.wire.v1.GroupServiceGrpc;
import java.util.Objects;

/** {@link GroupMethods} on a gRPC listener. */
public final class GroupService implements BindableService {
    private final GroupMethods methods;
    private final RequestMeters meters;

    public GroupService(GroupMethods methods, StreamContext context) {
        this.methods = methods;
        this.meters = context.meters();
    }

    @Override
    @SuppressWarnings("unchecked") // every response is a message
    public ServerServiceDefinition bindService() {
        ServerServiceDefinition.Builder service =
                ServerServiceDefinition.builder(GroupServiceGrpc.getServiceDescriptor());
        GroupServiceGrpc.getServiceDescriptor()
                .getMethods()
                .forEach(method -> bind(service, (MethodDescriptor<?, ? extends Message>) method));
        return service.build();
    }

    private <Q, A extends Message> void bind(ServerServiceDefinition.Builder service, MethodDescriptor<Q, A> method) {
        RequestMeter meter = meters.of(Objects.requireNonNull(method.getBareMethodName()));
        service.addMethod(
                method,
                (call, headers) -> ServerCalls.<Q, A>asyncUnaryCall((request, observer) -> {
                            UnaryResponder<A> responder = new UnaryResponder<>(observer, meter);
                            responder.whenGone(methods.call(
                                    CallerContext.current(),
                                    CallerContext.host(),
                                    method,
                                    request,
                                    response -> responder.respond(response, AdminMapper.error(response)))::cancel);
                        })
                        .startCall(call, headers));
    }
}
