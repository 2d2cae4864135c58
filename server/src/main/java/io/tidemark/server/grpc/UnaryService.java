package io.tidemark.server.grpc;

import com.google.protobuf.Message;
import io.grpc.BindableService;
import io.grpc.MethodDescriptor;
import io.grpc.ServerServiceDefinition;
import io.grpc.ServiceDescriptor;
import io.grpc.stub.ServerCalls;
import io.tidemark.mapping.AdminMapper;
import io.tidemark.runtime.Cancellable;
import io.tidemark.server.api.Caller;
import io.tidemark.server.api.RequestMeter;
import io.tidemark.server.api.RequestMeters;
import java.util.Objects;
import java.util.function.Consumer;

/** A service of unary calls whose responses carry their errors, on a gRPC listener. */
public final class UnaryService implements BindableService {
    private final Methods methods;
    private final RequestMeters meters;

    /** All methods of a service, without a transport. */
    public interface Methods {
        ServiceDescriptor descriptor();

        /**
         * Runs one call. The callback runs exactly once, on any thread; every refusal is a response with an error.
         *
         * @return to cancel when the caller no longer waits
         */
        <Q, A extends Message> Cancellable call(
                Caller caller, String host, MethodDescriptor<Q, A> method, Q request, Consumer<A> callback);
    }

    public UnaryService(Methods methods, StreamContext context) {
        this.methods = methods;
        this.meters = context.meters();
    }

    @Override
    @SuppressWarnings("unchecked") // every response is a message
    public ServerServiceDefinition bindService() {
        ServiceDescriptor descriptor = methods.descriptor();
        ServerServiceDefinition.Builder service = ServerServiceDefinition.builder(descriptor);
        descriptor.getMethods().forEach(method -> bind(service, (MethodDescriptor<?, ? extends Message>) method));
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
