package io.tidemark.client.net;

import io.grpc.CallCredentials;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.ForwardingClientCall.SimpleForwardingClientCall;
import io.grpc.ForwardingClientCallListener.SimpleForwardingClientCallListener;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.tidemark.client.auth.Tokens;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;

/** Sends the current token with each call. A call waits while there is none, and no thread waits with it. */
final class BearerHeader extends CallCredentials implements ClientInterceptor {
    private static final Metadata.Key<String> KEY = Metadata.Key.of("authorization", Metadata.ASCII_STRING_MARSHALLER);

    private final Tokens tokens;

    BearerHeader(Tokens tokens) {
        this.tokens = tokens;
    }

    @Override
    public void applyRequestMetadata(RequestInfo request, Executor executor, MetadataApplier applier) {
        var _ = tokens.current().whenComplete((token, failure) -> {
            if (failure == null) {
                Metadata headers = new Metadata();
                headers.put(KEY, "Bearer " + token);
                applier.apply(headers);
            } else {
                applier.fail(Status.UNAVAILABLE.withCause(
                        failure instanceof CompletionException ? failure.getCause() : failure));
            }
        });
    }

    @Override
    public <Q, A> ClientCall<Q, A> interceptCall(MethodDescriptor<Q, A> method, CallOptions options, Channel next) {
        return new SimpleForwardingClientCall<>(next.newCall(method, options.withCallCredentials(this))) {
            @Override
            public void start(Listener<A> responses, Metadata headers) {
                super.start(watch(responses), headers);
            }
        };
    }

    private <A> ClientCall.Listener<A> watch(ClientCall.Listener<A> responses) {
        return new SimpleForwardingClientCallListener<>(responses) {
            @Override
            public void onClose(Status status, Metadata trailers) {
                if (status.getCode() == Status.Code.UNAUTHENTICATED) {
                    tokens.refused();
                }
                super.onClose(status, trailers);
            }
        };
    }
}
