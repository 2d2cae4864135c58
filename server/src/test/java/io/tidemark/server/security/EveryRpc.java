package io.tidemark.server.security;

import com.google.protobuf.Message;
import com.google.protobuf.TextFormat;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.MethodDescriptor;
import io.grpc.ServiceDescriptor;
import io.grpc.reflection.v1.ServerReflectionGrpc;
import io.grpc.reflection.v1.ServerReflectionResponse;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.StreamObserver;
import io.tidemark.server.Received;
import java.util.ArrayList;
import java.util.List;

/** Finds the rpcs that a running listener serves, and calls any of them. */
final class EveryRpc {
    private EveryRpc() {}

    /** By the listener's own reflection, so that a new service cannot be forgotten. */
    static List<MethodDescriptor<?, ?>> of(Channel channel) throws Exception {
        Received<Message> listed =
                call(channel, ServerReflectionGrpc.getServerReflectionInfoMethod(), "list_services: ''");
        List<MethodDescriptor<?, ?>> methods = new ArrayList<>();
        for (var service : ((ServerReflectionResponse) listed.messages().get(0))
                .getListServicesResponse()
                .getServiceList()) {
            Class<?> stubs = Class.forName("io." + service.getName().replace("tidemark.", "tidemark.wire.") + "Grpc");
            methods.addAll(
                    ((ServiceDescriptor) stubs.getMethod("getServiceDescriptor").invoke(null)).getMethods());
        }
        return methods;
    }

    /** The status and all answers, as text. */
    static String outcome(Channel channel, MethodDescriptor<?, ?> method, String request) throws Exception {
        return outcome(call(channel, method, request));
    }

    static String outcome(Received<Message> received) {
        received.awaitEnd();
        return (received.failure() == null ? "OK" : received.failure().getMessage()) + " " + received.messages();
    }

    private static Received<Message> call(Channel channel, MethodDescriptor<?, ?> method, String request)
            throws Exception {
        Received<Message> received = send(channel, method, request);
        received.awaitEnd();
        return received;
    }

    /** Sends requests in protobuf's text format, and closes its side. */
    @SuppressWarnings("unchecked") // all are protobuf messages
    static Received<Message> send(Channel channel, MethodDescriptor<?, ?> method, String... requests) throws Exception {
        var typed = (MethodDescriptor<Message, Message>) method;
        Message empty =
                ((MethodDescriptor.PrototypeMarshaller<Message>) typed.getRequestMarshaller()).getMessagePrototype();
        Received<Message> received = new Received<>();
        StreamObserver<Message> stream =
                ClientCalls.asyncBidiStreamingCall(channel.newCall(typed, CallOptions.DEFAULT), received);
        for (String request : requests) {
            stream.onNext(TextFormat.parse(request, empty.getClass()));
        }
        stream.onCompleted();
        return received;
    }
}
