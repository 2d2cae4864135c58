package io.tidemark.server.grpc.control;

import com.google.protobuf.Message;
import io.grpc.MethodDescriptor;
import io.tidemark.server.api.AdminRequest;
import io.tidemark.server.api.ControllerCall;
import io.tidemark.server.api.ControllerCalls;
import io.tidemark.wire.v1.AdminServiceGrpc;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/** Pairs each {@link AdminRequest} with the rpc of the same name. */
public final class AdminMethods {
    private static final Map<String, MethodDescriptor<?, ?>> BY_NAME = new HashMap<>();

    static {
        AdminServiceGrpc.getServiceDescriptor()
                .getMethods()
                .forEach(method -> BY_NAME.put(method.getBareMethodName(), method));
    }

    private AdminMethods() {}

    @SuppressWarnings("unchecked") // A kind has the types of its rpc.
    public static <Q, A extends Message> MethodDescriptor<Q, A> of(AdminRequest<Q, A> kind) {
        return (MethodDescriptor<Q, A>) Objects.requireNonNull(BY_NAME.get(kind.name()), kind.name());
    }

    /** Empty if the controller does not decide that rpc. */
    @SuppressWarnings("unchecked") // A row has the types of its rpc.
    public static <Q, A extends Message> Optional<ControllerCall<Q, A>> controllerCall(MethodDescriptor<Q, A> method) {
        return ControllerCalls.ALL.stream()
                .filter(call -> of(call.kind()).equals(method))
                .findFirst()
                .map(call -> (ControllerCall<Q, A>) call);
    }
}
